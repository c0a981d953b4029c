package qmgr

import (
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// maxShown is the highest number that MQ shows for averages.
const maxShown = 999999999

// status appends one record of a status view. If value returns nil, the field is blank, as MQ shows
// values that it has not measured.
func (r *report) status(view object.View, value func(keyword string) []string) {
	r.add(r.cmd.Wanted(view.Attrs()), func(a *object.Attr) (mqsc.Field, bool) {
		v := value(a.Keyword)
		if v == nil {
			v = []string{""}
			if a.Type == object.Pair {
				v = []string{"", ""}
			}
		}
		return field(a.Keyword, v...), true
	})
}

// clock formats Unix milliseconds as an MQ date or time, in the zone of now. It returns nil for 0.
func clock(now time.Time, ms int64, layout string) []string {
	if ms == 0 {
		return nil
	}
	return []string{time.UnixMilli(ms).In(now.Location()).Format(layout)}
}

const (
	dateLayout = "2006-01-02"
	timeLayout = "15.04.05"
)

func yesNo(yes bool) []string { return []string{yesOrNo(yes)} }

func number(n int) []string { return []string{strconv.Itoa(n)} }

// displayQStatus implements DISPLAY QSTATUS, for queues or for their open handles.
func (cs *commands) displayQStatus(now time.Time, cmd *mqsc.Command) mqsc.Result {
	r := newReport(cmd, "AMQ8450I")
	handles, open := param(cmd, "TYPE") == "HANDLE", param(cmd, "OPENTYPE")
	unitAges := sync.OnceValue(func() map[*queue]int64 { return cs.unitAges(now) })
	for _, q := range cs.namedQueues(cmd.Name) {
		if q.def.Kind() != object.QLocal {
			continue
		}
		if !handles {
			r.status(object.ViewQueueStatus, func(k string) []string { return cs.queueStatusValue(now, q, k, unitAges) })
			continue
		}
		for _, h := range q.handles {
			lacksInput := open == "INPUT" && h.input == 0
			lacksOutput := open == "OUTPUT" && !h.has(mqi.MQOO_OUTPUT)
			if lacksInput || lacksOutput {
				continue
			}
			r.status(object.ViewHandleStatus, func(k string) []string { return cs.handleStatusValue(now, q, h, k) })
		}
	}
	return r.result()
}

func (cs *commands) queueStatusValue(now time.Time, q *queue, keyword string, unitAges func() map[*queue]int64) []string {
	switch keyword {
	case "QUEUE":
		return []string{q.name}
	case "TYPE":
		return []string{"QUEUE"}
	case "CURDEPTH":
		return number(q.depth)
	case "IPPROCS":
		return number(q.inputs)
	case "OPPROCS":
		return number(q.outputs)
	case "CURFSIZE":
		return number(int((q.bytes + 1<<20 - 1) >> 20))
	case "CURMAXFS":
		return number(int(q.attr.maxBytes >> 20))
	case "UNCOM":
		if q.uncommitted == 0 {
			return []string{"NO"}
		}
		return number(q.uncommitted)
	case "UOWAGE":
		if age, isKnown := unitAges()[q]; isKnown || q.uncommitted == 0 {
			return number(int(min(age/1000, maxShown)))
		}
		return nil // a batch in doubt has no time
	case "MONQ":
		return []string{cs.monitoringWord(q)}
	}
	if cs.catalog.monitored(q) {
		return q.monitoredValue(now, keyword)
	}
	return nil
}

// unitAges returns the age of each queue's oldest unit of work, in milliseconds. A channel's open batch is such a unit.
func (cs *commands) unitAges(now time.Time) map[*queue]int64 {
	ages := map[*queue]int64{}
	add := func(q *queue, started int64) { ages[q] = max(ages[q], now.UnixMilli()-started) }
	for _, c := range cs.sessions.conns {
		for i, msg := range c.unit.entries {
			switch {
			case c.appl.Owner != "": // a daemon's own work
				add(msg.queue, now.UnixMilli())
			case !c.isAMQP:
				add(msg.queue, c.unit.started)
			case c.labels[i].reader == nil:
				add(msg.queue, c.labels[i].added)
			case c.labels[i].isEnlisted:
				add(msg.queue, c.labels[i].enlistedAt)
			default: // a prefetched message is old even while its reader works well
				add(msg.queue, c.labels[i].reader.heldSince)
			}
		}
	}
	for _, s := range cs.channels.senders {
		if sent := s.machine.Stats().OldestBatch; !sent.IsZero() {
			add(s.queue, sent.UnixMilli())
		}
	}
	return ages
}

func (q *queue) monitoredValue(now time.Time, keyword string) []string {
	switch keyword {
	case "LGETDATE":
		return clock(now, q.lastGet, dateLayout)
	case "LGETTIME":
		return clock(now, q.lastGet, timeLayout)
	case "LPUTDATE":
		return clock(now, q.lastPut, dateLayout)
	case "LPUTTIME":
		return clock(now, q.lastPut, timeLayout)
	case "MSGAGE":
		oldest := q.oldest()
		if oldest == 0 {
			return number(0)
		}
		return number(int(min(max(now.UnixMilli()-oldest, 0)/1000, maxShown)))
	case "QTIME":
		return []string{strconv.FormatInt(min(q.shortTime, maxShown), 10), strconv.FormatInt(min(q.longTime, maxShown), 10)}
	}
	return nil
}

// monitoringWord returns the effective MONQ of a queue.
func (cs *commands) monitoringWord(q *queue) string {
	if !cs.catalog.monitored(q) {
		return "OFF"
	}
	if word := q.def.Str("MONQ"); word != "QMGR" {
		return word
	}
	return cs.catalog.qmgr.Str("MONQ")
}

func (cs *commands) handleStatusValue(now time.Time, q *queue, h *handle, keyword string) []string {
	switch keyword {
	case "QUEUE":
		return []string{q.name}
	case "TYPE":
		return []string{"HANDLE"}
	case "BROWSE":
		return yesNo(h.has(mqi.MQOO_BROWSE))
	case "INPUT":
		return []string{h.inputWord()}
	case "INQUIRE":
		return yesNo(h.has(mqi.MQOO_INQUIRE))
	case "OUTPUT":
		return yesNo(h.has(mqi.MQOO_OUTPUT))
	case "SET":
		return yesNo(h.has(mqi.MQOO_SET))
	case "HSTATE":
		return []string{h.stateWord(now)}
	case "ASTATE":
		return []string{"NONE"}
	}
	return cs.applValue(h.conn, keyword)
}

func (h *handle) inputWord() string {
	switch h.input {
	case 0:
		return "NO"
	case mqi.MQOO_INPUT_EXCLUSIVE:
		return "EXCL"
	}
	return "SHARED"
}

// briefJob is the time for which an AMQP reader at work still counts as waiting. Looks that come each second could
// otherwise meet every job of a regular sender, and never see an idle reader.
const briefJob = 500 * time.Millisecond

// stateWord returns HSTATE: whether the application is in a call. While an AMQP reader works, only the AMQP port is.
func (h *handle) stateWord(now time.Time) string {
	isInLongJob := h.held > 0 && now.UnixMilli()-h.heldSince >= briefJob.Milliseconds()
	if h.busy && !isInLongJob {
		return "ACTIVE"
	}
	return "INACTIVE"
}

// applValue returns a field that describes the application, for displays of handles and connections.
func (cs *commands) applValue(c *conn, keyword string) []string {
	switch keyword {
	case "APPLTAG":
		return []string{c.applName()}
	case "APPLTYPE":
		return []string{"USER"}
	case "CONNAME":
		return []string{c.appl.Conn}
	case "PID":
		return number(c.appl.PID)
	case "TID":
		return number(0)
	case "URTYPE":
		return []string{"QMGR"}
	case "USERID":
		return []string{c.appl.UserID}
	case "QMURID":
		if len(c.unit.entries) > 0 {
			return []string{fmt.Sprintf("0.%d", c.id)}
		}
		return []string{"0.0"}
	}
	return nil
}

// displayQMStatus implements DISPLAY QMSTATUS.
func (cs *commands) displayQMStatus(now time.Time, cmd *mqsc.Command) mqsc.Result {
	r := newReport(cmd, "AMQ8705I")
	started := cs.catalog.cfg.StartTime.UnixMilli()
	r.status(object.ViewQMStatus, func(keyword string) []string {
		switch keyword {
		case "QMNAME":
			return []string{cs.catalog.name}
		case "STATUS":
			if cs.sessions.quiescing {
				return []string{"QUIESCING"}
			}
			return []string{"RUNNING"}
		case "CHINIT":
			return []string{"RUNNING"}
		case "CMDSERV":
			return []string{cs.commandServerStatus()}
		case "CONNS":
			return number(len(cs.sessions.conns))
		case "QMFSUSE", "DATFSUSE", "LOGFSUSE":
			if used := cs.queues.spaceUsed; used > 0 {
				return number(used)
			}
		case "DISKLOW":
			return []string{yesOrNo(cs.queues.spaceLow)}
		case "SYNCTIME":
			if syncTime := cs.catalog.cfg.SyncTime; syncTime != nil {
				return number(int(syncTime().Milliseconds()))
			}
		case "NPMUSE":
			return number(int(100 * cs.queues.memory / cs.catalog.limits.memory))
		case "NPMQ":
			return []string{cs.queues.largestInMemory()}
		case "LATEMSGS":
			return number(cs.queues.lateReplies)
		case "CHLTLS":
			return []string{cs.clusterCommands.channels.tlsSetting()}
		case "TLSERR":
			return []string{cs.clusterCommands.channels.refusals.current(now)}
		case "LSTREFUSED":
			if refused := cs.catalog.cfg.RefusedLogin; refused != nil {
				return []string{refused()}
			}
		case "INSTDESC":
			return []string{cs.catalog.cfg.Installation}
		case "HOSTNAME":
			return []string{cs.catalog.cfg.Host}
		case "STANDBY":
			return []string{"NOPERMIT"}
		case "STARTDA":
			return clock(now, started, dateLayout)
		case "STARTTI":
			return clock(now, started, timeLayout)
		}
		return nil
	})
	return r.result()
}

// commandServerStatus returns CMDSERV for DISPLAY QMSTATUS. The command server is an ordinary
// application, so it counts as running while its queue is open for input.
func (cs *commands) commandServerStatus() string {
	if q := cs.catalog.localQueue(adminCommandQueue); q != nil && q.inputs > 0 {
		return "RUNNING"
	}
	return "STOPPED"
}

// adminCommandQueue is the queue for PCF commands.
const adminCommandQueue = "SYSTEM.ADMIN.COMMAND.QUEUE"
