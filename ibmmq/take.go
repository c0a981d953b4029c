package ibmmq

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// optionalAttributes of a queue definition are requested only if a rule uses them. They have the
// same names in formulas.
var optionalAttributes = []string{
	"DESCR", "GET", "DEFBIND", "DEFPRTY", "DEFPSIST", "MAXDEPTH", "MAXMSGL", "BOTHRESH", "QDEPTHHI", "QDEPTHLO", "SHARE", "MONQ",
}

// readDefinitions reads the queue definitions in an answer, and marks each requested attribute that is absent as
// missing.
func (sb *sampleBuilder) readDefinitions(result mqsc.Result, requested []string, into map[string]*queueRecord) {
	var previous []mqsc.Field
	var lacking []string // attributes that the previous record lacked
	for i := range result.Responses {
		fields := result.Responses[i].Fields
		if len(fields) == 0 {
			continue
		}
		r := readQueue(fields)
		if !slices.EqualFunc(fields, previous, func(a, b mqsc.Field) bool { return a.Key == b.Key && a.Bare == b.Bare }) {
			previous, lacking = fields, missingAttributes(fields, requested)
		}
		r.Missing = append(r.Missing, lacking...)
		if r.Name == "" {
			sb.markIncomplete("an answer about queues has a record without a name")
			continue
		}
		into[r.Name] = r
		if sb.damagedRecord == "" && slices.ContainsFunc(r.Missing, isEssential) {
			sb.damagedRecord = fmt.Sprintf("queue %s: the answer has no readable value of %s", r.Name, strings.Join(r.Missing, ", "))
		}
	}
}

// isEssential reports whether every queue manager returns an attribute, so that a record
// without it is damaged.
func isEssential(attribute string) bool {
	return attribute == "CURDEPTH" || attribute == "IPPROCS" || attribute == "PUT"
}

// missingAttributes returns the requested attributes that the answer lacks. Their zero values would be
// mistaken for "no reader" or "disabled".
func missingAttributes(fields []mqsc.Field, requested []string) (absent []string) {
next:
	for _, attribute := range requested {
		for i := range fields {
			if f := &fields[i]; f.Key == attribute || (f.Bare && strings.TrimPrefix(f.Key, "NO") == attribute) {
				continue next
			}
		}
		absent = append(absent, attribute)
	}
	return absent
}

func readQueue(fields []mqsc.Field) *queueRecord {
	r := &queueRecord{}
	a := &r.attributes
	var date, clock string
	for i := range fields {
		key, value := keyAndValue(fields[i])
		switch key {
		case "CRDATE":
			date = value
		case "CRTIME":
			clock = value
		case "TRIGDPTH":
			a.TrigDepth = r.parseNumber(key, value)
		case "QUEUE":
			r.Name = value
		case "TYPE":
			r.Type = value
		case "TARGET", "TARGQ":
			r.Base = value
		case "CURDEPTH":
			r.CurDepth = r.parseNumber(key, value)
		case "IPPROCS":
			r.ipprocs = r.parseNumber(key, value)
		case "OPPROCS":
			r.OpProcs = r.parseNumber(key, value)
		case "CLWLRANK":
			a.ClwlRank = r.parseNumber(key, value)
		case "CLWLPRTY":
			a.ClwlPrty = r.parseNumber(key, value)
		case "DEFPRTY":
			a.DefPrty = r.parseNumber(key, value)
		case "MAXDEPTH":
			a.MaxDepth = r.parseNumber(key, value)
		case "MAXMSGL":
			a.MaxMsgL = r.parseNumber(key, value)
		case "BOTHRESH":
			a.BoThresh = r.parseNumber(key, value)
		case "QDEPTHHI":
			a.QDepthHi = r.parseNumber(key, value)
		case "QDEPTHLO":
			a.QDepthLo = r.parseNumber(key, value)
		case "PUT":
			a.Put = r.parseEnabled(key, value)
		case "GET":
			a.Get = r.parseEnabled(key, value)
		default:
			readTextAttribute(a, key, value)
		}
	}
	a.DepthTrigger = a.TrigType == "DEPTH" && a.InitQ != ""
	a.Created = strings.TrimSpace(date + " " + clock)
	return r
}

func readTextAttribute(a *api.QueueAttributes, key, value string) {
	switch key {
	case "TRIGGER":
		a.Trigger = value == "YES"
	case "TRIGTYPE":
		a.TrigType = value
	case "INITQ":
		a.InitQ = strings.TrimSpace(value)
	case "BOQNAME":
		a.BoQName = strings.TrimSpace(value)
	case "PROCESS":
		a.Process = strings.TrimSpace(value)
	case "SHARE":
		a.Share = value == "YES"
	case "CLUSTER":
		a.Cluster = value
	case "CLUSNL":
		a.ClusNL = value
	case "CLWLUSEQ":
		a.ClwlUseQ = value
	case "DEFBIND":
		a.DefBind = value
	case "DEFPSIST":
		a.DefPsist = value
	case "DEFTYPE":
		a.DefType = value
	case "USAGE":
		a.Usage = value
	case "MONQ":
		a.MonQ = value
	case "DESCR":
		a.Descr = value
	}
}

// parseNumber parses a number. It marks the attribute as missing if the value is not a number, or is
// negative, which means "not available".
func (r *queueRecord) parseNumber(key, value string) int {
	n, err := strconv.Atoi(strings.TrimSpace(value))
	if err != nil || n < 0 {
		r.Missing = append(r.Missing, key)
		return 0
	}
	return n
}

// parseEnabled parses ENABLED or DISABLED. For any other value it marks the attribute as missing.
func (r *queueRecord) parseEnabled(key, value string) bool {
	if !isEnabledOrDisabled(value) {
		r.Missing = append(r.Missing, key)
	}
	return value == "ENABLED"
}

func isEnabledOrDisabled(value string) bool { return value == "ENABLED" || value == "DISABLED" }

// readStatus reads the monitoring data of local queues.
func (sb *sampleBuilder) readStatus(result mqsc.Result, refusal *Refusal) {
	sb.refusedStatus.add(refusal)
	for row := range eachRow(result) {
		q := sb.locals[row["QUEUE"]]
		if q == nil {
			continue
		}
		q.hasStatus = true
		// Use the depth and readers from the same answer as UNCOM. The definition was read a moment earlier, and with
		// its values a message that a reader has got since then would look like an uncommitted put.
		replaceCount(&q.CurDepth, row["CURDEPTH"])
		replaceCount(&q.ipprocs, row["IPPROCS"])
		switch uncommitted := strings.TrimSpace(row["UNCOM"]); uncommitted {
		case "NO":
		case "YES": // many releases show no number; there is at least one
			q.Uncom = 1
		default:
			q.Uncom = q.parseNumber("UNCOM", uncommitted)
		}
		if sb.need.Measures {
			q.Measures = parseMeasures(row)
		}
		age, err := strconv.Atoi(strings.TrimSpace(row["MSGAGE"]))
		q.MonQ = err == nil && age >= 0
		if !q.MonQ {
			continue // blank: monitoring is off for this queue
		}
		sb.readTimes(q, row, time.Duration(age)*time.Second)
	}
}

// replaceCount overwrites a count if the text is one.
func replaceCount(count *int, text string) {
	if n, err := strconv.Atoi(strings.TrimSpace(text)); err == nil && n >= 0 {
		*count = n
	}
}

// parseMeasures returns the values for Queue.Measures from a row, omitting unknown values.
func parseMeasures(row map[string]string) map[string]int64 {
	short, long, _ := strings.Cut(row["QTIME"], ",")
	numbers := map[string]int64{}
	for name, text := range map[string]string{"QTIME_SHORT": short, "QTIME_LONG": long, "CURFSIZE": row["CURFSIZE"], "CURMAXFS": row["CURMAXFS"]} {
		if n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64); err == nil && n >= 0 {
			numbers[name] = n
		}
	}
	return numbers
}

// readHandles reads the programs that have queues open.
func (sb *sampleBuilder) readHandles(result mqsc.Result, refusal *Refusal) {
	sb.refusedHandles.add(refusal)
	for row := range eachRow(result) {
		q := sb.locals[row["QUEUE"]]
		if q == nil {
			continue
		}
		q.hasHandles = true
		program := api.Reader{Tag: row["APPLTAG"], User: strings.TrimSpace(row["USERID"]), Host: strings.TrimSpace(row["CONNAME"])}
		if sb.conn.IsDaemon(program.Tag) || sb.conn.startedByDaemon(row["PID"]) {
			program.Owner = sb.conn.opt.Owner
		}
		if input := row["INPUT"]; input != "" && input != "NO" {
			q.inputHandles = append(q.inputHandles, program)
		}
		if row["OUTPUT"] == "YES" {
			q.outputHandles = append(q.outputHandles, program)
		}
	}
}

// canCheckProcessIDs reports whether the process ids of handles belong to this host and can be checked.
// A client connection shows the process of its channel, which the daemon did not start.
func (c *Conn) canCheckProcessIDs() bool { return c.opt.Here && c.opt.Ours != nil }

// startedByDaemon reports whether the daemon started the process of a handle. The application name is not
// enough: it cannot be set before MQ 9.1.2, and some programs choose their own.
func (c *Conn) startedByDaemon(pid string) bool {
	n, err := strconv.Atoi(strings.TrimSpace(pid))
	return err == nil && n > 0 && c.canCheckProcessIDs() && c.opt.Ours(n)
}

// readNamelists reads the namelists that list the clusters of queues (CLUSNL).
func (sb *sampleBuilder) readNamelists(result mqsc.Result, refusal *Refusal) {
	sb.refusedNamelists.add(refusal)
	for i := range result.Responses {
		name := ""
		var names []string
		for _, f := range result.Responses[i].Fields {
			switch f.Key {
			case "NAMELIST":
				_, name = keyAndValue(f)
			case "NAMES":
				names = f.Values
			}
		}
		if names == nil {
			continue
		}
		sb.namelists[name] = []string{}
		for _, n := range names {
			n = strings.TrimSpace(n)
			if n != "" {
				sb.namelists[name] = append(sb.namelists[name], n)
			}
		}
	}
}

// IsDaemon reports whether an application name belongs to this or another daemon. The names of daemons differ
// only in the last eight hex digits. A daemon that moves messages must not count as a reader.
func (c *Conn) IsDaemon(tag string) bool {
	const tokenLength = 8
	ownTag := c.opt.Tag
	prefixLength := len(ownTag) - tokenLength
	if prefixLength < 1 || ownTag[prefixLength-1] != '-' || len(tag) != len(ownTag) {
		return ownTag != "" && tag == ownTag
	}
	return tag == ownTag || (tag[:prefixLength] == ownTag[:prefixLength] && strings.Trim(tag[prefixLength:], "0123456789abcdef") == "")
}
