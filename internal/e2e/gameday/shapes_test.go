package gameday

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

const (
	shapeQueue = "PAY.Q0"
	shapeBase  = "LOCAL.Q0"
)

var (
	onlyC1, onlyC2 = []string{"C1"}, []string{"C2"}
	bothClusters   = []string{"C1", "C2"}
)

// baseState is the state of the queue behind an alias.
type baseState string

const (
	noAlias       baseState = ""
	baseEnabled   baseState = "enabled"
	baseDisabled  baseState = "put-disabled"
	baseMissing   baseState = "missing"
	baseElsewhere baseState = "a cluster queue on FR1" // the host is a gateway
)

// receiver is a second cluster receiver, in the first cluster of its queue.
type receiver struct {
	name                        string // it sorts before or after the first one
	rank, priority, netPriority int
	isDown                      bool
}

// shapeMember is a queue manager of a shape. One without sharedIn only sends.
type shapeMember struct {
	name               string
	memberOf, sharedIn []string
	hasOneReceiver     bool // for both clusters
	second             *receiver
	base               baseState
	isDisabled         bool
	rank, priority     int
	hasNoDaemon        bool
}

// secondFault is what happens to another instance while the first reader is dead.
type secondFault string

const (
	noSecondFault  secondFault = ""
	isPutDisabled  secondFault = "is put-disabled"
	losesItsReader secondFault = "loses its reader"
	losesItsBase   secondFault = "has its base put-disabled"
)

// shape is one or two clusters with one queue name, and a rule for it. The reader of the first host dies.
type shape struct {
	senders, hosts []shapeMember
	lever          string
	isFormula      bool
	isEmbedded     bool
	hasLocalSender bool
	then           secondFault // it hits the second host
	risks
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func drawShape(seed uint64) *shape {
	r := rand.New(rand.NewPCG(seed, 128))
	chance := func(percent int) bool { return r.IntN(100) < percent }
	s := &shape{lever: pick(r, "put", "rank", "priority"), isFormula: chance(50), isEmbedded: chance(50), hasLocalSender: chance(50)}
	s.senders = []shapeMember{{name: "FR1", memberOf: onlyC1}}
	hasTwo, hasAliases, hasRanks := chance(70), chance(35), chance(30)
	if hasTwo {
		s.senders = append(s.senders, shapeMember{name: "FR2", memberOf: onlyC2}, shapeMember{name: "QM1", memberOf: bothClusters})
	}
	hasNamesake := hasTwo && chance(30) // more often than by chance
	count := 2 + r.IntN(3)
	if hasNamesake {
		count = max(count, 3)
	}
	for i := range count {
		h := shapeMember{name: fmt.Sprint("QM", i+2), memberOf: onlyC1, sharedIn: onlyC1, rank: 5, priority: 5}
		if hasTwo {
			h.sharedIn = pick(r, onlyC1, onlyC1, bothClusters, bothClusters, onlyC2)
			h.memberOf = pick(r, h.sharedIn, bothClusters)
			switch {
			case hasNamesake && i == 0:
				h.sharedIn, h.memberOf = onlyC1, bothClusters
			case hasNamesake && i == count-1:
				h.sharedIn, h.memberOf = onlyC2, onlyC2
			case hasNamesake:
				h.sharedIn, h.memberOf = onlyC1, pick(r, onlyC1, bothClusters)
			}
			h.hasOneReceiver = len(h.memberOf) > 1 && chance(40)
		}
		if chance(25) {
			h.second = drawReceiver(r, h.name, i == 0 || s.lever == "rank")
		}
		if hasAliases && chance(80) {
			h.base = baseEnabled
		}
		if i > 0 {
			h.vary(r, hasRanks)
		}
		s.hosts = append(s.hosts, h)
	}
	for i := range s.hosts {
		s.hosts[i].hasNoDaemon = i > 1 && s.isNamesake(&s.hosts[i]) && s.hosts[i].base == noAlias && chance(50)
	}
	if chance(35) {
		s.then = pick(r, isPutDisabled, losesItsReader, losesItsBase)
	}
	if s.then == losesItsBase && s.hosts[1].base != baseEnabled {
		s.then = noSecondFault
	}
	s.drawRisks(seed)
	return s
}

// drawReceiver draws a second receiver. A daemon cannot see that senders avoid its own best receiver. So that one is not
// down on a host that needs a true view: the first host, and any that compares ranks on arrival.
func drawReceiver(r *rand.Rand, qmgr string, needsTrueView bool) *receiver {
	prefix := pick(r, "A.", "Z.")
	rc := &receiver{name: prefix + qmgr, rank: pick(r, 0, 0, 3), priority: pick(r, 0, 0, 0, 3), netPriority: pick(r, 0, 0, 3)}
	isPlainBackup := rc.priority == 0
	mayBeDown := rc.rank == 0 && (isPlainBackup || !needsTrueView)
	rc.isDown = mayBeDown && r.IntN(2) == 0
	return rc
}

// vary makes an instance differ from the first one.
func (m *shapeMember) vary(r *rand.Rand, hasRanks bool) {
	m.priority = pick(r, 5, 5, 5, 2, 2, 7)
	m.isDisabled = r.IntN(10) == 0
	if hasRanks {
		m.rank = pick(r, 5, 5, 3, 3, 7)
	}
	if m.base != noAlias {
		m.base = pick(r, baseEnabled, baseEnabled, baseEnabled, baseDisabled, baseMissing)
	}
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(cluster string) bool { return slices.Contains(b, cluster) })
}

// isNamesake reports whether the queue of a host shares no cluster with that of the first host.
func (s *shape) isNamesake(h *shapeMember) bool { return !overlap(h.sharedIn, s.hosts[0].sharedIn) }

func (s *shape) String() string {
	text := fmt.Sprintf("by %s, formula %v, embedded %v, local sender %v; then %s %q", s.lever, s.isFormula, s.isEmbedded, s.hasLocalSender, s.hosts[1].name, s.then)
	text += fmt.Sprintf("\n%+v", s.risks)
	for _, h := range s.hosts {
		second := h.second
		h.second = nil
		text += fmt.Sprintf("\n%+v, second receiver %+v", h, second)
	}
	return text
}

// rules returns the rule file of all daemons. The pattern finds no alias whose queue is missing.
func (s *shape) rules() string {
	const watch = `queue: "PAY.*", cluster: [C1, C2]`
	const move = "address: true"
	waiver := ""
	if s.waivesShortRetry() {
		waiver = ", even_if_bound: true"
	}
	if !s.isFormula {
		return "version: 3\nsituations:\n  - availability: {" + watch + ", by: " + s.lever + waiver + ", max_wait: 30s, redistribute: {" + move + ", backlog: true, early: true}}\n"
	}
	lower := map[string]string{"put": "put: DISABLED", "rank": "rank: 0, useq: any", "priority": "priority: 0, useq: any"}[s.lever]
	return `version: 3
situations:
  - name: Toggle
    watch: {` + watch + `}
    formula: IPPROCS == 0 and CURDEPTH > 0
    recovery: IPPROCS > 0
    sample: 2s
    actions: [{` + lower + waiver + `}, {redistribute: {` + move + `}}]
    on_clear: revert
`
}

// waivesShortRetry reports whether the site knows that put refuses none of its senders. The rule would wait under MRRTY(0).
func (s *shape) waivesShortRetry() bool {
	hasAlias := slices.ContainsFunc(s.hosts, func(m shapeMember) bool { return m.base != noAlias })
	isSteered := s.route == reopens || s.route == keepsOpen
	return s.lever == "put" && !s.retriesPuts && isSteered && !s.isBound && !hasAlias
}

func clusterClause(clusters []string) string {
	if len(clusters) > 1 {
		return "CLUSNL(BOTH)"
	}
	return "CLUSTER(" + clusters[0] + ")"
}

// localQueue is the name of the queue that holds the member's messages.
func (m *shapeMember) localQueue() string {
	if m.base == noAlias {
		return shapeQueue
	}
	return shapeBase
}

// hasQueue reports whether the member has a local queue for a reader.
func (m *shapeMember) hasQueue() bool { return m.base != baseMissing && m.base != baseElsewhere }

// messageRetry returns the attribute of a cluster receiver for puts that fail.
func (h *risks) messageRetry() string {
	if h.retriesPuts {
		return ""
	}
	return "MRRTY(0)"
}

// definitions returns the MQSC that makes the member join its clusters. FR1 and FR2 are their full repositories.
func (m *shapeMember) definitions(h *risks) []string {
	out := []string{"DEFINE NAMELIST(BOTH) NAMES(C1,C2)", "DEFINE QLOCAL(" + deadLetterQueue + ")", "DEFINE QLOCAL(" + shapeBackout + ")", "ALTER QMGR MONQ(HIGH)"}
	if !h.lacksDeadQ {
		out = append(out, "ALTER QMGR DEADQ("+deadLetterQueue+")")
	}
	if m.name == "FR1" {
		out = append(out, "DEFINE QLOCAL("+shapeFarQueue+") CLUSTER(C1) DEFBIND(NOTFIXED)")
	}
	define := func(kind, name, qmgr string, clusters []string, more string) {
		out = append(out, fmt.Sprintf("DEFINE CHANNEL(%s) CHLTYPE(%s) CONNAME('%s') %s %s %s", name, kind, qmgr, clusterClause(clusters), channelRetry, more))
	}
	for _, cluster := range m.memberOf {
		repository := "FR" + strings.TrimPrefix(cluster, "C")
		if !m.hasOneReceiver {
			define("CLUSRCVR", cluster+"."+m.name, m.name, []string{cluster}, h.messageRetry())
		}
		if repository == m.name {
			out = append(out, "ALTER QMGR REPOS("+cluster+")")
		} else {
			define("CLUSSDR", cluster+"."+repository, repository, []string{cluster}, "")
		}
	}
	if m.hasOneReceiver {
		define("CLUSRCVR", "TO."+m.name, m.name, m.memberOf, h.messageRetry())
	}
	return append(out, m.queueDefinitions(h)...)
}

// secondReceiver returns the MQSC for the second cluster receiver.
func (m *shapeMember) secondReceiver(h *risks) string {
	r, address := m.second, m.name
	if r.isDown {
		address = "nowhere"
	}
	return fmt.Sprintf("DEFINE CHANNEL(%s) CHLTYPE(CLUSRCVR) CONNAME('%s') CLUSTER(%s) %s SHORTTMR(600) CLWLRANK(%d) CLWLPRTY(%d) NETPRTY(%d)",
		r.name, address, m.sharedIn[0], h.messageRetry(), r.rank, r.priority, r.netPriority)
}

func (m *shapeMember) queueDefinitions(h *risks) (out []string) {
	if m.sharedIn == nil {
		return nil
	}
	shared := fmt.Sprintf("%s CLWLRANK(%d) CLWLPRTY(%d)", clusterClause(m.sharedIn), m.rank, m.priority)
	if !h.isBound {
		shared += " DEFBIND(NOTFIXED)"
	}
	if !h.isNonpersistent {
		shared += " DEFPSIST(YES)"
	}
	if h.route == usesAlias {
		out = []string{"DEFINE QALIAS(" + shapeAlias + ") TARGET(" + shapeQueue + ") " + shared}
	}
	if m.isDisabled {
		shared += " PUT(DISABLED)"
	}
	backout, target := "", shapeBase
	if h.hasBackout {
		backout = " BOTHRESH(3) BOQNAME(" + shapeBackout + ")"
	}
	switch m.base {
	case noAlias:
		return append(out, "DEFINE QLOCAL("+shapeQueue+") "+shared+backout)
	case baseEnabled:
		out = []string{"DEFINE QLOCAL(" + shapeBase + ")" + backout}
	case baseDisabled:
		out = []string{"DEFINE QLOCAL(" + shapeBase + ") PUT(DISABLED)"}
	case baseElsewhere:
		target = shapeFarQueue
	case baseMissing:
	}
	return append(out, "DEFINE QALIAS("+shapeQueue+") TARGET("+target+") "+shared)
}
