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
	queueText("CLUSTER", fromQueue, "name of the cluster; empty if there is none", func(a *Attributes) string { return a.CLUSTER }),
	queueText("TYPE", fromQueue, "kind of queue", func(a *Attributes) string { return a.TYPE }, "QLOCAL", "QALIAS", "QREMOTE"),
	queueText("DESCR", fromQueue, "the description in the definition", func(a *Attributes) string { return a.DESCR }),

	queueNumber("IPPROCS", "handles", fromHandles, "handles that are open for input, not counting the daemon's own", func(a *Attributes) int { return a.IPPROCS }),
	queueNumber("OPPROCS", "handles", fromHandles, "handles that are open for output, not counting the daemon's own", func(a *Attributes) int { return a.OPPROCS }),
	queueNumber("CURDEPTH", "messages", fromStatus, "messages on the queue, uncommitted puts included", func(a *Attributes) int { return a.CURDEPTH }),
	queueNumber("MAXDEPTH", "messages", fromQueue, "messages the queue can hold", func(a *Attributes) int { return a.MAXDEPTH }),
	queueNumber("MAXMSGL", "bytes", fromQueue, "greatest length that a message may have", func(a *Attributes) int { return a.MAXMSGL }),
	queueNumber("UNCOM", "messages", fromStatus, "messages put or got and not yet committed", func(a *Attributes) int { return a.UNCOM }),
	queueNumber("UOWAGE", "seconds", fromConns, "age of the oldest open unit of work with a get or put on the queue, or 0; the daemon's own moves do not count; needs no MONQ", func(a *Attributes) int { return a.UOWAGE }),
	needsMonitoring(queueNumber("MSGAGE", "seconds", fromStatus, "age of the oldest message", func(a *Attributes) int { return a.MSGAGE })),
	needsMonitoring(queueNumber("LGETAGE", "seconds", fromStatus, "time since the last get", func(a *Attributes) int { return a.LGETAGE })),
	needsMonitoring(queueNumber("LPUTAGE", "seconds", fromStatus, "time since the last put", func(a *Attributes) int { return a.LPUTAGE })),
	needsMonitoring(queueNumber("QTIME", "microseconds", fromStatus, "average time that recent messages spent on the queue, rounded up to 0.1 s", func(a *Attributes) int { return a.QTIME })),
	embeddedOnly(queueNumber("GETS", "messages", fromEngine, "messages got since the queue manager started", func(a *Attributes) int { return a.GETS })),
	embeddedOnly(queueNumber("PUTS", "messages", fromEngine, "messages put since the queue manager started", func(a *Attributes) int { return a.PUTS })),
	queueNumber("CLWLRANK", "", fromQueue, "rank of this instance, 0 to 9", func(a *Attributes) int { return a.CLWLRANK }),
	queueNumber("CLWLPRTY", "", fromQueue, "priority of this instance, 0 to 9", func(a *Attributes) int { return a.CLWLPRTY }),
	queueNumber("DEFPRTY", "", fromQueue, "default priority of messages", func(a *Attributes) int { return a.DEFPRTY }),
	queueNumber("BOTHRESH", "", fromQueue, "backout threshold, 0 for none", func(a *Attributes) int { return a.BOTHRESH }),
	queueNumber("QDEPTHHI", "percent", fromQueue, "depth that counts as high, in percent of MAXDEPTH", func(a *Attributes) int { return a.QDEPTHHI }),
	queueNumber("QDEPTHLO", "percent", fromQueue, "depth that counts as low, in percent of MAXDEPTH", func(a *Attributes) int { return a.QDEPTHLO }),

	queueText("PUT", fromQueue, "whether messages may be put", func(a *Attributes) string { return a.PUT }, "ENABLED", "DISABLED"),
	queueText("GET", fromQueue, "whether messages may be got", func(a *Attributes) string { return a.GET }, "ENABLED", "DISABLED"),
	queueText("TRIGGER", fromQueue, "whether triggering is on", func(a *Attributes) string { return a.TRIGGER }, "YES", "NO"),
	queueText("SHARE", fromQueue, "whether several applications may read the queue at once", func(a *Attributes) string { return a.SHARE }, "YES", "NO"),
	queueText("CLWLUSEQ", fromQueue, "whether a local put may go to another instance", func(a *Attributes) string { return a.CLWLUSEQ }, "QMGR", "LOCAL", "ANY"),
	queueText("DEFBIND", fromQueue, "default binding of messages to an instance", func(a *Attributes) string { return a.DEFBIND }, "OPEN", "NOTFIXED", "GROUP"),
	queueText("DEFPSIST", fromQueue, "default persistence of messages", func(a *Attributes) string { return a.DEFPSIST }, "YES", "NO"),
	queueText("USAGE", fromQueue, "ordinary or transmission queue", func(a *Attributes) string { return a.USAGE }, "NORMAL", "XMITQ"),
	queueText("DEFTYPE", fromQueue, "how the queue was created", func(a *Attributes) string { return a.DEFTYPE }, "PREDEFINED", "TEMPDYN", "PERMDYN"),
	queueText("MONQ", fromQueue, "monitoring level of the queue", func(a *Attributes) string { return a.MONQ }, "QMGR", "OFF", "LOW", "MEDIUM", "HIGH"),

	otherInstancesCount("READY_ELSEWHERE", fromCluster, "other instances that MQ could choose once this one is lowered; unknown until a full repository has answered", (*Loaded).readyElsewhere),
	otherInstancesCount("READERS_ELSEWHERE", fromPeers, "readers of the other instances, as their daemons report them; needs peers in the configuration file", (*Loaded).readersElsewhere),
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
	channelText("CLUSTER", fromChannel, "name of the cluster; empty if there is none", func(a *ChannelAttributes) string { return a.CLUSTER }),
	channelText("CHLTYPE", fromChannel, "kind of channel", func(a *ChannelAttributes) string { return a.CHLTYPE },
		"SDR", "SVR", "RCVR", "RQSTR", "SVRCONN", "CLNTCONN", "CLUSSDR", "CLUSRCVR", "AMQP"),
	channelText("DEFTYPE", fromClusQMgr, "how a cluster channel was created: by definition, by the cluster (CLUSSDRA), or both (CLUSSDRB)",
		func(a *ChannelAttributes) string { return a.DEFTYPE }, "CLUSSDR", "CLUSSDRA", "CLUSSDRB", "CLUSRCVR"),
	channelText("DESCR", fromChannel, "the description in the definition", func(a *ChannelAttributes) string { return a.DESCR }),
	channelText("CONNAME", fromChannel, "connection name in the channel's definition", func(a *ChannelAttributes) string { return a.CONNAME }),
	channelText("XMITQ", fromChannel, "name of the channel's transmission queue", func(a *ChannelAttributes) string { return a.XMITQ }),
	channelText("RQMNAME", fromChStatus, "queue manager at the other end", func(a *ChannelAttributes) string { return a.RQMNAME }),
	channelText("QMTYPE", fromClusQMgr, "whether the other end is a full repository (REPOS)", func(a *ChannelAttributes) string { return a.QMTYPE }, "REPOS", "NORMAL"),
	channelText("SUSPEND", fromClusQMgr, "whether the queue manager at the other end is suspended from the cluster", func(a *ChannelAttributes) string { return a.SUSPEND }, "YES", "NO"),

	channelText("STATUS", fromChStatus, "status of the channel; INACTIVE if MQ shows none; the value is unknown while the channel's instances have different statuses", func(a *ChannelAttributes) string { return a.STATUS },
		"INACTIVE", "BINDING", "STARTING", "RUNNING", "STOPPING", "RETRYING", "STOPPED", "REQUESTING", "PAUSED", "DISCONNECTED", "INITIALIZING", "SWITCHING"),
	channelText("SUBSTATE", fromChStatus, "detail of the status; empty while the channel is not active", func(a *ChannelAttributes) string { return a.SUBSTATE }),
	channelText("INDOUBT", fromChStatus, "whether a batch was sent and not confirmed, by any instance of the channel", func(a *ChannelAttributes) string { return a.INDOUBT }, "YES", "NO"),
	channelNumber("INSTANCES", "instances", fromChStatus, "instances of the channel that have a status; a sender has one, and a receiver has one for each partner", func(a *ChannelAttributes) int { return a.INSTANCES }),
	channelNumber("MSGS", "messages", fromChStatus, "messages that all instances of the channel have sent or received since they started", func(a *ChannelAttributes) int { return a.MSGS }),
	channelNumber("CURMSGS", "messages", fromChStatus, "messages of the batch that is under way or in doubt", func(a *ChannelAttributes) int { return a.CURMSGS }),
	channelNumber("BATCHES", "batches", fromChStatus, "batches that all instances of the channel have completed since they started", func(a *ChannelAttributes) int { return a.BATCHES }),
	channelNumber("BYTSSENT", "bytes", fromChStatus, "bytes sent since the channel started", func(a *ChannelAttributes) int { return a.BYTSSENT }),
	channelNumber("BYTSRCVD", "bytes", fromChStatus, "bytes received since the channel started", func(a *ChannelAttributes) int { return a.BYTSRCVD }),
	channelNumber("LSTMSGAGE", "seconds", fromChStatus, "time since the channel's last message (LSTMSGDA, LSTMSGTI); no value while the channel is inactive", func(a *ChannelAttributes) int { return a.LSTMSGAGE }),
	channelNumber("CHSTAAGE", "seconds", fromChStatus, "time since the channel started (CHSTADA, CHSTATI); no value while it is inactive", func(a *ChannelAttributes) int { return a.CHSTAAGE }),
	channelNumber("SHORTRTS", "attempts", fromChStatus, "remaining short retries; no value for a receiving or inactive channel", func(a *ChannelAttributes) int { return a.SHORTRTS }),
	channelNumber("LONGRTS", "attempts", fromChStatus, "remaining long retries; no value for a receiving or inactive channel", func(a *ChannelAttributes) int { return a.LONGRTS }),
	channelNumber("RETRIES", "attempts", fromChStatus, "retries used so far (SHORTRTY and LONGRTY minus the remaining ones); 0 for a receiving or inactive channel", func(a *ChannelAttributes) int { return a.RETRIES }),
	channelNumber("XQMSGSA", "messages", fromChStatus, "messages that wait for the channel on its transmission queue, also while it is inactive; 0 for a receiving channel", func(a *ChannelAttributes) int { return a.XQMSGSA }),
	needsMonitoring(channelNumber("XQTIME", "microseconds", fromChStatus, "average time that recent messages spent on the transmission queue; 0 until a running sender's first batch", func(a *ChannelAttributes) int { return a.XQTIME })),
	needsMonitoring(channelNumber("NETTIME", "microseconds", fromChStatus, "recent round-trip time to the other end; 0 until a running sender's first batch", func(a *ChannelAttributes) int { return a.NETTIME })),

	channelNumber("CLWLRANK", "", fromChannel, "rank of the channel, 0 to 9", func(a *ChannelAttributes) int { return a.CLWLRANK }),
	channelNumber("CLWLPRTY", "", fromChannel, "priority of the channel, 0 to 9", func(a *ChannelAttributes) int { return a.CLWLPRTY }),
	channelNumber("CLWLWGHT", "", fromChannel, "weight of the channel, 1 to 99", func(a *ChannelAttributes) int { return a.CLWLWGHT }),
	channelNumber("BATCHSZ", "messages", fromChannel, "greatest number of messages in a batch", func(a *ChannelAttributes) int { return a.BATCHSZ }),
	channelNumber("SHORTRTY", "attempts", fromChannel, "number of short retries, before the long ones begin", func(a *ChannelAttributes) int { return a.SHORTRTY }),
	channelNumber("LONGRTY", "attempts", fromChannel, "number of long retries, before the channel stops", func(a *ChannelAttributes) int { return a.LONGRTY }),
	channelNumber("DISCINT", "seconds", fromChannel, "idle time after which the channel disconnects", func(a *ChannelAttributes) int { return a.DISCINT }),
	channelNumber("MAXINST", "instances", fromChannel, "greatest number of instances of a SVRCONN channel; no value for other channels", func(a *ChannelAttributes) int { return a.MAXINST }),
	channelText("MONCHL", fromChannel, "monitoring level of the channel", func(a *ChannelAttributes) string { return a.MONCHL }, "QMGR", "OFF", "LOW", "MEDIUM", "HIGH"),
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
	qmgrText("QMID", fromQMgr, "identifier of the queue manager in clusters", func(a *QMgrAttributes) string { return a.QMID }),
	qmgrText("CLUSTER", fromClusQMgr, "name of the cluster, or of the first of several; empty if there is none", func(a *QMgrAttributes) string { return a.CLUSTER }),
	qmgrText("DESCR", fromQMgr, "the description in the definition", func(a *QMgrAttributes) string { return a.DESCR }),

	qmgrText("STATUS", fromQMStatus, "status of the queue manager; ENDED after an orderly end, and DOWN if it otherwise does not run or cannot be reached",
		func(a *QMgrAttributes) string { return a.STATUS }, "STARTING", "RUNNING", "QUIESCING", "STANDBY", "DOWN", "ENDED"),
	qmgrText("CHINIT", fromQMStatus, "status of the channel initiator", func(a *QMgrAttributes) string { return a.CHINIT }, "STOPPED", "STARTING", "RUNNING", "STOPPING"),
	qmgrText("CMDSERV", fromQMStatus, "status of the command server", func(a *QMgrAttributes) string { return a.CMDSERV }, "STOPPED", "STARTING", "RUNNING", "STOPPING"),
	qmgrNumber("CONNS", "connections", fromQMStatus, "connections, including those of the daemon", func(a *QMgrAttributes) int { return a.CONNS }),
	qmgrNumber("UPTIME", "seconds", fromQMStatus, "time since the queue manager started (STARTDA, STARTTI)", func(a *QMgrAttributes) int { return a.UPTIME }),
	ibmOnly(qmgrNumber("LOGINUSE", "percent", fromQMStatus, "share of the primary log space that a restart would need; needs MQ 9.1 or later", func(a *QMgrAttributes) int { return a.LOGINUSE })),
	qmgrNumber("QMFSUSE", "percent", fromQMStatus, "space in use on the file systems of data and log together; on IBM MQ, needs 9.3.2 or later", func(a *QMgrAttributes) int { return a.QMFSUSE }),
	qmgrNumber("LOGFSUSE", "percent", fromQMStatus, "space in use on the log's file system; no value if data and log share one; on IBM MQ, needs 9.3.2 or later", func(a *QMgrAttributes) int { return a.LOGFSUSE }),
	qmgrNumber("DATFSUSE", "percent", fromQMStatus, "space in use on the data's file system; no value if data and log share one; on IBM MQ, needs 9.3.2 or later", func(a *QMgrAttributes) int { return a.DATFSUSE }),

	qmgrText("SUSPEND", fromClusQMgr, "whether the queue manager is suspended from any of its clusters", func(a *QMgrAttributes) string { return a.SUSPEND }, "YES", "NO"),
	qmgrText("QMTYPE", fromClusQMgr, "whether the queue manager is a full repository (REPOS)", func(a *QMgrAttributes) string { return a.QMTYPE }, "REPOS", "NORMAL"),
	qmgrText("REPOS", fromQMgr, "cluster for which the queue manager is a full repository; empty if there is none", func(a *QMgrAttributes) string { return a.REPOS }),
	qmgrText("REPOSITORY", fromClusQMgr, "REACHABLE if the queue manager can reach a full repository, or is one itself", func(a *QMgrAttributes) string { return a.REPOSITORY }, "REACHABLE", "STALE"),

	qmgrNumber("CHANNELS", "channels", fromChStatus, "channel instances that are running", func(a *QMgrAttributes) int { return a.CHANNELS }),
	qmgrNumber("RETRYING", "channels", fromChStatus, "channels that are RETRYING", func(a *QMgrAttributes) int { return a.RETRYING }),
	qmgrNumber("STOPPED", "channels", fromChStatus, "channels that are STOPPED", func(a *QMgrAttributes) int { return a.STOPPED }),
	qmgrNumber("INDOUBT", "channels", fromChStatus, "channels with a batch in doubt", func(a *QMgrAttributes) int { return a.INDOUBT }),

	qmgrText("DEADQ", fromQMgr, "name of the dead-letter queue; empty if there is none", func(a *QMgrAttributes) string { return a.DEADQ }),
	qmgrNumber("DEADQDEPTH", "messages", fromStatus, "messages on the dead-letter queue; 0 if there is no such queue", func(a *QMgrAttributes) int { return a.DEADQDEPTH }),
	qmgrText("DEFXMITQ", fromQMgr, "name of the default transmission queue; empty if there is none", func(a *QMgrAttributes) string { return a.DEFXMITQ }),
	qmgrText("CLWLUSEQ", fromQMgr, "whether a local put may go to another instance", func(a *QMgrAttributes) string { return a.CLWLUSEQ }, "LOCAL", "ANY"),
	qmgrNumber("CLWLMRUC", "channels", fromQMgr, "number of most recently used outbound cluster channels to choose from", func(a *QMgrAttributes) int { return a.CLWLMRUC }),
	qmgrNumber("MAXMSGL", "bytes", fromQMgr, "greatest length that a message may have", func(a *QMgrAttributes) int { return a.MAXMSGL }),
	qmgrText("MONQ", fromQMgr, "default monitoring level of queues", func(a *QMgrAttributes) string { return a.MONQ }, "NONE", "OFF", "LOW", "MEDIUM", "HIGH"),
	qmgrText("MONCHL", fromQMgr, "default monitoring level of channels", func(a *QMgrAttributes) string { return a.MONCHL }, "NONE", "OFF", "LOW", "MEDIUM", "HIGH"),
	qmgrText("PERFMEV", fromQMgr, "whether the queue manager writes events about queue depths", func(a *QMgrAttributes) string { return a.PERFMEV }, "ENABLED", "DISABLED"),
})
