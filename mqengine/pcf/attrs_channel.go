package pcf

// agentAttrs are the attributes that channel definitions and cluster queue managers share.
var agentAttrs = []attr{
	text("CHANNEL", 3501, channelWidth), name("CLUSTER", 2029), text("DESCR", 3502, descrWidth), text("CONNAME", 3506, 264),
	number("BATCHHB", 1567), number("BATCHINT", 1564), number("BATCHLIM", 1624), number("BATCHSZ", 1502),
	number("CLWLPRTY", 1578), number("CLWLRANK", 1577), number("CLWLWGHT", 1579), number("NETPRTY", 1565),
	enums("COMPHDR", 1575, compression), enums("COMPMSG", 1576, compression), enum("CONVERT", 1515, noYes),
	number("DISCINT", 1503), number("HBINT", 1563), numberOr("KAINT", 1566, auto), text("LOCLADDR", 3520, 48),
	number("LONGRTY", 1507), number("LONGTMR", 1506), number("SHORTRTY", 1505), number("SHORTTMR", 1504), number("MAXMSGL", 1510),
	text("MCANAME", 3507, 20), enum("MCATYPE", 1517, agentTypes), text("MCAUSER", 3527, 64), text("MODENAME", 3503, 8), text("TPNAME", 3504, 64),
	enum("MONCHL", 122, monitoring), enum("STATCHL", 129, monitoring), enum("NPMSPEED", 1562, speeds), enum("PROPCTL", 190, properties),
	number("MRRTY", 1544), number("MRTMR", 1545), text("MREXIT", 3534, 0), text("MRDATA", 3535, 0),
	text("MSGEXIT", 3509, 0), text("MSGDATA", 3514, 0), text("RCVEXIT", 3511, 0), text("RCVDATA", 3516, 0),
	text("SCYEXIT", 3508, 0), text("SCYDATA", 3513, 0), text("SENDEXIT", 3510, 0), text("SENDDATA", 3515, 0),
	text("PASSWORD", 3518, 12), text("USERID", 3517, 12), enum("PUTAUT", 1508, putAuthorities), number("SEQWRAP", 1509),
	enum("SSLCAUTH", 1568, certificates), text("SSLCIPH", 3544, 32), text("SSLPEER", 3545, 0),
	enum("TRPTYPE", 1501, transports), enum("USEDLQ", 234, deadLetters),
}

// channelAttrs are the attributes that only channel definitions have.
var channelAttrs = []attr{
	enum("CHLTYPE", 1511, channelTypes), name("CLUSNL", 2030), text("CERTLABL", 2121, 64), name("XMITQ", 3505), name("QMNAME", 2015),
	number("MAXINST", 1618), number("MAXINSTC", 1619), number("SHARECNV", 1615), enum("RESETSEQ", 1623, noYes), enum("SPLPROT", 1646, protections),
}

// memberAttrs are the attributes that only Inquire Cluster Queue Manager has.
var memberAttrs = []attr{
	name("CLUSQMGR", 2031), name("QMID", 2032), enum("DEFTYPE", 1084, senderOrigins), enum("QMTYPE", 1085, repositoryTypes),
	enum("STATUS", 1527, channelStates), enum("SUSPEND", 1087, noYes), text("VERSION", 2120, 8),
	name("XMITQ", 3505), name("XMITQ", 2024), // both are decoded; the second is sent
	text("CLUSDATE", 2037, dateWidth), text("CLUSTIME", 2038, timeWidth),
}

// channelStatusAttrs are the attributes of Inquire Channel Status.
var channelStatusAttrs = []attr{
	text("CHANNEL", 3501, channelWidth), enum("CHLTYPE", 1511, channelTypes), text("CONNAME", 3506, 264), name("RQMNAME", 2017), name("XMITQ", 3505),
	enum("STATUS", 1527, channelStates), enum("SUBSTATE", 1609, substates), enum("STOPREQ", 1543, noYes),
	enum("MCASTAT", 1542, agentStates), text("MCAUSER", 3527, 64), text("JOBNAME", 3530, 28), text("LOCLADDR", 3520, 48), text("RAPPLTAG", 3548, 28),
	number("BATCHES", 1537), number("BATCHSZ", 1502), number("BUFSRCVD", 1539), number("BUFSSENT", 1538),
	counter("BYTSRCVD", 1536), counter("BYTSSENT", 1535), number("MSGS", 1534), number("CURMSGS", 1531), number("CURSEQNO", 1532), number("LSTSEQNO", 1529),
	text("CHSTADA", 3529, dateWidth), text("CHSTATI", 3528, timeWidth), text("LSTMSGDA", 3525, dateWidth), text("LSTMSGTI", 3524, timeWidth),
	text("CURLUWID", 3532, 16), text("LSTLUWID", 3531, 16), enum("INDOUBT", 1528, noYes), number("LONGRTS", 1540), number("SHORTRTS", 1541),
	enums("COMPHDR", 1575, compression), enums("COMPMSG", 1576, compression), number("HBINT", 1563), number("MAXMSGL", 1510), enum("NPMSPEED", 1562, speeds),
	enum("MONCHL", 122, monitoring), measured("XQMSGSA", 1608, formNumber),
	// MQ on Linux, AIX and Windows sends the long average of these three first.
	measured("NETTIME", 1605, formReversed), measured("XBATCHSZ", 1607, formReversed), measured("XQTIME", 1604, formReversed),
	text("RPRODUCT", 3561, 4), text("RVERSION", 3560, 8), enum("SECPROT", 1645, protocols),
	text("SSLCERTI", 3550, 0), text("SSLCIPH", 3544, 32), text("SSLPEER", 3547, 0),
}
