package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
)

// Report has a row with advice for each queue.
type Report struct {
	Period
	// Asked and Answered count queue managers. Silent lists those with a daemon that did not answer.
	Asked    int      `json:"queue_managers"`
	Answered int      `json:"answered"`
	Silent   []Silent `json:"silent"`
	// Sampled is the share of the time, in percent, for which the queue managers that answered have samples.
	Sampled float64 `json:"sampled_percent"`
	// Queues are sorted by advice, then by stranded messages, and then by the time with late messages.
	Queues []Queue `json:"queues"`
	// Notes describe the missing data, each with its remedy.
	Notes []string `json:"notes"`
}

// Silent is a queue manager whose part is missing or incomplete.
type Silent struct {
	QMgr   string `json:"qmgr"`
	Reason string `json:"reason"`
}

// Queue is one row of a report.
type Queue struct {
	Name     string   `json:"queue"`
	Clusters []string `json:"clusters"`
	// Instances is null if the cluster may have instances that no sample shows.
	Instances *int   `json:"instances"`
	Rule      string `json:"rule"`
	// Gaps, Longest and Stranded are null if no two instances were ever known at the same time.
	Gaps     *int     `json:"gaps"`
	Longest  *float64 `json:"longest_seconds"`
	Stranded *int     `json:"stranded"`
	// LongestWait is the greatest age of a message that waited for a reader, and Late the time in which a message had waited
	// longer than max_wait. Both are null if an instance whose waits are unknown may have had a longer one.
	LongestWait *float64 `json:"longest_wait_seconds"`
	Late        *float64 `json:"late_seconds"`
	// Outages counts the times in which no instance was served, and OutageTime adds them up. Both are null if the states of all
	// instances were never known at the same time.
	Outages    *int     `json:"outages"`
	OutageTime *float64 `json:"outage_seconds"`
	// Lowered counts real lowerings, and Would those of observing rules.
	Lowered int `json:"lowered"`
	Would   int `json:"would"`
	// Short counts the lowerings whose reader was back within a minute. For a queue that is only
	// observed, it refers to Would.
	Short int `json:"short"`
	// Moved is null for a queue that is only observed.
	Moved *int `json:"moved"`
	// InDoubt counts the messages whose move has no recorded outcome. Moved does not include them.
	InDoubt int    `json:"in_doubt"`
	Advice  Advice `json:"advice"`
	Reason  string `json:"reason"`
	// Details describe the instances that exist at the end of the period.
	Details []Instance `json:"details"`

	protection    string // see AddProtection
	acts          bool   // an instance has an acting rule
	complete      bool   // Details has all instances
	confirmed     bool   // a repository, not just the members file, confirms that Details is complete
	loweredBefore bool   // an instance was lowered when the period began
}

// Instance describes one instance of a queue.
type Instance struct {
	QMgr string `json:"qmgr"`
	// Type is blank, and FirstHand is not set, if the instance is known only from other queue managers.
	Type      string `json:"type"`
	FirstHand bool   `json:"first_hand"`
	Acts      bool   `json:"acts"`
	Definition
	// Sampled is the share of the period in which the state is known, and Read the share of that time in
	// which the instance was served. Both are in percent.
	Sampled float64  `json:"sampled_percent"`
	Read    *float64 `json:"read_percent"`

	pattern
	isNew bool // the daemon's samples lack it at first, and show it from then on
}

// Scope describes the members that were asked for parts.
type Scope struct {
	Asked  int
	Silent []Silent
	// Whole is set if they are all members of the site, so that no other queue manager has an instance.
	Whole bool
}

// Report evaluates the parts.
func (m *Merger) Report(scope Scope) *Report {
	period := m.period.span()
	r := &Report{Period: m.period, Asked: scope.Asked, Answered: len(m.sampled), Silent: append([]Silent{}, scope.Silent...), Queues: []Queue{}}
	var sampled int64
	var sparse []string
	for _, qmgr := range slices.Sorted(maps.Keys(m.sampled)) {
		length := m.sampled[qmgr].length()
		sampled += length
		if percent(length, period.length()) < enoughPercent {
			sparse = append(sparse, qmgr)
		}
		scope.Whole = scope.Whole && length > 0
	}
	r.Sampled = percent(sampled/int64(max(r.Answered, 1)), period.length())
	for _, name := range slices.Sorted(maps.Keys(m.queues)) {
		for _, group := range groupByCluster(m.queues[name]) {
			if slices.ContainsFunc(group, func(in *instance) bool { return in.own && !in.Deleted }) {
				r.Queues = append(r.Queues, evaluate(name, group, period, scope.Whole && len(scope.Silent) == 0))
			}
		}
	}
	slices.SortStableFunc(r.Queues, func(a, b Queue) int {
		return cmp.Or(cmp.Compare(a.Advice.order(), b.Advice.order()), cmp.Compare(valueOf(b.Stranded), valueOf(a.Stranded)),
			cmp.Compare(valueOf(b.Late), valueOf(a.Late)))
	})
	explained := slices.Clone(sparse)
	for _, n := range m.notes {
		explained = append(explained, n.qmgr)
	}
	r.Notes = slices.Concat([]string{}, m.hostNotes(sparse), r.unknownInstances(m.sampled), r.queueNotes(explained))
	return r
}

func valueOf[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}

// maxNamed limits the names in one note.
const maxNamed = 5

// hostNotes merges equal notes of several queue managers. sparse lists the queue managers with too few
// samples.
func (m *Merger) hostNotes(sparse []string) (out []string) {
	notes, shortages := map[string][]string{}, map[string][]string{}
	for _, n := range m.notes {
		notes[n.text] = append(notes[n.text], n.qmgr)
	}
	for _, qmgr := range sparse {
		text := m.shortages[qmgr]
		if text == "" && slices.ContainsFunc(m.notes, func(n hostNote) bool { return n.qmgr == qmgr }) {
			continue // that note has the cause
		}
		text = cmp.Or(text, "the daemon was down or on standby for too long; ask both hosts of a highly available queue manager with --members")
		shortages[text] = append(shortages[text], qmgr)
	}
	for text, qmgrs := range shortages {
		notes[text+m.shorterPeriod(qmgrs)] = qmgrs
	}
	for text, qmgrs := range notes {
		out = append(out, wording.List(sortedSet(qmgrs), maxNamed)+": "+text)
	}
	slices.Sort(out)
	return out
}

// shorterPeriod proposes a period for which all the queue managers have enough samples, if there is one.
func (m *Merger) shorterPeriod(qmgrs []string) string {
	latest := int64(0)
	for _, qmgr := range qmgrs {
		since := sufficientSince(m.sampled[qmgr], m.period.span().To)
		if since == 0 {
			return ""
		}
		latest = max(latest, since)
	}
	return ", or use --since " + stamp(latest+999) // the next whole second
}

// unknownInstances returns notes on the instances whose gaps are not counted.
func (r *Report) unknownInstances(sampled map[string]spans) (out []string) {
	var qmgrs, unwatched, unlisted []string
	for i := range r.Queues {
		q := &r.Queues[i]
		if !q.complete {
			unlisted = append(unlisted, q.Name)
		}
		for _, in := range q.Details {
			switch {
			case in.FirstHand || in.Sampled >= enoughPercent || q.Advice == Unknown:
			case len(sampled[in.QMgr]) > 0:
				unwatched = append(unwatched, in.QMgr)
			default:
				qmgrs = append(qmgrs, in.QMgr)
			}
		}
	}
	if len(unwatched) > 0 {
		out = append(out, "the samples of "+wording.List(sortedSet(unwatched), maxNamed)+
			" lack some cluster queues, so gaps may be missing; add survey.yaml to the rules there, and grant the daemon DSP on every cluster queue")
	}
	if len(qmgrs) > 0 {
		out = append(out, "it is unknown whether the instances on "+wording.List(sortedSet(qmgrs), maxNamed)+
			" were served, so gaps may be missing; run a daemon there, and ask all daemons with --members")
	}
	if len(unlisted) > 0 {
		out = append(out, "the cluster may have further instances of "+wording.List(sortedSet(unlisted), maxNamed)+
			"; ask all daemons with --members, or name a full repository under queue_manager in the configuration file")
	}
	return out
}

// queueNotes returns notes on unknown queues and waits, and on moves in doubt. explained are the queue managers
// whose missing samples have a note already.
func (r *Report) queueNotes(explained []string) (out []string) {
	var seldom, noMonQ, inDoubt []string
	for i := range r.Queues {
		q := &r.Queues[i]
		if q.has(func(in *Instance) bool {
			return in.FirstHand && in.Sampled < enoughPercent && !in.isNew && !slices.Contains(explained, in.QMgr)
		}) {
			seldom = append(seldom, q.Name)
		}
		if q.lacksMonQ() && q.Advice != Leave {
			noMonQ = append(noMonQ, q.Name)
		}
		if q.InDoubt > 0 {
			inDoubt = append(inDoubt, fmt.Sprintf("%d of %s", q.InDoubt, q.Name))
		}
	}
	add := func(format string, names []string) {
		if len(names) > 0 {
			out = append(out, fmt.Sprintf(format, wording.List(sortedSet(names), maxNamed)))
		}
	}
	add("many samples have no values for %s; if status warns that observing rules are sampled less often, observe fewer queues at a time", seldom)
	add("MONQ is off for %s, so the report notices neither readers that poll nor how long messages wait; for the commands that turn it on, run situationd report -o mqsc", noMonQ)
	add("MOVED leaves out messages whose move is in doubt: %s; each is on exactly one queue, and you can see its target with situationd actions --message", inDoubt)
	return out
}

// Headline summarizes the period and its samples. Dates are in UTC.
func (r *Report) Headline() string {
	return fmt.Sprintf("%s to %s, %d of %s, samples for %.1f %% of the time",
		r.From.UTC().Format(time.DateOnly), r.To.UTC().Format(time.DateOnly), r.Answered, wording.Count(r.Asked, "queue manager"), r.Sampled)
}

// AdviceText returns the advice with its explanation.
func (q *Queue) AdviceText() string {
	separator := ": "
	if q.Advice == Acts { // its explanation may have a colon
		separator = "; "
	}
	return strings.TrimSuffix(q.Advice.Word()+separator+q.Explanation(), separator)
}

// Explanation returns the reason for the advice, after the protection if AddProtection has found it.
func (q *Queue) Explanation() string {
	return strings.Trim(q.protection+"; "+q.Reason, "; ")
}

// AddProtection copies the present protection from the site to the queues that have an acting rule. The samples show
// only that the rule exists.
func AddProtection(queues []Queue, site *triage.Site) {
	protection := make(map[string]string, len(site.Records))
	for _, q := range site.Records {
		if q.Protection != "" {
			protection[q.Queue] = "protection: " + string(q.Protection)
		}
	}
	for i := range queues {
		if q := &queues[i]; q.Advice == Acts {
			q.protection = protection[q.Name]
		}
	}
}
