package qmgr

import (
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// displayChStatus implements DISPLAY CHSTATUS. It shows the channels that are active, retrying or
// stopped. With SAVED it shows the stored state of every channel that has ever run.
func (cc *clusterCommands) displayChStatus(now time.Time, cmd *mqsc.Command) mqsc.Result {
	all := cc.currentChannels(now)
	if _, saved := cmd.Param("SAVED"); saved {
		all = cc.savedChannels(now)
	}
	var rows []row
	for _, r := range all {
		if mqsc.Generic(cmd.Name, r.values["CHANNEL"]) && wants(cmd, "XMITQ", r.values["XMITQ"]) && wants(cmd, "CONNAME", r.values["CONNAME"]) {
			rows = append(rows, r)
		}
	}
	return displayRows(cmd, object.ViewChStatus, "AMQ8417I", rows, failed("AMQ8420I"))
}

func (cc *clusterCommands) currentChannels(now time.Time) (rows []row) {
	ch := cc.channels
	for _, name := range sortedStrings(ch.senders) {
		s := ch.senders[name]
		awaitsResolve := s.forgotten && len(s.taken) > 0 // nothing else shows these messages
		if s.machine.Status() != mqi.MQCHS_INACTIVE || awaitsResolve {
			rows = append(rows, cc.senderRow(now, s))
		}
	}
	seen := map[string]bool{}
	for _, k := range sortedReceivers(ch.receivers) {
		seen[k.channel] = true
		rows = append(rows, cc.receiverRow(now, ch.receivers[k]))
	}
	for _, name := range sortedStrings(ch.stopped) {
		if o := cc.inboundObject(name); o != nil && !seen[name] {
			rows = append(rows, row{object: o, hidden: "SAVED", values: map[string]string{
				"CHANNEL": name, "CHLTYPE": o.Kind().String(), "CONNAME": "", "STATUS": mqi.MQCHS_STOPPED.String(), "STOPREQ": "NO", "MCASTAT": "STOPPED",
				"SSLCIPH": "", "SECPROT": "", "SSLPEER": "", "MONCHL": cc.monitoringOf(o),
			}})
		}
	}
	return rows
}

func (cc *clusterCommands) senderRow(now time.Time, s *sender) row {
	st, status := s.machine.Stats(), s.machine.Status()
	r := cc.channelRow(now, s.def, st, status, s.security, s.local)
	v := r.values
	v["CHANNEL"] = s.name
	v["CHLTYPE"] = s.def.Kind().String()
	v["CONNAME"] = conname(s.addr)
	v["RQMNAME"] = cc.partnerName(now, s)
	v["XMITQ"], v["SUBSTATE"] = s.queue.name, s.subState(st, status)
	v["INDOUBT"], v["CURMSGS"] = yesOrNo(st.InDoubt > 0), strconv.Itoa(st.InDoubt)
	v["CURDEST"] = s.overdueDestinations(now, st.OldestBatch)
	waiting, bound := s.backlog.counts()
	v["XQMSGSA"] = strconv.Itoa(waiting)
	v["XQBOUND"] = strconv.Itoa(bound)
	v["BYTSSENT"] = count(st.Bytes)
	v["BYTSRCVD"] = "0"
	v["SHORTRTS"], v["LONGRTS"] = strconv.Itoa(st.ShortLeft), strconv.Itoa(st.LongLeft)
	unitIDs(v, cc.catalog.qmid, s.name, st)
	if status == mqi.MQCHS_STOPPED && s.stuckOn.ID != "" {
		st.LastError, st.Refusal = s.stuckOn, mqi.MQRC_MSG_TOO_BIG_FOR_CHANNEL
	}
	if e := st.LastError; e.ID != "" {
		v["LSTERR"] = e.Text
		v["LSTERRID"] = e.ID
		v["LSTERRRC"] = strconv.Itoa(int(st.Refusal))
	}
	if s.addr == "" {
		v["CONNAME"] = s.def.Str("CONNAME") // the sender has not dialled yet
	}
	if v["MONCHL"] != "OFF" {
		r.pairs = map[string][2]string{"NETTIME": pair(st.NetTime), "XBATCHSZ": pair(st.BatchMsgs), "XQTIME": pair(s.waited)}
	}
	return r
}

// subState returns SUBSTATE: the operation that a sender is waiting for.
func (s *sender) subState(st channel.Stats, status mqi.ChannelStatus) string {
	switch {
	case !s.linked():
		return ""
	case status == mqi.MQCHS_STARTING, status == mqi.MQCHS_RETRYING:
		return "NETCONNECT"
	case status == mqi.MQCHS_BINDING:
		return "RESYNCH"
	case st.InDoubt > 0:
		return "RECEIVE"
	}
	return "MQGET"
}

func (cc *clusterCommands) receiverRow(now time.Time, r *receiver) row {
	st, status := r.machine.Stats(), r.machine.Status()
	out := cc.channelRow(now, r.def, st, status, r.security, r.local)
	v := out.values
	v["CHANNEL"] = r.key.channel
	v["CHLTYPE"] = r.def.Kind().String()
	v["CONNAME"] = hostOnly(r.remote)
	v["RQMNAME"] = st.Partner
	v["XMITQ"] = ""
	v["SUBSTATE"] = "RECEIVE"
	v["INDOUBT"] = "NO"
	v["CURMSGS"] = "0"
	v["BYTSRCVD"], v["BYTSSENT"] = count(st.Bytes), "0"
	unitIDs(v, r.key.qmid, r.key.channel, st)
	if status == mqi.MQCHS_PAUSED {
		v["SUBSTATE"] = "MQPUT"
	}
	return out
}

// channelRow returns the status fields that senders and receivers have in common.
func (cc *clusterCommands) channelRow(now time.Time, def *object.Object, st channel.Stats, status mqi.ChannelStatus, sec *channel.Security, local string) row {
	v := map[string]string{
		"STATUS": status.String(), "STOPREQ": yesOrNo(status == mqi.MQCHS_STOPPING), "MCASTAT": mcaState(status),
		"MSGS": count(st.Msgs), "BATCHES": count(st.Batches), "BUFSSENT": count(st.FramesOut), "BUFSRCVD": count(st.FramesIn),
		"BATCHSZ": strconv.Itoa(st.BatchSz), "HBINT": strconv.Itoa(int(st.HBInt / time.Second)), "MONCHL": cc.monitoringOf(def),
		"SECPROT": sec.Protocol(), "SSLCIPH": "", "SSLPEER": "", "SSLCERTI": "", "LOCLADDR": conname(local),
	}
	if sec != nil {
		v["SSLCIPH"] = object.CipherSuiteName(sec.Suite)
		v["SSLPEER"] = sec.Peer.String()
		v["SSLCERTI"] = sec.Issuer.String()
	}
	stamp(v, "LSTMSGDA", "LSTMSGTI", st.LastMsg, now)
	stamp(v, "CHSTADA", "CHSTATI", st.Started, now)
	return row{values: v, object: def, hidden: "SAVED"}
}

// unitIDs sets the sequence numbers and LUWIDs that an administrator compares at both ends before
// RESOLVE CHANNEL.
func unitIDs(v map[string]string, senderQMID, channelName string, st channel.Stats) {
	v["CURSEQNO"], v["LSTSEQNO"] = count(st.LastSeq), count(st.Committed)
	v["CURLUWID"] = channel.UnitID(senderQMID, channelName, st.LastSeq)
	v["LSTLUWID"] = channel.UnitID(senderQMID, channelName, st.Committed)
}

// savedChannels returns a row for each stored channel record, whether or not the channel is running.
func (cc *clusterCommands) savedChannels(now time.Time) (rows []row) {
	ch := cc.channels
	for _, key := range sortedStrings(ch.records) {
		kind, name, _ := strings.Cut(key, "/")
		v := map[string]string{"CHANNEL": name, "STATUS": "", "SUBSTATE": "", "INDOUBT": "NO", "CURMSGS": "0", "XMITQ": "", "CONNAME": "", "RQMNAME": ""}
		var def *object.Object
		switch kind {
		case "s":
			st, err := channel.Saved(ch.records[key])
			if err != nil {
				continue // the damage was logged when the channel was used
			}
			def, _ = cc.channels.senderDefinition(now, name)
			if def == nil {
				def = object.New(object.ClusSdr, name)
			}
			if s := ch.senders[name]; s != nil {
				v["XMITQ"] = s.queue.name
			} else if q, _ := cc.channels.transmitQueue(def); q != nil {
				v["XMITQ"] = q.name
			}
			v["INDOUBT"], v["CURMSGS"] = yesOrNo(st.InDoubt > 0), strconv.Itoa(st.InDoubt)
			v["CONNAME"], v["RQMNAME"] = def.Str("CONNAME"), nameInQMID(st.PartnerQMID)
			unitIDs(v, cc.catalog.qmid, name, st)
		case "r":
			last, err := channel.DecodeLast(ch.records[key])
			if err != nil {
				continue
			}
			channelName, qmid, _ := strings.Cut(name, "|")
			def = cc.catalog.receivingObject(channelName)
			if def == nil {
				def = object.New(object.Receiver, channelName)
			}
			v["CHANNEL"], v["RQMNAME"] = channelName, nameInQMID(qmid)
			unitIDs(v, qmid, channelName, channel.Stats{LastSeq: channel.Number(last), Committed: channel.Number(last)})
		default:
			continue
		}
		v["CHLTYPE"] = def.Kind().String()
		rows = append(rows, row{values: v, hidden: "CURRENT"})
	}
	return rows
}

// nameInQMID returns the queue manager name in a QMID, by removing the creation date and time.
func nameInQMID(qmid string) string {
	const stampLength = len("_2006-01-02_15.04.05")
	return qmid[:max(0, len(qmid)-stampLength)]
}

// partnerName returns the queue manager that last accepted the channel, else the one that publishes it.
func (cc *clusterCommands) partnerName(now time.Time, s *sender) string {
	if p := s.machine.Stats().Partner; p != "" {
		return p
	}
	if rec := cc.member.repo.Channel(s.name); rec != nil {
		return rec.QMgr
	}
	return ""
}

// monitoringOf returns the effective MONCHL of a channel.
func (cc *clusterCommands) monitoringOf(def *object.Object) string {
	word, own := cc.catalog.qmgrObject().Str("MONCHL"), def.Str("MONCHL")
	switch {
	case word == "NONE":
		return "OFF"
	case own == "" || own == "QMGR":
		return word
	}
	return own
}

func mcaState(s mqi.ChannelStatus) string {
	switch s {
	case mqi.MQCHS_STOPPED:
		return "STOPPED"
	case mqi.MQCHS_RETRYING:
		return "NOT RUNNING"
	default:
		return "RUNNING"
	}
}

func count(n uint64) string { return strconv.FormatUint(n, 10) }

func pair(a channel.Average) [2]string {
	return [2]string{strconv.FormatInt(min(a.Short, maxShown), 10), strconv.FormatInt(min(a.Long, maxShown), 10)}
}
