package sample

// The attributes that remote queues and aliases have in their own definitions.
var (
	RemoteAttrs = QueueTable.Bits("QUEUE", "QMGR", "CLUSTER", "TYPE", "DESCR", "PUT", "DEFBIND", "DEFPRTY", "DEFPSIST", "CLWLRANK", "CLWLPRTY")
	AliasAttrs  = RemoteAttrs | QueueTable.Bits("GET")
)

// The attributes that only some types of channel have.
var (
	// SenderStatusAttrs exist only while a sender has a status.
	SenderStatusAttrs = ChannelTable.Bits("SHORTRTS", "LONGRTS", "XQTIME", "NETTIME")

	retryAttrs   = ChannelTable.Bits("SHORTRTY", "LONGRTY")
	clusterAttrs = ChannelTable.Bits("CLWLRANK", "CLWLPRTY", "CLWLWGHT", "DEFTYPE", "QMTYPE", "SUSPEND")
	neverSends   = SenderStatusAttrs | retryAttrs | clusterAttrs

	// LackedByChannelType has the attributes that a channel of each type can never have.
	LackedByChannelType = map[string]uint64{
		"SDR":      clusterAttrs | ChannelTable.Bits("MAXINST"),
		"SVR":      clusterAttrs | ChannelTable.Bits("MAXINST"),
		"CLUSSDR":  ChannelTable.Bits("MAXINST"),
		"CLUSRCVR": SenderStatusAttrs | ChannelTable.Bits("MAXINST"),
		"RCVR":     neverSends | ChannelTable.Bits("MAXINST", "DISCINT"),
		"RQSTR":    neverSends | ChannelTable.Bits("MAXINST", "DISCINT"),
		"SVRCONN":  neverSends | ChannelTable.Bits("BATCHSZ"),
		"CLNTCONN": neverSends | ChannelTable.Bits("BATCHSZ", "MAXINST", "DISCINT", "MONCHL"),
		"AMQP":     neverSends | ChannelTable.Bits("BATCHSZ", "MAXINST", "DISCINT", "MONCHL"),
	}
)

// IsReceiving reports whether a type of channel is known, and has no transmission queue.
func IsReceiving(channelType string) bool {
	return LackedByChannelType[channelType]&SenderStatusAttrs != 0
}

// NamesOutside returns the names of the attributes whose bits are not set in a mask.
func (t *Table) NamesOutside(mask uint64) (names []string) {
	for _, a := range t.Select(^mask) {
		names = append(names, a.Name)
	}
	return names
}
