package pcf

// qmgrAttrs are the attributes of Inquire Queue Manager.
var qmgrAttrs = []attr{
	name("QMNAME", 2015), name("QMID", 2032), text("DESCR", 2014, descrWidth), enum("PLATFORM", 32, platforms), number("CMDLEVEL", 31), text("VERSION", 2120, 8),
	text("CRDATE", 2004, dateWidth), text("CRTIME", 2005, timeWidth), text("CUSTOM", 2119, 128), number("CCSID", 2),
	name("COMMANDQ", 2003), name("CONNAUTH", 2125), name("DEADQ", 2006), name("DEFXMITQ", 2025), enum("DEFCLXQ", 250, words{{"SCTQ", 0}, {"CHANNEL", 1}}),
	name("REPOS", 2035), name("REPOSNL", 2036), name("PARENT", 2102),
	enum("ACCTCONO", 136, enabled), number("ACCTINT", 135), enum("ACCTMQI", 133, offOn), enum("ACCTQ", 134, offOn),
	enum("ACTIVREC", 138, recording), enum("ACTVCONO", 239, enabled), enum("ACTVTRC", 240, offOn), enum("ROUTEREC", 137, recording),
	enum("AUTHOREV", 47, enabled), enum("CHADEV", 56, enabled), enum("CHLEV", 73, enabled), enum("CMDEV", 99, enabled), enum("CONFIGEV", 51, enabled),
	enum("INHIBTEV", 48, enabled), enum("LOCALEV", 49, enabled), enum("LOGGEREV", 94, enabled), enum("PERFMEV", 53, enabled),
	enum("REMOTEEV", 50, enabled), enum("SSLEV", 75, enabled), enum("STRSTPEV", 52, enabled),
	enum("CHAD", 55, enabled), text("CHADEXIT", 2026, 128), enum("CHLAUTH", 248, enabled), enum("REVDNS", 254, inhibited),
	text("CLWLDATA", 2034, 32), text("CLWLEXIT", 2033, 128), number("CLWLLEN", 58), number("CLWLMRUC", 97), enum("CLWLUSEQ", 98, usequeue),
	enum("DISTL", 34, noYes), text("INITKEY", 2054, 256), text("KEYRPWD", 2055, 1536), enum("IPADDRV", 93, words{{"IPV4", 0}, {"IPV6", 1}}),
	numberOr("IMGINTVL", 269, words{{"OFF", 0}}), numberOr("IMGLOGLN", 270, words{{"OFF", 0}}), enum("IMGRCOVO", 271, images), enum("IMGRCOVQ", 272, images),
	enum("IMGSCHED", 268, words{{"MANUAL", 0}, {"AUTO", 1}}),
	numberOr("MARKINT", 68, noLimit), number("MAXHANDS", 11), number("MAXMSGL", 13), numberOr("MAXPROPL", 192, noLimit), number("MAXPRTY", 14), number("MAXUMSGS", 33),
	enum("MONACLS", 124, monitoring), enum("MONCHL", 122, monitoring), enum("MONQ", 123, monitoring),
	enum("STATACLS", 130, monitoring), enum("STATCHL", 129, monitoring), number("STATINT", 131), enum("STATMQI", 127, offOn), enum("STATQ", 128, offOn),
	enum("PSCLUS", 249, enabled), enum("PSMODE", 187, words{{"DISABLED", 0}, {"COMPAT", 1}, {"ENABLED", 2}}), number("PSRTYCNT", 206),
	enum("PSNPMSG", 203, unpublished), enum("PSNPRES", 205, unpublished), enum("PSSYNCPT", 207, words{{"YES", 0}, {"IFPER", 1}}), number("TREELIFE", 183),
	enum("SCHINIT", 119, control), enum("SCMDSERV", 120, control), enum("SPLCAP", 251, enabled), enum("XRCAP", 243, noYes),
	text("CERTLABL", 2121, 64), enum("CERTVPOL", 252, words{{"ANY", 0}, {"RFC5280", 1}, {"NONE", 2}}), name("SSLCRLNL", 2050), text("SSLCRYP", 2051, 256),
	enum("SSLFIPS", 92, noYes), text("SSLKEYR", 2049, 256), number("SSLRKEYC", 76), enums("SUITEB", 247, words{{"NONE", 1}, {"128_BIT", 2}, {"192_BIT", 4}}),
	flag("SYNCPT", 30), number("TRIGINT", 25),
}

var unpublished = words{{"NORMAL", 0}, {"SAFE", 1}, {"DISCARD", 2}, {"KEEP", 3}}

// qmgrStatusAttrs are the attributes of Inquire Queue Manager Status.
var qmgrStatusAttrs = []attr{
	name("QMNAME", 2015), enum("STATUS", 1149, qmgrStates), enum("CHINIT", 1232, services), enum("CMDSERV", 1233, services), number("CONNS", 1230),
	text("HOSTNAME", 3191, 0), text("INSTDESC", 2115, 64), text("INSTNAME", 2116, 16), text("INSTPATH", 2117, 256),
	enum("STANDBY", 1325, words{{"NOPERMIT", 0}, {"PERMIT", 1}}), text("STARTDA", 3175, dateWidth), text("STARTTI", 3176, timeWidth),
	text("CURRLOG", 3071, 24), text("RECLOG", 3072, 24), text("MEDIALOG", 3073, 24), text("LOGPATH", 3074, 0),
	enum("LDAPCONN", 1409, words{{"INACTIVE", 0}, {"CONNECTED", 1}, {"ERROR", 2}}),
	number("LOGINUSE", 1420), number("QMFSUSE", 1464), numberOr("LOGFSUSE", 1452, words{{"SHARED", -1}}),
	numberOr("DATFSUSE", 1449, words{{"SHARED", -1}}),
}

var namelistAttrs = []attr{
	name("NAMELIST", 2010), text("DESCR", 2009, descrWidth), number("NAMCOUNT", 19),
	{keyword: "NAMES", id: 2020, form: formTexts, width: nameWidth},
}

var processAttrs = []attr{
	name("PROCESS", 2012), text("DESCR", 2011, descrWidth), text("APPLICID", 2001, 256), enum("APPLTYPE", 1, programTypes),
	text("ENVRDATA", 2007, 128), text("USERDATA", 2021, 128),
}

// listenerAttrs are the attributes of Inquire Listener. Inquire Listener Status adds listenerStatusAttrs.
var listenerAttrs = []attr{
	name("LISTENER", 3554), text("DESCR", 3555, descrWidth), number("BACKLOG", 1602), enum("CONTROL", 1601, control),
	text("IPADDR", 3552, 48), number("PORT", 1522), enum("TRPTYPE", 1501, transports),
}

var listenerStatusAttrs = []attr{
	enum("STATUS", 1599, services), text("STARTDA", 3556, dateWidth), text("STARTTI", 3557, timeWidth), number("PID", 1024),
}
