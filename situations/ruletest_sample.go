package situations

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// observe builds the sample that a queue manager would give now.
func (w *testCluster) observe(qmgr string) *sample.Observation {
	obs := &sample.Observation{QMgr: qmgr, QMID: qmgr, At: w.now, Started: w.test.start, Connected: w.test.start, Complete: true, Repository: true}
	for _, q := range w.queues {
		if q.qmgr != qmgr {
			continue
		}
		for _, s := range q.series {
			if s[w.column] == noAnswer {
				obs.Err, obs.Rows = errors.New("the queue manager did not answer"), nil
				return obs
			}
		}
		switch {
		case w.isAbsent(q):
		case q.item.Group == sample.GroupQueue:
			obs.Rows = append(obs.Rows, w.queueRow(q))
		default:
			obs.Others = append(obs.Others, w.nonQueueRow(q))
		}
	}
	w.addDefaultObjects(obs, qmgr)
	obs.Around = w.surroundings(qmgr)
	return obs
}

// isAbsent reports whether the queue is absent in this column.
func (w *testCluster) isAbsent(q *testQueue) bool {
	for _, s := range q.series {
		if s[w.column] == noQueue {
			return true
		}
	}
	return false
}

// queueRow returns the row of a queue. Attributes that the test does not set have MQ's defaults.
func (w *testCluster) queueRow(q *testQueue) sample.Row {
	a := sample.Attributes{
		QUEUE: q.queue, QMGR: q.qmgr, CLUSTER: q.cluster, TYPE: "QLOCAL",
		MAXDEPTH: 5000, MAXMSGL: 4194304, QDEPTHHI: 80, QDEPTHLO: 20,
		PUT: q.current["PUT"], GET: "ENABLED", TRIGGER: "NO", SHARE: "YES", CLWLUSEQ: q.current[attrUseQ], DEFBIND: "NOTFIXED",
		DEFPSIST: "NO", USAGE: "NORMAL", DEFTYPE: "PREDEFINED", MONQ: "QMGR",
		CLWLRANK: intOrZero(q.current["CLWLRANK"]), CLWLPRTY: intOrZero(q.current["CLWLPRTY"]),
	}
	row := sample.Row{Queue: q.queue, Base: q.queue, Type: "QLOCAL", InstancesKnown: true, Moved: q.movedAt}
	if q.cluster != "" {
		row.Clusters = []string{q.cluster}
	}
	w.fillRow(q, &row, reflect.ValueOf(&a).Elem())
	tag := ""
	if s := q.series[applTag]; len(s) > 0 {
		tag = s[w.column]
	}
	for range min(a.IPPROCS, 1000) {
		row.Readers = append(row.Readers, sample.Reader{ApplTag: tag})
	}
	row.Env = a
	w.addReaderFacts(q, &row)
	w.addInstances(q, &row)
	if slices.ContainsFunc(w.rules.Situations, isCustomRule) { // availability rules treat each queue of a test as local
		setQueueType(&row, &a)
	}
	return row
}

func isCustomRule(s *rule.Situation) bool { return !s.IsAvailability() }

// setQueueType makes the row that of an alias, a remote queue or a transmission queue, according to TYPE and USAGE.
func setQueueType(row *sample.Row, a *sample.Attributes) {
	row.Type = a.TYPE
	row.Transmission = a.TYPE == "QLOCAL" && a.USAGE == "XMITQ"
	row.Indirect = a.TYPE == "QREMOTE" || (a.TYPE == "QALIAS" && len(row.Clusters) == 0)
	if row.Indirect {
		row.IndirectClusters, row.Clusters = row.Clusters, nil
		row.Instances, row.InstancesKnown = nil, false
	}
	if a.TYPE == "QREMOTE" {
		row.Missing = append(row.Missing, sample.QueueTable.NamesOutside(sample.RemoteAttrs)...)
	}
}

// fillRow copies the values of the current column into the row. It skips attributes that are
// counted from other instances.
func (w *testCluster) fillRow(q *testQueue, row *sample.Row, v reflect.Value) {
	table := sample.TableOf(q.item.Group)
	for i := range table.List {
		attr := &table.List[i]
		s, given := q.series[attr.Name]
		isTracked := given && slices.Contains(q.trackedAttributes(), attr.Name) && s[w.column] != noValue
		countsInstances := q.item.Group == sample.GroupQueue && attr.Unit == "instances"
		switch {
		case !given && (attr.Monitoring || attr.Name == "LSTMSGAGE"):
			row.Missing = append(row.Missing, attr.Name)
		case !given || isTracked || countsInstances:
		case s[w.column] == noValue:
			row.Missing = append(row.Missing, attr.Name)
		case attr.Type == sample.TypeText:
			v.FieldByName(attr.Name).SetString(s[w.column])
		default:
			v.FieldByName(attr.Name).SetInt(int64(intOrZero(s[w.column])))
		}
	}
}

// intOrZero parses a number that was validated when the test was loaded.
func intOrZero(s string) int {
	n, err := strconv.Atoi(s)
	if err != nil {
		return 0
	}
	return n
}

// addInstances fills in the row's instances: the test's queues of the same name, and extra ones for
// counts that the test sets directly.
func (w *testCluster) addInstances(q *testQueue, row *sample.Row) {
	for _, other := range w.queues {
		if other.queue != q.queue || w.isAbsent(other) {
			continue
		}
		in := sample.Instance{
			QMgr: other.qmgr, QMID: other.qmgr, Cluster: other.cluster, Local: other == q, DefBind: "NOTFIXED",
			Put: other.current["PUT"] == "ENABLED", ClwlRank: intOrZero(other.current["CLWLRANK"]), ClwlPrty: intOrZero(other.current["CLWLPRTY"]),
			Reachable: true, ReadersKnown: true,
		}
		if s := other.series["DEFBIND"]; len(s) > 0 && s[w.column] != noAnswer && s[w.column] != noValue {
			in.DefBind = s[w.column]
		}
		if s := other.series["IPPROCS"]; len(s) > 0 {
			in.Readers, in.ReadersKnown = intOrZero(s[w.column]), s[w.column] != noAnswer && s[w.column] != noValue
		}
		if i := slices.IndexFunc(w.daemons, func(d *testDaemon) bool { return d.qmgr == other.qmgr }); other != q && in.ReadersKnown {
			in.Peer = sample.PeerReport{ServiceReport: w.daemons[i].evaluator.service(other.queue), Known: true}
			in.Peer.CurDepth = w.reportedDepth(other)
		}
		row.Instances = append(row.Instances, in)
	}
	ready, given := q.series["READY_ELSEWHERE"]
	if given {
		row.Instances = slices.DeleteFunc(row.Instances, func(i sample.Instance) bool { return !i.Local })
		row.InstancesKnown = ready[w.column] != noValue
		for i := range intOrZero(ready[w.column]) {
			row.Instances = append(row.Instances, sample.Instance{
				QMgr: fmt.Sprintf("OTHER%d", i+1), Put: true, Reachable: true, ClwlRank: 9, ClwlPrty: 9, ReadersKnown: true,
				Peer: sample.PeerReport{ServiceReport: sample.ServiceReport{Service: sample.ServiceServed}, Known: true},
			})
		}
	}
	if readers, given := q.series["READERS_ELSEWHERE"]; given {
		for i := range row.Instances {
			row.Instances[i].Readers = 0
		}
		row.Instances = append(row.Instances, sample.Instance{QMgr: "OTHER", Readers: intOrZero(readers[w.column]), ReadersKnown: readers[w.column] != noValue})
	}
}

var (
	defaultTestQueue  = sample.Item{Group: sample.GroupQueue, Name: "SYSTEM.DEFAULT.LOCAL.QUEUE"}
	defaultTestSender = sample.Item{Group: sample.GroupChannel, Name: "SYSTEM.DEF.SENDER"}
)

// addDefaultObjects adds the default queue and channel that every queue manager has. A sample without any
// queue or channel would count as unknown.
func (w *testCluster) addDefaultObjects(obs *sample.Observation, qmgr string) {
	if len(obs.Rows) == 0 {
		obs.Rows = append(obs.Rows, sample.Row{Queue: defaultTestQueue.Name, Type: "QLOCAL", System: true, Env: sample.Attributes{QMGR: qmgr}})
	}
	slices.SortFunc(obs.Others, func(a, b sample.Row) int { return sample.CompareItems(a.Item(), b.Item()) })
	if i, found := slices.BinarySearchFunc(obs.Others, defaultTestSender, func(r sample.Row, item sample.Item) int { return sample.CompareItems(r.Item(), item) }); !found {
		row := sample.Row{Queue: defaultTestSender.String(), Type: "SDR", System: true, Env: sample.ChannelAttributes{QMGR: qmgr, STATUS: "INACTIVE"}}
		obs.Others = slices.Insert(obs.Others, i, row)
	}
}

// nonQueueRow returns the row of an item that is not a queue. Attributes that the test does not set
// have MQ's defaults.
func (w *testCluster) nonQueueRow(q *testQueue) sample.Row {
	if q.item.Other() != "" {
		return w.nonMQRow(q)
	}
	row := sample.Row{Queue: q.queue}
	if q.cluster != "" {
		row.Clusters = []string{q.cluster}
	}
	if q.item.Group == sample.GroupChannel {
		a := w.channelDefaults(q)
		row.Type = a.CHLTYPE
		w.fillRow(q, &row, reflect.ValueOf(&a).Elem())
		a.STATUS = q.current[sample.AttrStatus]
		a.CLWLWGHT = intOrZero(q.current[sample.AttrWeight])
		a.CLWLRANK = intOrZero(q.current[sample.AttrRank])
		a.CLWLPRTY = intOrZero(q.current[sample.AttrPriority])
		row.Type, row.Env = a.CHLTYPE, a
		for _, attr := range sample.ChannelTable.Select(sample.LackedByChannelType[a.CHLTYPE]) {
			if q.series["CHLTYPE"] != nil && q.series[attr.Name] == nil {
				row.Missing = append(row.Missing, attr.Name)
			}
		}
		return row
	}
	a := sample.QMgrAttributes{
		QMGR: q.qmgr, QMID: q.qmgr, CLUSTER: q.cluster, STATUS: "RUNNING", CHINIT: "RUNNING", CMDSERV: "RUNNING", CONNS: 1,
		QMTYPE: "NORMAL", REPOSITORY: "REACHABLE", CLWLUSEQ: "LOCAL", CLWLMRUC: 999999999, MAXMSGL: 4194304,
		MONQ: "OFF", MONCHL: "OFF", PERFMEV: "DISABLED",
	}
	w.fillRow(q, &row, reflect.ValueOf(&a).Elem())
	a.SUSPEND = q.current[sample.AttrSuspend]
	if a.SUSPEND == sample.Yes {
		row.Suspended = row.Clusters
	}
	row.Env = a
	return row
}

// channelDefaults returns the default attributes of a channel: an automatically defined cluster
// sender in a cluster, else a plain sender.
func (w *testCluster) channelDefaults(q *testQueue) sample.ChannelAttributes {
	a := sample.ChannelAttributes{
		CHANNEL: q.item.Name, QMGR: q.qmgr, CLUSTER: q.cluster, CHLTYPE: "SDR", INDOUBT: sample.No, INSTANCES: 1,
		BATCHSZ: 50, SHORTRTY: 10, LONGRTY: 999999999, DISCINT: 6000, SHORTRTS: 10, LONGRTS: 999999999, MONCHL: "QMGR", MAXINST: 999999999,
	}
	if q.cluster == "" {
		return a
	}
	a.CHLTYPE = "CLUSSDR"
	a.DEFTYPE = "CLUSSDRA"
	a.QMTYPE = "NORMAL"
	a.SUSPEND = sample.No
	a.XMITQ = "SYSTEM.CLUSTER.TRANSMIT.QUEUE"
	return a
}

// nonMQRow builds the row of a listener, process, probe or host from the test's current column.
func (w *testCluster) nonMQRow(q *testQueue) sample.Row {
	table := (&testLoader{rules: w.rules}).tableOf(q.item)
	name, part := sample.SplitProbeItem(q.item)
	values := map[string]any{table.List[0].Name: name, "QMGR": q.qmgr}
	if q.item.Group == sample.GroupProbe {
		values["ITEM"], values["RESULT"] = part, "OK"
	}
	for i := range table.List {
		a := &table.List[i]
		s, given := q.series[a.Name]
		switch {
		case !given:
		case s[w.column] == noValue:
			delete(values, a.Name)
		case a.Type == sample.TypeText:
			values[a.Name] = s[w.column]
		default:
			values[a.Name] = intOrZero(s[w.column])
		}
	}
	return table.NewRow(q.item, values)
}

var hostRefPattern = regexp.MustCompile(`^(?:HOST\.(CPU|MEMORY|DISK)|(PROCESSES|PROBE)\(([^()"]+)\))$`)

// parseHostRef parses the name of a series for the host or a probe: HOST.CPU, PROCESSES(orders*) or
// PROBE(health). Such a series may appear under any item of the queue manager. It returns nil for
// other names.
func parseHostRef(name string) *formula.HostRef {
	m := hostRefPattern.FindStringSubmatch(name)
	switch {
	case m == nil:
		return nil
	case m[1] != "":
		return &formula.HostRef{Kind: "HOST", Arg: m[1]}
	}
	return &formula.HostRef{Kind: m[2], Arg: m[3]}
}

// surroundings builds the host and probe values of a queue manager from the series of its items.
func (w *testCluster) surroundings(qmgr string) *sample.Surroundings {
	out := &sample.Surroundings{}
	for _, q := range w.queues {
		if q.qmgr != qmgr {
			continue
		}
		for name, s := range q.series {
			m := parseHostRef(name)
			value, err := strconv.ParseFloat(s[w.column], 64)
			if m == nil || err != nil {
				continue // an attribute, or no value
			}
			switch m.Kind {
			case "HOST":
				if out.Host == nil {
					out.Host = &sample.Host{}
				}
				*map[string]*float64{"CPU": &out.Host.CPU, "MEMORY": &out.Host.Memory, "DISK": &out.Host.Disk}[m.Arg] = value
			case "PROCESSES":
				if out.Processes == nil {
					out.Processes = []sample.Process{}
				}
				for range int(min(value, 1000)) { // name the processes like the pattern, so that the rule matches them
					out.Processes = append(out.Processes, sample.Process{Name: m.Arg})
				}
			case "PROBE":
				if out.Probes == nil {
					out.Probes = map[string]sample.ProbeResult{}
				}
				out.Probes[m.Arg] = sample.ProbeResult{OK: value != 0}
			}
		}
	}
	return out
}
