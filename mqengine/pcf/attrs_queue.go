package pcf

// times are the alteration date and time, which nearly every definition has.
var times = []attr{text("ALTDATE", 2027, dateWidth), text("ALTTIME", 2028, timeWidth)}

// queueAttrs are the attributes of Inquire Queue, for both definitions and cluster queues.
var queueAttrs = []attr{
	name("QUEUE", 2016), enum("TYPE", 20, queueTypes), enum("QSGDISP", 63, dispositions),
	name("CLUSTER", 2029), name("CLUSNL", 2030), name("CLUSQMGR", 2031), name("QMID", 2032), enum("CLUSQT", 59, clusterTypes),
	text("CLUSDATE", 2037, dateWidth), text("CLUSTIME", 2038, timeWidth),
	text("CRDATE", 2004, dateWidth), text("CRTIME", 2005, timeWidth), text("DESCR", 2013, descrWidth), text("CUSTOM", 2119, 128),
	enum("PUT", 10, inhibited), enum("GET", 9, inhibited),
	number("CURDEPTH", 3), number("IPPROCS", 17), number("OPPROCS", 18),
	number("CLWLPRTY", 96), number("CLWLRANK", 95), enum("CLWLUSEQ", 98, usequeue), enum("DEFBIND", 61, bindings),
	number("DEFPRTY", 6), enum("DEFPSIST", 5, noYes), enum("DEFPRESP", 184, words{{"SYNC", 1}, {"ASYNC", 2}}), enum("DEFREADA", 188, readAhead),
	enum("DEFSOPT", 4, shareOptions), enum("DEFTYPE", 7, definedAs), enum("DISTL", 34, noYes), enum("PROPCTL", 190, properties),
	enum("SCOPE", 45, words{{"QMGR", 1}, {"CELL", 2}}), numberOr("CAPEXPRY", 276, noLimit),
	name("TARGET", 2002), enum("TARGTYPE", 193, words{{"QUEUE", 1}, {"TOPIC", 8}}),
	name("RNAME", 2018), name("RQMNAME", 2017), name("XMITQ", 2024),
	enum("ACCTQ", 134, offOn), enum("STATQ", 128, offOn), enum("MONQ", 123, monitoring),
	name("BOQNAME", 2019), number("BOTHRESH", 22), flag("HARDENBO", 8), text("CLCHNAME", 2124, channelWidth),
	enum("IMGRCOVQ", 272, images), name("INITQ", 2008), name("PROCESS", 2012),
	number("MAXDEPTH", 15), number("MAXMSGL", 13), numberOr("MAXFSIZE", 274, words{{"DEFAULT", -1}}),
	enum("MSGDLVSQ", 16, words{{"PRIORITY", 0}, {"FIFO", 1}}), enum("NPMCLASS", 78, words{{"NORMAL", 0}, {"HIGH", 10}}),
	number("QDEPTHHI", 40), number("QDEPTHLO", 41), enum("QDPHIEV", 43, enabled), enum("QDPLOEV", 44, enabled), enum("QDPMAXEV", 42, enabled),
	enum("QSVCIEV", 46, words{{"NONE", 0}, {"HIGH", 1}, {"OK", 2}}), number("QSVCINT", 54), number("RETINTVL", 21),
	flag("SHARE", 23), name("STREAMQ", 2138), enum("STRMQOS", 275, words{{"BESTEF", 0}, {"MUSTDUP", 1}}),
	text("TRIGDATA", 2023, 64), number("TRIGDPTH", 29), flag("TRIGGER", 24), number("TRIGMPRI", 26),
	enum("TRIGTYPE", 28, words{{"NONE", 0}, {"FIRST", 1}, {"EVERY", 2}, {"DEPTH", 3}}), enum("USAGE", 12, words{{"NORMAL", 0}, {"XMITQ", 1}}),
}

// applicationAttrs describe the application that owns a handle or connection.
var applicationAttrs = []attr{
	text("APPLDESC", 3174, 64), text("APPLTAG", 3058, 28), enum("APPLTYPE", 1, connectedAs), enum("ASTATE", 1308, asyncStates),
	text("CHANNEL", 3501, channelWidth), text("CONNAME", 3506, 264), number("PID", 1024), number("TID", 1025),
	enum("URTYPE", 1132, unitTypes), text("USERID", 3025, 12), enum("HSTATE", 1028, words{{"INACTIVE", 0}, {"ACTIVE", 1}}),
}

// queueStatusAttrs are the attributes of Inquire Queue Status, for both queues and handles.
var queueStatusAttrs = []attr{
	name("QUEUE", 2016), enum("TYPE", 1103, statusTypes), enum("QSGDISP", 63, dispositions),
	number("CURDEPTH", 3), number("CURFSIZE", 1437), number("CURMAXFS", 1438), number("IPPROCS", 17), number("OPPROCS", 18),
	text("LGETDATE", 3130, dateWidth), text("LGETTIME", 3131, timeWidth), text("LPUTDATE", 3128, dateWidth), text("LPUTTIME", 3129, timeWidth),
	text("MEDIALOG", 3073, 24), enum("MONQ", 123, monitoring), measured("MSGAGE", 1227, formNumber), measured("QTIME", 1226, formPair),
	numberOr("UNCOM", 1027, words{{"NO", 0}}),
	enum("INPUT", 1098, inputTypes), enum("OUTPUT", 1099, noYes), enum("BROWSE", 1102, noYes), enum("INQUIRE", 1101, noYes), enum("SET", 1100, noYes),
}

// connectionAttrs are the attributes of Inquire Connection. CONN and EXTCONN are halves of one identifier and
// are handled separately.
var connectionAttrs = []attr{
	enum("TYPE", 1110, connectionInfo), bits("CONNOPTS", 1108, connectOptions),
	enum("UOWSTATE", 1128, unitStates), text("UOWSTDA", 3060, dateWidth), text("UOWSTTI", 3061, timeWidth),
	text("UOWLOGDA", 3062, dateWidth), text("UOWLOGTI", 3063, timeWidth),
	name("OBJNAME", 3046), enum("OBJTYPE", 1016, objectTypes), bits("OPENOPTS", 1022, openOptions), enum("READA", 189, readAhead),
}
