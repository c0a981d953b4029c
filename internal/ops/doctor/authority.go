package doctor

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Object is an object of the queue manager, as authority records name it.
type Object struct{ Type, Name string }

// self is the queue manager itself.
var self = Object{Type: "QMGR"}

// lockQueue is the queue that the acting daemon keeps open.
const lockQueue = "SITD.DAEMON"

// toSuspend is the purpose of a grant that is not known to suffice on IBM MQ.
const toSuspend = "suspend it"

// grant is a set of rights that the daemon needs, as in examples/ibm-mq-authorities.mqsc.
type grant struct {
	// object is the object to check. For a generic profile, it represents all objects that the profile
	// matches.
	object  Object
	profile string
	rights  []string
	purpose string
	// state is the result if a right is lacking.
	state apitype.CheckState
}

func (g *grant) missingFrom(held []string) []string {
	return slices.DeleteFunc(slices.Clone(g.rights), func(r string) bool { return slices.Contains(held, r) })
}

// command returns the MQSC command that grants rights on a profile.
func command(objType, profile, grantee string, rights ...string) string {
	if profile != "" {
		profile = " PROFILE(" + cmdline.MQSC(profile) + ")"
	}
	return "SET AUTHREC" + profile + " OBJTYPE(" + objType + ") " + grantee + " AUTHADD(" + strings.Join(rights, ",") + ")"
}

func (f *Facts) grantee() string { return connect.Grantee(&f.Config.QueueManager, f.User) }

var grantedGroup = regexp.MustCompile(`SET AUTHREC .*?GROUP\('([^']*)'\)`)

// explainGroup adds a note on the group that the findings' commands name.
func (r *Report) explainGroup() {
	for _, f := range r.Findings {
		if m := grantedGroup.FindStringSubmatch(f.Fix + " " + f.Text); m != nil {
			r.Add(apitype.CheckNote, "group", "", "the commands name the group %s, because a grant to a principal goes to its whole primary group. "+
				"The daemon's user must be the only member of that group on the queue manager's host. "+
				"Write PRINCIPAL instead where qm.ini has SecurityPolicy=user or UserExternal, as in IBM's container image", m[1])
			return
		}
	}
}

// grantList collects grants with one state.
type grantList struct {
	list  []grant
	state apitype.CheckState
}

func (l *grantList) exact(objType, name, rights, purpose string) {
	l.generic(objType, name, name, rights, purpose)
}

func (l *grantList) generic(objType, profile, name, rights, purpose string) {
	l.list = append(l.list, grant{Object{objType, name}, profile, strings.Split(rights, ","), purpose, l.state})
}

func (l *grantList) transmissionQueues(rights, purpose string) {
	l.generic("QUEUE", xmitq.Prefix+"**", xmitq.Shared, rights, purpose)
}

// grants lists the authorities that the daemon needs beyond those that the connection has proved.
func (f *Facts) grants() []grant {
	l := &grantList{}
	f.watchGrants(l)
	l.state = apitype.CheckMissing
	if f.Observe {
		l.state = apitype.CheckWarning // needed only once the daemon acts
	}
	f.actGrants(l)
	if f.Config.QueueManager.Connect == config.MQI {
		f.moveGrants(l)
	}
	f.wayGrants(l)
	return l.list
}

func (f *Facts) watchGrants(l *grantList) {
	q := &f.Config.QueueManager
	l.state = apitype.CheckMissing
	for _, name := range f.absent() {
		l.exact("QUEUE", name, "DSP", "watch it")
	}
	// A generic answer omits hidden queues without an error, so a pattern that finds nothing may lack the authority.
	for _, pattern := range f.Rules.Needs(f.Sample.QMgr).Queues {
		stem, generic := strings.CutSuffix(pattern, ".*")
		if generic && !strings.ContainsAny(stem, "*?") &&
			!slices.ContainsFunc(f.Sample.Rows, func(r sample.Row) bool { return strings.HasPrefix(r.Queue, stem+".") }) {
			l.exact("QUEUE", stem+".**", "DSP", "watch its queues")
		}
	}
	if q.Repository != "" && len(f.Unreadable) > 0 {
		l.exact("RQMNAME", q.Repository, "PUT", "ask the full repository")
		if q.Connect == config.RunMQSC {
			l.exact("QUEUE", "SYSTEM.MQSC.REPLY.QUEUE", "GET,DSP", "ask the full repository")
		}
	}
	if q.Connect == config.MQI && len(f.Config.Automation) > 0 {
		l.exact("QUEUE", "SYSTEM.ADMIN.CONFIG.EVENT", "BROWSE", "recognize automation")
	}
	if q.Connect == config.RunMQSC {
		l.exact("QMGR", "", "INQ", "start runmqsc")
	}
	// These are only warnings: a rule that needs one of them has already made the sample fail. Metrics need
	// them all.
	l.state = apitype.CheckWarning
	if f.Config.HTTP != nil || len(f.Unreadable) > 0 {
		l.generic("CHANNEL", "**", "SYSTEM.DEF.SENDER", "DSP", "show all channels")
		l.generic("CLNTCONN", "**", "SYSTEM.DEF.CLNTCONN", "DSP", "show all channels")
		l.generic("LISTENER", "**", "SYSTEM.DEFAULT.LISTENER.TCP", "DSP", "show all listeners")
		l.transmissionQueues("INQ", "show cluster senders")
	}
	for i := range f.Sample.Rows {
		const purpose = "check that a trigger can fire"
		row := &f.Sample.Rows[i]
		if row.ForbiddenInitQ != "" {
			l.exact("QUEUE", row.ForbiddenInitQ, "DSP", purpose)
		}
		if row.ForbiddenProcess != "" {
			l.exact("PROCESS", row.ForbiddenProcess, "DSP", purpose)
		}
	}
}

func (f *Facts) actGrants(l *grantList) {
	library, acts := f.Config.QueueManager.Connect == config.MQI, false
	for _, s := range f.running() {
		if s.Observe {
			continue
		}
		acts = acts || len(s.Actions)+len(s.OnClear) > 0
		sets := uses(s, sample.VerbPut, sample.VerbRank, sample.VerbPriority, sample.VerbWeight)
		controls, suspends := uses(s, sample.VerbStartChannel, sample.VerbStopChannel), uses(s, sample.VerbSuspend, sample.VerbResume)
		for _, row := range f.rowsOf(s) {
			switch item := row.Item(); {
			case item.Group == sample.GroupQueue && sets:
				l.exact("QUEUE", item.Name, "DSP,CHG", "lower it")
				if library && len(row.Clusters) > 0 {
					l.exact("QUEUE", item.Name, "PUT", "learn of its other instances")
				}
			case item.Group == sample.GroupChannel && sets:
				l.exact("CHANNEL", item.Name, "DSP,CHG", "lower it")
			case item.Group == sample.GroupQMgr && suspends:
				l.exact("QMGR", "", "CHG", toSuspend)
			}
			if item := row.Item(); item.Group == sample.GroupChannel && controls {
				l.exact("CHANNEL", item.Name, "DSP,CTRL", "start and stop it")
			}
		}
	}
	if !acts {
		return
	}
	const records = "record the values that it lowers"
	l.generic("NAMELIST", "**", "SYSTEM.DEFAULT.NAMELIST", "DSP", records)
	l.generic("NAMELIST", "@class", "SYSTEM.DEFAULT.NAMELIST", "CRT", records)
	l.exact("NAMELIST", "SITD.**", "DSP,CHG,DLT", records)
	if library && !f.NoLockQueue {
		l.exact("QUEUE", lockQueue, "GET", "keep a second daemon from acting")
	}
}

func (f *Facts) moveGrants(l *grantList) {
	const purpose = "move messages"
	rows := protection.MoveSources(f.Rules, f.Sample)
	for _, row := range rows {
		l.exact("QUEUE", cmp.Or(row.Base, row.Queue), "DSP,GET,BROWSE,INQ", purpose)
		l.exact("QUEUE", row.Queue, "DSP,PUT,PASSALL", purpose)
	}
	if len(rows) == 0 {
		return
	}
	l.transmissionQueues("DSP,INQ", "follow moved messages")
	for _, name := range f.OwnTransmissionQueues {
		l.exact("QUEUE", name, "DSP,INQ", "follow moved messages")
	}
	if f.QMgr["SPLCAP"] == "ENABLED" {
		l.exact("QUEUE", "SYSTEM.PROTECTION.POLICY.QUEUE", "BROWSE", "check security policies before a move")
	}
}

// QMgrRights returns the rights on the queue manager with which the daemon's commands run, or none if they are unknown.
func (r *Report) QMgrRights() (rights []string, isAdministrator bool) {
	return r.qmgrRights, administrator(r.qmgrRights)
}

// administrator reports whether the rights on the queue manager are those of the group mqm.
func administrator(rights []string) bool {
	hasAdminRights := slices.Contains(rights, "CHG") && slices.Contains(rights, "SET") && slices.Contains(rights, "ALTUSR")
	return slices.Contains(rights, "ALL") || hasAdminRights
}

// isRestricted reports whether the authority records of User are known to limit the daemon.
func (f *Facts) isRestricted() bool {
	own := f.Rights[self]
	return !administrator(own) && slices.Contains(own, "CONNECT")
}

// authorities reports every authority that the daemon's user lacks, with the command that grants it.
func (j *judge) authorities() {
	const example = "compare with examples/ibm-mq-authorities.mqsc"
	own, answered := j.Rights[self]
	switch {
	case !j.Config.QueueManager.Features().Careful: // the embedded engine does not check the daemon
	case j.User == "":
		j.Add(apitype.CheckUnknown, "authority", example, "the user of the connection is unknown")
	case !answered:
		j.Add(apitype.CheckUnknown, "authority", example, "the queue manager does not show the authorities of %s", j.User)
	case administrator(own):
		j.qmgrRights = own
		j.Add(apitype.CheckOK, "authority", "", "%s is an administrator", j.User)
	case !slices.Contains(own, "CONNECT"):
		j.Add(apitype.CheckUnknown, "authority", example, "%s has no authority to connect, so the commands run as another user, through MCAUSER or the role MQWebAdmin", j.User)
	default:
		j.qmgrRights = own
		before := len(j.Findings)
		j.lockQueue()
		if unasked := j.lacking(j.grants()); unasked > 0 {
			j.Add(apitype.CheckUnknown, "authority", example, "the authorities of %s on %s were not checked", j.User, wording.Count(unasked, "object"))
		}
		if slices.ContainsFunc(j.grants(), func(g grant) bool { return g.purpose == toSuspend }) {
			j.Add(apitype.CheckUnknown, "authority", "on a test system, run "+cmdline.Own("accept")+" with --suspend",
				"SUSPEND QMGR and RESUME QMGR may need the group mqm rather than CHG, and either one allows %s to obtain every other authority", j.User)
		}
		if len(j.Findings) == before && len(j.Refusals.Opens) == 0 {
			j.Add(apitype.CheckOK, "authority", "", "%s has all authorities that the rules need", j.User)
		}
	}
}

func (j *judge) lockQueue() {
	if !j.NoLockQueue || !slices.ContainsFunc(j.running(), func(s *rule.Situation) bool { return len(s.Actions) > 0 && !s.Observe }) {
		return
	}
	state := apitype.CheckMissing
	if j.Observe {
		state = apitype.CheckWarning
	}
	j.Add(state, "authority", "DEFINE QLOCAL('"+lockQueue+"')", "the queue %s does not exist; the acting daemon needs it as a lock", lockQueue)
	j.Add(state, "authority", command("QUEUE", lockQueue, j.grantee(), "GET"), "%s needs GET on the new queue", j.User)
}

// lacking adds one finding for each profile on which a right is missing. It returns the number of profiles
// whose rights are unknown.
func (j *judge) lacking(grants []grant) (unasked int) {
	var order []Object
	byProfile := map[Object][]grant{}
	for _, g := range grants {
		key := Object{g.object.Type, g.profile}
		if byProfile[key] == nil {
			order = append(order, key)
		}
		byProfile[key] = append(byProfile[key], g)
	}
	for _, key := range order {
		if held, ok := j.Rights[byProfile[key][0].object]; ok {
			j.compare(byProfile[key], held)
		} else {
			unasked++
		}
	}
	return unasked
}

// compare checks the grants of one profile. IBM MQ uses only the most specific authority record of an object,
// so the command for an exact name must repeat the rights that a generic record currently grants.
func (j *judge) compare(grants []grant, held []string) {
	var wanted, lacking, purposes []string
	state, first := apitype.CheckWarning, &grants[0]
	for _, g := range grants {
		wanted = append(wanted, g.rights...)
		if lack := g.missingFrom(held); len(lack) > 0 {
			lacking, purposes = append(lacking, lack...), append(purposes, g.purpose)
			if g.state == apitype.CheckMissing {
				state = apitype.CheckMissing
			}
		}
	}
	if len(lacking) == 0 {
		return
	}
	if first.profile == first.object.Name && first.object != self {
		wanted = append(wanted, slices.DeleteFunc(slices.Clone(held), func(r string) bool { return r == "NONE" || r == "CRT" })...)
	}
	j.Add(state, "authority", command(first.object.Type, first.profile, j.grantee(), distinct(wanted)...), "%s lacks %s on %s %s, needed to %s",
		j.User, strings.Join(distinct(lacking), ","), first.object.Type, cmp.Or(first.profile, j.Sample.QMgr), strings.Join(distinct(purposes), " and to "))
	if first.object.Type == "QUEUE" && !strings.Contains(first.profile, "*") {
		j.Findings[len(j.Findings)-1].Queues = []string{first.profile}
	}
}

func distinct(words []string) []string { return slices.Compact(slices.Sorted(slices.Values(words))) }

// grantsByQueue returns the authorities that the acting rules need for each queue.
func (f *Facts) grantsByQueue() map[string][]grant {
	if f.Observe {
		return nil
	}
	out := map[string][]grant{}
	watchers := f.Rules.Watchers(f.Sample.QMgr)
	one := *f
	one.NoLockQueue = true // a daemon without the lock reports that it is inactive
	for i := range f.Sample.Rows {
		row := &f.Sample.Rows[i]
		one.Rules = &rule.Set{Situations: watchers(row)}
		one.Sample = &sample.Observation{QMgr: f.Sample.QMgr, Rows: f.Sample.Rows[i : i+1]}
		l := &grantList{state: apitype.CheckMissing}
		one.actGrants(l)
		if f.Config.QueueManager.Connect == config.MQI && !f.Rules.NeverRedistribute(f.Sample.QMgr, row) {
			one.moveGrants(l)
		}
		if len(l.list) > 0 {
			out[row.Queue] = l.list
		}
	}
	return out
}

// authorityGaps returns protection.Facts.Unauthorized. Unknown rights make no gap.
func (f *Facts) authorityGaps(needed map[string][]grant) map[string][]protection.Gap {
	if !f.isRestricted() {
		return nil
	}
	gaps := map[string][]protection.Gap{}
	for queue, grants := range needed {
		j := &judge{Report: &Report{}, Facts: f}
		j.lacking(grants)
		for _, found := range j.Findings {
			gaps[queue] = append(gaps[queue], protection.Gap{Code: rating.NoAuthority, Level: rating.Missing, Text: found.Text, Fix: found.Fix})
		}
	}
	return gaps
}
