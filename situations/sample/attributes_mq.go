package sample

func queueNumber(name, unit, command, doc string, get func(*Attributes) int) Attribute {
	return Attribute{Name: name, Type: TypeNumber, Unit: unit, Command: command, Doc: doc,
		number: func(l *Loaded) int { return get(l.Attrs) }}
}

// embeddedOnly marks a counter that only the embedded engine provides. IBM MQ has these counters
// too, but reading them resets them for every other monitor.
func embeddedOnly(a Attribute) Attribute {
	a.Connect = embeddedConnections
	return a
}

// ibmOnly marks an attribute that the embedded engine lacks.
func ibmOnly(a Attribute) Attribute {
	a.Connect = ibmConnections
	return a
}

func needsMonitoring(a Attribute) Attribute {
	a.Monitoring = true
	return a
}

func queueText(name, command, doc string, get func(*Attributes) string, values ...string) Attribute {
	return Attribute{Name: name, Type: TypeText, Command: command, Doc: doc, Values: values,
		text: func(l *Loaded) string { return get(l.Attrs) }}
}

func otherInstancesCount(name, command, doc string, get func(*Loaded) int) Attribute {
	return Attribute{Name: name, Type: TypeNumber, Unit: "instances", Command: command, Doc: doc, number: get}
}

// QueueTable has the attributes of a queue.
var QueueTable = newTable(GroupQueue, []Attribute{
	queueText("QUEUE", fromQueue, "name of the queue", func(a *Attributes) string { return a.QUEUE }),
	queueText("QMGR", fromQueue, "name of the queue manager", func(a *Attributes) string { return a.QMGR }),
	queueText("CLUSTER", fromQueue, "name of its cluster, empty if it is in none", func(a *Attributes) string { return a.CLUSTER }),
	queueText("TYPE", fromQueue, "kind of queue", func(a *Attributes) string { return a.TYPE }, "QLOCAL", "QALIAS", "QREMOTE"),
	queueText("DESCR", fromQueue, "its description", func(a *Attributes) string { return a.DESCR }),

	queueNumber("IPPROCS", "handles", fromHandles, "handles open for input, without the daemon's own", func(a *Attributes) int { return a.IPPROCS }),
	queueNumber("OPPROCS", "handles", fromHandles, "handles open for output, without the daemon's own", func(a *Attributes) int { return a.OPPROCS }),
	queueNumber("CURDEPTH", "messages", fromStatus, "messages on the queue, uncommitted puts included", func(a *Attributes) int { return a.CURDEPTH }),
	queueNumber("MAXDEPTH", "messages", fromQueue, "messages the queue can hold", func(a *Attributes) int { return a.MAXDEPTH }),
	queueNumber("MAXMSGL", "bytes", fromQueue, "length of the longest message", func(a *Attributes) int { return a.MAXMSGL }),
	queueNumber("UNCOM", "messages", fromStatus, "messages put or got and not yet committed", func(a *Attributes) int { return a.UNCOM }),
	queueNumber("UOWAGE", "seconds", fromConns, "age of the oldest open unit of work, without the daemon's own; 0 if there is none", func(a *Attributes) int { return a.UOWAGE }),
	needsMonitoring(queueNumber("MSGAGE", "seconds", fromStatus, "age of the oldest message", func(a *Attributes) int { return a.MSGAGE })),
	needsMonitoring(queueNumber("LGETAGE", "seconds", fromStatus, "time since the last get", func(a *Attributes) int { return a.LGETAGE })),
	needsMonitoring(queueNumber("LPUTAGE", "seconds", fromStatus, "time since the last put", func(a *Attributes) int { return a.LPUTAGE })),
	needsMonitoring(queueNumber("QTIME", "microseconds", fromStatus, "recent time of messages on the queue, rounded up to a tenth of a second", func(a *Attributes) int { return a.QTIME })),
	embeddedOnly(queueNumber("GETS", "messages", fromEngine, "messages got since the queue manager started", func(a *Attributes) int { return a.GETS })),
	embeddedOnly(queueNumber("PUTS", "messages", fromEngine, "messages put since the queue manager started", func(a *Attributes) int { return a.PUTS })),
	queueNumber("CLWLRANK", "", fromQueue, "rank of this instance, 0 to 9", func(a *Attributes) int { return a.CLWLRANK }),
	queueNumber("CLWLPRTY", "", fromQueue, "priority of this instance, 0 to 9", func(a *Attributes) int { return a.CLWLPRTY }),
	queueNumber("DEFPRTY", "", fromQueue, "priority of messages put without one", func(a *Attributes) int { return a.DEFPRTY }),
	queueNumber("BOTHRESH", "", fromQueue, "backout threshold, 0 for none", func(a *Attributes) int { return a.BOTHRESH }),
	queueNumber("QDEPTHHI", "percent", fromQueue, "depth that counts as high, in percent of MAXDEPTH", func(a *Attributes) int { return a.QDEPTHHI }),
	queueNumber("QDEPTHLO", "percent", fromQueue, "depth that counts as low, in percent of MAXDEPTH", func(a *Attributes) int { return a.QDEPTHLO }),

	queueText("PUT", fromQueue, "whether messages may be put", func(a *Attributes) string { return a.PUT }, "ENABLED", "DISABLED"),
	queueText("GET", fromQueue, "whether messages may be got", func(a *Attributes) string { return a.GET }, "ENABLED", "DISABLED"),
	queueText("TRIGGER", fromQueue, "whether the queue triggers", func(a *Attributes) string { return a.TRIGGER }, "YES", "NO"),
	queueText("SHARE", fromQueue, "whether several applications may read it", func(a *Attributes) string { return a.SHARE }, "YES", "NO"),
	queueText("CLWLUSEQ", fromQueue, "whether a put here may go to another instance", func(a *Attributes) string { return a.CLWLUSEQ }, "QMGR", "LOCAL", "ANY"),
	queueText("DEFBIND", fromQueue, "binding of puts that leave it open", func(a *Attributes) string { return a.DEFBIND }, "OPEN", "NOTFIXED", "GROUP"),
	queueText("DEFPSIST", fromQueue, "persistence of messages put without one", func(a *Attributes) string { return a.DEFPSIST }, "YES", "NO"),
	queueText("USAGE", fromQueue, "ordinary or transmission queue", func(a *Attributes) string { return a.USAGE }, "NORMAL", "XMITQ"),
	queueText("DEFTYPE", fromQueue, "how the queue was created", func(a *Attributes) string { return a.DEFTYPE }, "PREDEFINED", "TEMPDYN", "PERMDYN"),
	queueText("MONQ", fromQueue, "monitoring of the queue", func(a *Attributes) string { return a.MONQ }, "QMGR", "OFF", "LOW", "MEDIUM", "HIGH"),

	otherInstancesCount("READY_ELSEWHERE", fromCluster, "other instances that could take messages from here", (*Loaded).readyElsewhere),
	otherInstancesCount("READERS_ELSEWHERE", fromPeers, "applications that read the other instances, as their own daemons see it", (*Loaded).readersElsewhere),
})

const (
	fromChannel  = "DISPLAY CHANNEL"
	fromChStatus = "DISPLAY CHSTATUS"
	fromClusQMgr = "DISPLAY CLUSQMGR"
	fromQMgr     = "DISPLAY QMGR"
	fromQMStatus = "DISPLAY QMSTATUS"
)

func channelNumber(name, unit, command, doc string, get func(*ChannelAttributes) int) Attribute {
	return Attribute{Name: name, Type: TypeNumber, Unit: unit, Command: command, Doc: doc,
		number: func(l *Loaded) int { return get(l.channel) }}
}

func channelText(name, command, doc string, get func(*ChannelAttributes) string, values ...string) Attribute {
	return Attribute{Name: name, Type: TypeText, Command: command, Doc: doc, Values: values,
		text: func(l *Loaded) string { return get(l.channel) }}
}

// ChannelTable has the attributes of a channel: its definition and its current status. An
// automatically defined channel takes its definition from the cluster repository.
var ChannelTable = newTable(GroupChannel, []Attribute{
	channelText("CHANNEL", fromChannel, "name of the channel", func(a *ChannelAttributes) string { return a.CHANNEL }),
	channelText("QMGR", fromChannel, "name of the queue manager", func(a *ChannelAttributes) string { return a.QMGR }),
	channelText("CLUSTER", fromChannel, "name of its cluster, empty if it is in none", func(a *ChannelAttributes) string { return a.CLUSTER }),
	channelText("CHLTYPE", fromChannel, "kind of channel", func(a *ChannelAttributes) string { return a.CHLTYPE },
		"SDR", "SVR", "RCVR", "RQSTR", "SVRCONN", "CLNTCONN", "CLUSSDR", "CLUSRCVR", "AMQP"),
	channelText("DEFTYPE", fromClusQMgr, "how a cluster channel was created: by definition, by the cluster (CLUSSDRA), or both (CLUSSDRB)",
		func(a *ChannelAttributes) string { return a.DEFTYPE }, "CLUSSDR", "CLUSSDRA", "CLUSSDRB", "CLUSRCVR"),
	channelText("DESCR", fromChannel, "its description", func(a *ChannelAttributes) string { return a.DESCR }),
	channelText("CONNAME", fromChannel, "address that it connects to, as defined", func(a *ChannelAttributes) string { return a.CONNAME }),
	channelText("XMITQ", fromChannel, "its transmission queue", func(a *ChannelAttributes) string { return a.XMITQ }),
	channelText("RQMNAME", fromChStatus, "queue manager at the other end", func(a *ChannelAttributes) string { return a.RQMNAME }),
	channelText("QMTYPE", fromClusQMgr, "whether the other end is a full repository (REPOS)", func(a *ChannelAttributes) string { return a.QMTYPE }, "REPOS", "NORMAL"),
	channelText("SUSPEND", fromClusQMgr, "whether the queue manager it leads to is suspended from the cluster", func(a *ChannelAttributes) string { return a.SUSPEND }, "YES", "NO"),

	channelText("STATUS", fromChStatus, "status; INACTIVE if there is none; unknown if its instances differ", func(a *ChannelAttributes) string { return a.STATUS },
		"INACTIVE", "BINDING", "STARTING", "RUNNING", "STOPPING", "RETRYING", "STOPPED", "REQUESTING", "PAUSED", "DISCONNECTED", "INITIALIZING", "SWITCHING"),
	channelText("SUBSTATE", fromChStatus, "detail of the status, empty if it is not active", func(a *ChannelAttributes) string { return a.SUBSTATE }),
	channelText("INDOUBT", fromChStatus, "whether a batch was sent and not confirmed", func(a *ChannelAttributes) string { return a.INDOUBT }, "YES", "NO"),
	channelNumber("INSTANCES", "instances", fromChStatus, "instances with a status: one for a sender, one a partner for a receiver", func(a *ChannelAttributes) int { return a.INSTANCES }),
	channelNumber("MSGS", "messages", fromChStatus, "messages sent or received since it started, of all instances", func(a *ChannelAttributes) int { return a.MSGS }),
	channelNumber("CURMSGS", "messages", fromChStatus, "messages of the batch that is under way or in doubt", func(a *ChannelAttributes) int { return a.CURMSGS }),
	channelNumber("BATCHES", "batches", fromChStatus, "batches completed since it started, of all instances", func(a *ChannelAttributes) int { return a.BATCHES }),
	channelNumber("BYTSSENT", "bytes", fromChStatus, "bytes sent since it started", func(a *ChannelAttributes) int { return a.BYTSSENT }),
	channelNumber("BYTSRCVD", "bytes", fromChStatus, "bytes received since it started", func(a *ChannelAttributes) int { return a.BYTSRCVD }),
	channelNumber("LSTMSGAGE", "seconds", fromChStatus, "time since its last message (LSTMSGDA, LSTMSGTI); no value before the first", func(a *ChannelAttributes) int { return a.LSTMSGAGE }),
	channelNumber("CHSTAAGE", "seconds", fromChStatus, "time since it started (CHSTADA, CHSTATI); no value while it is not active", func(a *ChannelAttributes) int { return a.CHSTAAGE }),
	channelNumber("SHORTRTS", "attempts", fromChStatus, "remaining short retries; no value for a receiver or without a status", func(a *ChannelAttributes) int { return a.SHORTRTS }),
	channelNumber("LONGRTS", "attempts", fromChStatus, "remaining long retries; no value for a receiver or without a status", func(a *ChannelAttributes) int { return a.LONGRTS }),
	channelNumber("RETRIES", "attempts", fromChStatus, "retries since it was last bound (SHORTRTY and LONGRTY minus the remaining ones); 0 for a receiving or inactive channel", func(a *ChannelAttributes) int { return a.RETRIES }),
	channelNumber("XQMSGSA", "messages", fromChStatus, "messages that wait for it on its transmission queue, even if it has no status; 0 for a receiving channel", func(a *ChannelAttributes) int { return a.XQMSGSA }),
	needsMonitoring(channelNumber("XQTIME", "microseconds", fromChStatus, "recent time of messages on the transmission queue", func(a *ChannelAttributes) int { return a.XQTIME })),
	needsMonitoring(channelNumber("NETTIME", "microseconds", fromChStatus, "recent round-trip time to the other end", func(a *ChannelAttributes) int { return a.NETTIME })),

	channelNumber("CLWLRANK", "", fromChannel, "rank of the channel, 0 to 9", func(a *ChannelAttributes) int { return a.CLWLRANK }),
	channelNumber("CLWLPRTY", "", fromChannel, "priority of the channel, 0 to 9", func(a *ChannelAttributes) int { return a.CLWLPRTY }),
	channelNumber("CLWLWGHT", "", fromChannel, "weight of the channel, 1 to 99", func(a *ChannelAttributes) int { return a.CLWLWGHT }),
	channelNumber("BATCHSZ", "messages", fromChannel, "most messages of a batch", func(a *ChannelAttributes) int { return a.BATCHSZ }),
	channelNumber("SHORTRTY", "attempts", fromChannel, "short retries before the long ones", func(a *ChannelAttributes) int { return a.SHORTRTY }),
	channelNumber("LONGRTY", "attempts", fromChannel, "long retries before it stops", func(a *ChannelAttributes) int { return a.LONGRTY }),
	channelNumber("DISCINT", "seconds", fromChannel, "idle time before it ends by itself", func(a *ChannelAttributes) int { return a.DISCINT }),
	channelNumber("MAXINST", "instances", fromChannel, "most instances of a server-connection channel; no value for other channels", func(a *ChannelAttributes) int { return a.MAXINST }),
	channelText("MONCHL", fromChannel, "monitoring of the channel", func(a *ChannelAttributes) string { return a.MONCHL }, "QMGR", "OFF", "LOW", "MEDIUM", "HIGH"),
})

func qmgrNumber(name, unit, command, doc string, get func(*QMgrAttributes) int) Attribute {
	return Attribute{Name: name, Type: TypeNumber, Unit: unit, Command: command, Doc: doc,
		number: func(l *Loaded) int { return get(l.qmgr) }}
}

func qmgrText(name, command, doc string, get func(*QMgrAttributes) string, values ...string) Attribute {
	return Attribute{Name: name, Type: TypeText, Command: command, Doc: doc, Values: values,
		text: func(l *Loaded) string { return get(l.qmgr) }}
}

// QMgrTable has the attributes of the queue manager.
var QMgrTable = newTable(GroupQMgr, []Attribute{
	qmgrText("QMGR", fromQMgr, "name of the queue manager", func(a *QMgrAttributes) string { return a.QMGR }),
	qmgrText("QMID", fromQMgr, "its identifier in clusters", func(a *QMgrAttributes) string { return a.QMID }),
	qmgrText("CLUSTER", fromClusQMgr, "name of its cluster, empty if it is in none; the first of several", func(a *QMgrAttributes) string { return a.CLUSTER }),
	qmgrText("DESCR", fromQMgr, "its description", func(a *QMgrAttributes) string { return a.DESCR }),

	qmgrText("STATUS", fromQMStatus, "status; also ENDED after an orderly end, and DOWN if it otherwise does not run or cannot be reached",
		func(a *QMgrAttributes) string { return a.STATUS }, "STARTING", "RUNNING", "QUIESCING", "STANDBY", "DOWN", "ENDED"),
	qmgrText("CHINIT", fromQMStatus, "channel initiator", func(a *QMgrAttributes) string { return a.CHINIT }, "STOPPED", "STARTING", "RUNNING", "STOPPING"),
	qmgrText("CMDSERV", fromQMStatus, "command server", func(a *QMgrAttributes) string { return a.CMDSERV }, "STOPPED", "STARTING", "RUNNING", "STOPPING"),
	qmgrNumber("CONNS", "connections", fromQMStatus, "connections, including those of the daemon", func(a *QMgrAttributes) int { return a.CONNS }),
	qmgrNumber("UPTIME", "seconds", fromQMStatus, "time since it started (STARTDA, STARTTI)", func(a *QMgrAttributes) int { return a.UPTIME }),
	ibmOnly(qmgrNumber("LOGINUSE", "percent", fromQMStatus, "primary log space that a restart needs now; since MQ 9.1", func(a *QMgrAttributes) int { return a.LOGINUSE })),
	qmgrNumber("QMFSUSE", "percent", fromQMStatus, "use of its file systems, for data and log together; since MQ 9.3.2", func(a *QMgrAttributes) int { return a.QMFSUSE }),
	qmgrNumber("LOGFSUSE", "percent", fromQMStatus, "use of the log's file system; since MQ 9.3.2; no value if that is shared", func(a *QMgrAttributes) int { return a.LOGFSUSE }),
	qmgrNumber("DATFSUSE", "percent", fromQMStatus, "use of the data's file system; since MQ 9.3.2; no value if that is shared", func(a *QMgrAttributes) int { return a.DATFSUSE }),

	qmgrText("SUSPEND", fromClusQMgr, "whether it is suspended from a cluster; YES if from one of several", func(a *QMgrAttributes) string { return a.SUSPEND }, "YES", "NO"),
	qmgrText("QMTYPE", fromClusQMgr, "whether it is a full repository (REPOS)", func(a *QMgrAttributes) string { return a.QMTYPE }, "REPOS", "NORMAL"),
	qmgrText("REPOS", fromQMgr, "cluster that it keeps a full repository for, empty for none", func(a *QMgrAttributes) string { return a.REPOS }),
	qmgrText("REPOSITORY", fromClusQMgr, "whether a full repository can be reached, or it is one", func(a *QMgrAttributes) string { return a.REPOSITORY }, "REACHABLE", "STALE"),

	qmgrNumber("CHANNELS", "channels", fromChStatus, "channel instances that are running", func(a *QMgrAttributes) int { return a.CHANNELS }),
	qmgrNumber("RETRYING", "channels", fromChStatus, "channels that are RETRYING", func(a *QMgrAttributes) int { return a.RETRYING }),
	qmgrNumber("STOPPED", "channels", fromChStatus, "channels that are STOPPED", func(a *QMgrAttributes) int { return a.STOPPED }),
	qmgrNumber("INDOUBT", "channels", fromChStatus, "channels with a batch in doubt", func(a *QMgrAttributes) int { return a.INDOUBT }),

	qmgrText("DEADQ", fromQMgr, "its dead-letter queue, empty for none", func(a *QMgrAttributes) string { return a.DEADQ }),
	qmgrNumber("DEADQDEPTH", "messages", fromStatus, "messages on the dead-letter queue, 0 without one", func(a *QMgrAttributes) int { return a.DEADQDEPTH }),
	qmgrText("DEFXMITQ", fromQMgr, "its default transmission queue, empty for none", func(a *QMgrAttributes) string { return a.DEFXMITQ }),
	qmgrText("CLWLUSEQ", fromQMgr, "whether a put at it may go to another instance", func(a *QMgrAttributes) string { return a.CLWLUSEQ }, "LOCAL", "ANY"),
	qmgrNumber("CLWLMRUC", "channels", fromQMgr, "number of most recently used outbound cluster channels to choose from", func(a *QMgrAttributes) int { return a.CLWLMRUC }),
	qmgrNumber("MAXMSGL", "bytes", fromQMgr, "length of the longest message", func(a *QMgrAttributes) int { return a.MAXMSGL }),
	qmgrText("MONQ", fromQMgr, "monitoring of its queues", func(a *QMgrAttributes) string { return a.MONQ }, "NONE", "OFF", "LOW", "MEDIUM", "HIGH"),
	qmgrText("MONCHL", fromQMgr, "monitoring of its channels", func(a *QMgrAttributes) string { return a.MONCHL }, "NONE", "OFF", "LOW", "MEDIUM", "HIGH"),
	qmgrText("PERFMEV", fromQMgr, "whether it writes events about queue depths", func(a *QMgrAttributes) string { return a.PERFMEV }, "ENABLED", "DISABLED"),
})
