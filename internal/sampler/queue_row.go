package sampler

import (
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/situations/sample"
)

// queueRow converts a queue to the form that formulas use.
func (s *Source) queueRow(q local.QueueStatus, at time.Time) sample.Row {
	row := sample.Row{
		Queue: q.Name, Base: q.Base, Type: q.Type, Host: s.host,
		System: strings.HasPrefix(q.Name, "SYSTEM."),
	}
	if row.Base == "" {
		row.Base = q.Name
	}
	env := sample.Attributes{
		QUEUE: q.Name, QMGR: s.qmgr, TYPE: q.Type,
		CURDEPTH: q.CurDepth, UNCOM: q.Uncom, OPPROCS: q.OpProcs,
	}
	if q.Uncom > 0 {
		env.UOWAGE = sample.Unmeasured // see withUnitAges
	}
	for _, r := range q.Readers {
		if s.isOwnToken(r.Owner) {
			continue
		}
		env.IPPROCS++
		row.Readers = append(row.Readers, sample.Reader{ApplTag: r.Tag, User: r.User, Host: r.Host})
	}
	for _, w := range q.OwnOut {
		if s.isOwnToken(w.Owner) {
			env.OPPROCS--
		}
	}
	if a := q.Attributes; a != nil {
		copyDefinition(&env, a)
		row.Clusters = a.Clusters
		row.Dynamic = a.DefType != "" && a.DefType != "PREDEFINED"
		row.Transmission = a.Usage == "XMITQ"
		row.OnDemand = a.DepthTrigger
		row.Created = a.Created
	}
	row.Missing = fillAges(&env, &q, at)
	fillReturning(&row, &q, at)
	env.GETS, env.PUTS = int(q.Gets), int(q.Puts)
	if !q.Counted {
		row.Missing = append(row.Missing, "GETS", "PUTS")
	}
	row.Env = env // converted to an interface once, not once per formula
	return row
}

func (s *Source) isOwnToken(owner string) bool { return owner != "" && owner == s.owner }

// copyDefinition copies the attributes of a queue's definition.
func copyDefinition(env *sample.Attributes, a *api.QueueAttributes) {
	env.CLUSTER, env.DESCR = a.Cluster, a.Descr
	if env.CLUSTER == "" && len(a.Clusters) > 0 {
		env.CLUSTER = a.Clusters[0]
	}
	env.MAXDEPTH = a.MaxDepth
	env.MAXMSGL = a.MaxMsgL
	env.BOTHRESH = a.BoThresh
	env.CLWLRANK = a.ClwlRank
	env.CLWLPRTY = a.ClwlPrty
	env.DEFPRTY = a.DefPrty
	env.QDEPTHHI, env.QDEPTHLO = a.QDepthHi, a.QDepthLo
	env.PUT, env.GET = enabledOrDisabled(a.Put), enabledOrDisabled(a.Get)
	env.TRIGGER, env.SHARE = yesOrNo(a.Trigger), yesOrNo(a.Share)
	env.CLWLUSEQ = a.ClwlUseQ
	env.DEFBIND = a.DefBind
	env.DEFPSIST = a.DefPsist
	env.USAGE = a.Usage
	env.DEFTYPE = a.DefType
	env.MONQ = a.MonQ
}

// queueTimeStep is the precision of QTIME, in microseconds. The exact value would change in every record of the
// sample log.
const queueTimeStep = 100_000

// fillAges fills in the attributes that need MONQ, and returns the names of those without a value.
func fillAges(env *sample.Attributes, q *local.QueueStatus, at time.Time) []string {
	if !q.MonQ {
		return []string{"MSGAGE", "LGETAGE", "LPUTAGE", "QTIME"}
	}
	var missing []string
	age := func(name string, unixMilli int64, dst *int) {
		if unixMilli == 0 {
			missing = append(missing, name)
			return
		}
		*dst = max(0, int(at.Sub(time.UnixMilli(unixMilli))/time.Second))
	}
	if q.Oldest != 0 { // an empty queue has an age of 0
		age("MSGAGE", q.Oldest, &env.MSGAGE)
	}
	age("LGETAGE", q.LGet, &env.LGETAGE)
	env.LastGet = int(q.LGet)
	age("LPUTAGE", q.LPut, &env.LPUTAGE)
	env.QTIME = int((q.QTime + queueTimeStep - 1) / queueTimeStep * queueTimeStep)
	if !q.QTimeKnown {
		missing = append(missing, "QTIME")
	}
	return missing
}

func fillReturning(row *sample.Row, q *local.QueueStatus, at time.Time) {
	from, to := &q.Returning, &row.Returning
	if from.Oldest == 0 {
		return
	}
	age := func(unixMilli int64) time.Duration {
		return max(0, at.Sub(time.UnixMilli(unixMilli)).Truncate(time.Second))
	}
	to.IsOn = true
	to.Depth = from.Depth
	to.Streak = from.Streak
	to.Age = age(from.Oldest)
	to.SinceJoin = age(from.JoinedAt)
	to.For = age(from.FirstJoinedAt)
	if from.OldestOther != 0 {
		to.OtherAge = age(from.OldestOther)
	}
}

// pastTime corrects a time of IBM MQ, in Unix milliseconds, that seems still to come.
func (s *Source) pastTime(attribute, queue string, unixMilli int64) int64 {
	return s.times.Past(walltime.Key{Attribute: attribute, Object: queue}, time.UnixMilli(unixMilli), time.Now()).UnixMilli()
}

func enabledOrDisabled(on bool) string {
	if on {
		return "ENABLED"
	}
	return "DISABLED"
}

func yesOrNo(on bool) string {
	if on {
		return "YES"
	}
	return "NO"
}
