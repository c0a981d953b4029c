package situations

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// testCluster is the simulated cluster of one rule test.
type testCluster struct {
	test    *ruleTest
	rules   *RuleSet
	queues  []*testQueue
	daemons []*testDaemon
	now     time.Time
	column  int
}

// testQueue is one item of a test: its series, and the changes that actions have made.
type testQueue struct {
	*testItem
	item    Item
	cluster string
	current map[string]string // current values of the tracked attributes
	movedAt int64             // Row.Moved
}

// testDaemon is the daemon of one queue manager.
type testDaemon struct {
	qmgr      string
	evaluator *evaluator
	actor     Actor
	outcomes  []ActionOutcome // of this column
}

const attrUseQ = "CLWLUSEQ"

// trackedAttributes returns the attributes that actions can set and that later samples then show.
func (q *testQueue) trackedAttributes() []string {
	switch q.item.Group {
	case GroupChannel:
		return []string{AttrWeight, AttrRank, AttrPriority, AttrStatus}
	case GroupQMgr:
		return []string{AttrSuspend}
	case GroupQueue:
		return []string{AttrPut, AttrRank, AttrPriority, attrUseQ}
	default:
		return nil
	}
}

// initialValues returns the default values of the tracked attributes.
func initialValues(g Group) map[string]string {
	switch g {
	case GroupChannel:
		return map[string]string{AttrWeight: "50", AttrRank: "0", AttrPriority: "0", AttrStatus: "RUNNING"}
	case GroupQMgr:
		return map[string]string{AttrSuspend: No}
	case GroupQueue:
		return map[string]string{AttrPut: Enabled, AttrRank: "0", AttrPriority: "0", attrUseQ: "QMGR"}
	default:
		return map[string]string{}
	}
}

func runTest(l *testLoader, t *ruleTest) TestResult {
	res := TestResult{Name: t.name, Line: t.line, Failures: []TestFailure{}}
	var explained []*expectation // of the first failures
	playTest(l, t, func(w *testCluster) {
		for i := range t.expectations {
			x := &t.expectations[i]
			if x.time != w.now.Sub(t.start) {
				continue
			}
			res.Checked++
			for _, message := range w.checkExpectation(x) {
				f := TestFailure{File: l.Name, Line: x.position.Line, Column: x.position.Column, At: x.timeText, Item: x.item, Message: message}
				if len(explained) < maxExplainedFailures {
					f.Because, explained = testExplainer{w, x}.explain(), append(explained, x)
				}
				res.Failures = append(res.Failures, f)
			}
		}
	})
	addNearestMatches(l, t, explained, res.Failures)
	return res
}

// playTest runs a test from its start, and calls visit after each sample.
func playTest(l *testLoader, t *ruleTest, visit func(*testCluster)) {
	w := newTestCluster(l, t)
	for more := t.columns > 0; more; more = w.advanceClock() {
		if w.now.Sub(t.start)%t.columnInterval == 0 {
			w.applyManualChanges()
		}
		for _, d := range w.daemons {
			w.runDaemon(d)
		}
		visit(w)
	}
}

func newTestCluster(l *testLoader, t *ruleTest) *testCluster {
	w := &testCluster{test: t, rules: l.rules.withMinInterval(t.columnInterval, t.start), now: t.start}
	for i, s := range l.rules.Situations {
		if s.Version >= 2 {
			w.rules.Situations[i] = s // keeps its own interval
		}
	}
	for i := range t.items {
		it := &t.items[i]
		q := &testQueue{testItem: it, cluster: w.clusterOf(it)}
		q.item = ParseItem(it.queue)
		q.current = initialValues(q.item.Group)
		w.queues = append(w.queues, q)
		if n := len(w.daemons); n > 0 && w.daemons[n-1].qmgr == it.qmgr {
			continue
		}
		w.daemons = append(w.daemons, &testDaemon{
			qmgr: it.qmgr, evaluator: newEvaluator(it.qmgr, w.rules, t.start), actor: l.opts.Actor(it.qmgr, l.grace),
		})
	}
	return w
}

// withMinInterval returns a copy of the rules in which no interval, as of start, is shorter than minInterval.
// Tests and replays have only one sample in that time.
func (rs *RuleSet) withMinInterval(minInterval time.Duration, start time.Time) *RuleSet {
	out := &RuleSet{Files: rs.Files, Revision: rs.Revision, Probes: rs.Probes}
	for _, s := range rs.Situations {
		c := *s
		if s.Schedule.Interval(start) < minInterval {
			c.Schedule = Schedule{Every: minInterval}
		}
		out.Situations = append(out.Situations, &c)
	}
	return out
}

// clusterOf returns the cluster of a test item. The default is the cluster that the rules watch.
func (w *testCluster) clusterOf(it *testItem) string {
	if s := it.series["CLUSTER"]; len(s) > 0 {
		return s[0]
	}
	item := ParseItem(it.queue)
	for _, s := range w.rules.Situations {
		if s.Watch.group() == item.Group && s.Watch.names().Match(item.Name) && len(s.Watch.Cluster.exact) > 0 {
			return s.Watch.Cluster.exact[0]
		}
	}
	return ""
}

// applyManualChanges applies each change in the series of a tracked attribute, as if an operator
// had altered the queue.
func (w *testCluster) applyManualChanges() {
	for _, q := range w.queues {
		for _, name := range q.trackedAttributes() {
			s := q.series[name]
			if len(s) == 0 || s[w.column] == noAnswer || s[w.column] == noValue || s[w.column] == noQueue {
				continue
			}
			if w.column == 0 || s[w.column] != s[w.column-1] {
				q.current[name] = s[w.column]
			}
		}
	}
}

// runDaemon makes one daemon sample and act. Daemons run in the order of their names, and later
// ones see its changes.
func (w *testCluster) runDaemon(d *testDaemon) {
	obs := w.observe(d.qmgr)
	for _, s := range d.evaluator.live {
		s.due = w.now.Equal(w.test.start) || !s.nextDue.IsZero() && !s.nextDue.After(w.now)
		if s.due {
			s.nextDue = s.Schedule.Next(w.now, w.test.start)
		}
	}
	out := d.evaluator.tick(obs, w.now)
	intents := slices.Concat(d.evaluator.unstored.intents, out.intents)
	d.evaluator.apply(&out)
	d.outcomes = d.suppressedOutcomes()
	actorSample := w.withActorTime(obs)
	d.outcomes = append(d.outcomes, d.actor.Simulate(actorSample.At, actorSample, intents, tickItems{d.evaluator, w.now})...)
	for _, o := range d.outcomes {
		if q := w.findQueue(o.Key.QMgr, o.Key.Queue); q != nil && o.happened() {
			q.apply(&o, w.now)
		}
	}
}

// apply makes the following samples show the effect of an action.
func (q *testQueue) apply(o *ActionOutcome, now time.Time) {
	switch attr := o.Verb.Attr(); {
	case attr == AttrStatus && o.Value == Started:
		q.current[attr] = "RUNNING"
	case attr != "":
		q.current[attr] = o.Value
	case o.Moved > 0:
		q.movedAt = now.UnixMilli()
	}
	if o.UseQ != "" {
		q.current[attrUseQ] = o.UseQ
	}
}

// suppressedOutcomes returns the actions that maintenance windows currently suppress.
func (d *testDaemon) suppressedOutcomes() []ActionOutcome {
	var out []ActionOutcome
	for _, sl := range d.evaluator.slots {
		for _, it := range sl.items {
			if it == nil {
				continue
			}
			for i := range it.suppressedActions() {
				a := &it.suppressedActions()[i]
				out = append(out, ActionOutcome{
					Key: d.evaluator.key(it.situation, it.slot.queue), Edge: it.suppressedEdge(), Action: a.String(), Verb: a.Verb, Value: a.Value,
					Result: "blocked", Reason: "a maintenance window is open",
				})
			}
		}
	}
	return out
}

func (w *testCluster) findQueue(qmgr, queue string) *testQueue {
	for _, q := range w.queues {
		if q.qmgr == qmgr && q.queue == queue {
			return q
		}
	}
	return nil
}

// observe builds the sample that a queue manager would give now.
func (w *testCluster) observe(qmgr string) *Observation {
	obs := &Observation{QMgr: qmgr, QMID: qmgr, At: w.now, Started: w.test.start, Connected: w.test.start, Complete: true, Repository: true}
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
		case q.item.Group == GroupQueue:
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
func (w *testCluster) queueRow(q *testQueue) Row {
	a := Attributes{
		QUEUE: q.queue, QMGR: q.qmgr, CLUSTER: q.cluster, TYPE: "QLOCAL",
		MAXDEPTH: 5000, MAXMSGL: 4194304, QDEPTHHI: 80, QDEPTHLO: 20,
		PUT: q.current["PUT"], GET: "ENABLED", TRIGGER: "NO", SHARE: "YES", CLWLUSEQ: q.current[attrUseQ], DEFBIND: "NOTFIXED",
		DEFPSIST: "NO", USAGE: "NORMAL", DEFTYPE: "PREDEFINED", MONQ: "QMGR",
		CLWLRANK: intOrZero(q.current["CLWLRANK"]), CLWLPRTY: intOrZero(q.current["CLWLPRTY"]),
	}
	row := Row{Queue: q.queue, Base: q.queue, Type: "QLOCAL", InstancesKnown: true, Moved: q.movedAt}
	if q.cluster != "" {
		row.Clusters = []string{q.cluster}
	}
	w.fillRow(q, &row, reflect.ValueOf(&a).Elem())
	tag := ""
	if s := q.series[applTag]; len(s) > 0 {
		tag = s[w.column]
	}
	for range min(a.IPPROCS, 1000) {
		row.Readers = append(row.Readers, Reader{ApplTag: tag})
	}
	row.Env = a
	w.addInstances(q, &row)
	return row
}

// fillRow copies the values of the current column into the row. It skips attributes that are
// counted from other instances.
func (w *testCluster) fillRow(q *testQueue, row *Row, v reflect.Value) {
	table := tableOf(q.item.Group)
	for i := range table.list {
		attr := &table.list[i]
		s, given := q.series[attr.Name]
		switch {
		case !given && (attr.Monitoring || attr.Name == "LSTMSGAGE"):
			row.Missing = append(row.Missing, attr.Name)
		case !given || slices.Contains(q.trackedAttributes(), attr.Name) && s[w.column] != noValue || q.item.Group == GroupQueue && attr.Unit == "instances":
		case s[w.column] == noValue:
			row.Missing = append(row.Missing, attr.Name)
		case attr.Type == typeText:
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
func (w *testCluster) addInstances(q *testQueue, row *Row) {
	for _, other := range w.queues {
		if other.queue != q.queue || w.isAbsent(other) {
			continue
		}
		in := Instance{
			QMgr: other.qmgr, QMID: other.qmgr, Cluster: other.cluster, Local: other == q, DefBind: "NOTFIXED",
			Put: other.current["PUT"] == "ENABLED", ClwlRank: intOrZero(other.current["CLWLRANK"]), ClwlPrty: intOrZero(other.current["CLWLPRTY"]),
			Reachable: true, ReadersKnown: true,
		}
		if s := other.series["IPPROCS"]; len(s) > 0 {
			in.Readers, in.ReadersKnown = intOrZero(s[w.column]), s[w.column] != noAnswer && s[w.column] != noValue
		}
		if i := slices.IndexFunc(w.daemons, func(d *testDaemon) bool { return d.qmgr == other.qmgr }); other != q && in.ReadersKnown {
			in.Peer = PeerReport{ServiceReport: w.daemons[i].evaluator.service(other.queue), Known: true}
		}
		row.Instances = append(row.Instances, in)
	}
	ready, given := q.series["READY_ELSEWHERE"]
	if given {
		row.Instances = slices.DeleteFunc(row.Instances, func(i Instance) bool { return !i.Local })
		row.InstancesKnown = ready[w.column] != noValue
		for i := range intOrZero(ready[w.column]) {
			row.Instances = append(row.Instances, Instance{
				QMgr: fmt.Sprintf("OTHER%d", i+1), Put: true, Reachable: true, ClwlRank: 9, ClwlPrty: 9, ReadersKnown: true,
				Peer: PeerReport{ServiceReport: ServiceReport{Service: ServiceServed}, Known: true},
			})
		}
	}
	if readers, given := q.series["READERS_ELSEWHERE"]; given {
		for i := range row.Instances {
			row.Instances[i].Readers = 0
		}
		row.Instances = append(row.Instances, Instance{QMgr: "OTHER", Readers: intOrZero(readers[w.column]), ReadersKnown: readers[w.column] != noValue})
	}
}

// checkExpectation returns a message for each key of an expectation that is not met now.
func (w *testCluster) checkExpectation(x *expectation) []string {
	var out []string
	mismatch := func(key string, want, got []string) {
		out = append(out, fmt.Sprintf("%s: want [%s], got [%s]", key, strings.Join(want, ", "), strings.Join(got, ", ")))
	}
	if x.active != nil {
		if got := w.openSituations(x.item); !sameSet(*x.active, got) {
			mismatch("active", *x.active, got)
		}
	}
	if x.actions != nil {
		if got := w.actionOutcomes(x.item, (*ActionOutcome).happened); !slices.Equal(*x.actions, outcomeTexts(got)) {
			mismatch("actions", *x.actions, outcomeTexts(got))
		}
	}
	if x.would != nil {
		if got := w.actionOutcomes(x.item, (*ActionOutcome).simulated); !slices.Equal(*x.would, outcomeTexts(got)) {
			mismatch("would", *x.would, outcomeTexts(got))
		}
	}
	if x.skipped != nil {
		got := w.actionOutcomes(x.item, (*ActionOutcome).skipped)
		if !skippedMatch(*x.skipped, got) {
			mismatch("skipped", *x.skipped, withReasons(got))
		}
	}
	if x.alerts != nil {
		if got := w.alerts(x.item); !alertsMatch(*x.alerts, got, x.item != "") {
			mismatch("alerts", labelTexts(*x.alerts), labelTexts(got))
		}
	}
	if x.stale != nil {
		if got := w.isStale(x.item); got != *x.stale {
			mismatch("stale", []string{strconv.FormatBool(*x.stale)}, []string{strconv.FormatBool(got)})
		}
	}
	return append(out, w.checkService(x)...)
}

func (w *testCluster) forEachItem(item string, fn func(d *testDaemon, it *item)) {
	for _, d := range w.daemons {
		for _, sl := range d.evaluator.slots {
			if item != "" && item != d.qmgr+"/"+sl.queue {
				continue
			}
			for _, it := range sl.items {
				if it != nil {
					fn(d, it)
				}
			}
		}
	}
}

func (w *testCluster) openSituations(name string) []string {
	out := []string{}
	w.forEachItem(name, func(_ *testDaemon, it *item) {
		if it.state != nil && it.state.isOpen() {
			out = append(out, it.situation.Name)
		}
	})
	return out
}

func (w *testCluster) isStale(name string) bool {
	known, hasItem := false, false
	w.forEachItem(name, func(_ *testDaemon, it *item) {
		hasItem = true
		known = known || it.verdict != Unknown
	})
	return hasItem && !known
}

func (w *testCluster) actionOutcomes(name string, keep func(*ActionOutcome) bool) []ActionOutcome {
	var out []ActionOutcome
	for _, d := range w.daemons {
		for i := range d.outcomes {
			if o := &d.outcomes[i]; keep(o) && (name == "" || name == o.Key.QMgr+"/"+o.Key.Queue) {
				out = append(out, *o)
			}
		}
	}
	return out
}

func outcomeTexts(list []ActionOutcome) []string {
	out := make([]string, len(list))
	for i := range list {
		out[i] = list[i].String()
	}
	return out
}

func withReasons(list []ActionOutcome) []string {
	out := outcomeTexts(list)
	for i := range list {
		if list[i].Reason != "" {
			out[i] += " (" + list[i].Reason + ")"
		}
	}
	return out
}

func sameSet(want, got []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got)))
}

// singular updates a reason that a test file has copied from an earlier release.
var singular = strings.NewReplacer("(1 other instances ", "(1 other instance ")

// skippedMatch reports whether the skipped actions match the expected ones. The reason in parentheses is
// optional.
func skippedMatch(want []string, got []ActionOutcome) bool {
	if len(want) != len(got) {
		return false
	}
	plain, full := outcomeTexts(got), withReasons(got)
	for i := range want {
		if want[i] != plain[i] && singular.Replace(want[i]) != full[i] {
			return false
		}
	}
	return true
}

func (w *testCluster) alerts(name string) []map[string]string {
	out := []map[string]string{}
	for _, d := range w.daemons {
		for _, a := range d.evaluator.alerts() {
			if name == "" || name == a.Key.QMgr+"/"+a.Key.Queue {
				out = append(out, a.Labels)
			}
		}
	}
	return out
}

// alertsMatch reports whether every expected alert is open. Further alerts are a mismatch if none is
// expected, or if the expectation names an item.
func alertsMatch(want, got []map[string]string, exact bool) bool {
	if (len(want) == 0 || exact) && len(got) != len(want) {
		return false
	}
	used := make([]bool, len(got))
	for _, labels := range want {
		i := slices.IndexFunc(got, func(g map[string]string) bool {
			for k, v := range labels {
				if g[k] != v {
					return false
				}
			}
			return true
		})
		if i < 0 || used[i] && exact {
			return false
		}
		used[i] = true
	}
	return true
}

func labelTexts(list []map[string]string) []string {
	out := make([]string, len(list))
	for i, labels := range list {
		parts := make([]string, 0, len(labels))
		for _, k := range slices.Sorted(maps.Keys(labels)) {
			parts = append(parts, k+": "+labels[k])
		}
		out[i] = "{" + strings.Join(parts, ", ") + "}"
	}
	return out
}
