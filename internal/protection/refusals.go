package protection

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/protection/rating"
)

// Open is an MQOPEN that a move needs. Exactly one field is set.
type Open struct {
	// Source is the local queue that the move reads, and Target the cluster queue to which it puts.
	Source, Target string
	// QMgr is the target of a move behind an alias. IBM MQ checks one authority for all queues there.
	QMgr string
}

// Refusals are the steps of a move that IBM MQ refused when they were last tried.
type Refusals struct {
	// Login is the error of the connection, or "". IsTLS is set if TLS caused it.
	Login string
	IsTLS bool
	// PasswordFile is set if the daemon has stopped trying the password in that file.
	PasswordFile string
	Opens        map[Open]bool
	// Grantee is the entity that a fix names, such as PRINCIPAL('sitd').
	Grantee string
}

// Opens returns the opens that the moves of the acting rules need, each with a queue that needs it.
func Opens(f *Facts) map[Open]string {
	opens := map[Open]string{}
	for i := range f.Sample.Rows {
		c, ok := newChecker(f, &f.Sample.Rows[i])
		if !ok {
			continue
		}
		rules, _ := c.actingRules()
		for _, r := range slices.DeleteFunc(rules, func(r coveringRule) bool { return r.move == nil || r.Observe }) {
			for _, o := range c.opensOf(&r) {
				opens[o] = c.Name
			}
		}
	}
	return opens
}

func (c *checker) opensOf(r *coveringRule) []Open {
	isAlias := c.row.Type == "QALIAS"
	if len(c.row.Clusters) == 0 || (isAlias && !r.move.Address) {
		return nil
	}
	opens := []Open{{Source: cmp.Or(c.row.Base, c.Name)}}
	if !isAlias {
		return append(opens, Open{Target: c.Name})
	}
	for in := range c.row.OtherInstances() {
		opens = append(opens, Open{QMgr: in.QMgr})
	}
	return opens
}

// checkRefusals records a gap for each refused step of a rule's move.
func (c *checker) checkRefusals(r *coveringRule) {
	opens := c.opensOf(r)
	if len(c.Unauthorized[c.Name]) > 0 { // those gaps name the exact rights on the queue
		opens = slices.DeleteFunc(opens, func(o Open) bool { return o.QMgr == "" })
	}
	for _, g := range c.Refusals.gaps(opens) {
		if c.Observe {
			g.Level = rating.Advice // needed only once the daemon acts
		}
		c.addGap(g.Code, g.Level, g.Fix, "%s", g.Text)
	}
}

// Gaps returns a gap for each refusal, the login first.
func (r *Refusals) Gaps() []Gap {
	return r.gaps(slices.SortedFunc(maps.Keys(r.Opens), Open.Compare))
}

// Compare sorts by name, with the queue managers first.
func (o Open) Compare(other Open) int {
	return cmp.Or(cmp.Compare(o.Target, other.Target), cmp.Compare(o.Source, other.Source), cmp.Compare(o.QMgr, other.QMgr))
}

func (r *Refusals) gaps(opens []Open) (gaps []Gap) {
	if r.Login != "" {
		gaps = append(gaps, r.loginGap())
	}
	for _, o := range opens {
		if r.Opens[o] {
			gaps = append(gaps, r.openGap(o))
		}
	}
	return gaps
}

func (r *Refusals) loginGap() Gap {
	cause, fix := "login", "the queue manager's AMQERR01.LOG has the reason; check CHLAUTH, and that "+r.Grantee+" has CONNECT and INQ"
	switch {
	case r.IsTLS:
		cause, fix = "certificate or TLS set-up", "AMQERR01.LOG of the client or of the queue manager has the reason, such as an expired certificate"
	case r.PasswordFile != "":
		fix = "correct the password in " + r.PasswordFile + ", or repair the account and run situationd doctor; " +
			"until then the daemon does not test this password, which could lock the account"
	}
	return Gap{Code: rating.LoginRefused, Level: rating.Missing, Fix: fix, Text: fmt.Sprintf("a move needs a new connection, and the daemon's %s is refused (%s)", cause, r.Login)}
}

func (r *Refusals) openGap(o Open) Gap {
	const grant = "SET AUTHREC PROFILE('%s') OBJTYPE(%s) %s AUTHADD(%s)"
	const allRights = "BROWSE,CHG,DSP,GET,INQ,PASSALL,PUT" // a record for one queue hides the generic record
	step, fix := "put to "+o.Target, fmt.Sprintf(grant, cmp.Or(o.Source, o.Target), "QUEUE", r.Grantee, allRights)
	switch {
	case o.Source != "":
		step = "get from " + o.Source
	case o.QMgr != "":
		step = "put to the queue manager " + o.QMgr
		fix = fmt.Sprintf(grant, o.QMgr, "RQMNAME", r.Grantee, "PASSALL,PUT") +
			"; that record counts only with ClusterQueueAccessControl=RQMName in the Security stanza of qm.ini"
	}
	return Gap{Code: rating.NoAuthority, Level: rating.Missing, Fix: fix, Text: "a move must " + step + ", and the daemon lacks that authority (MQOPEN: 2035 MQRC_NOT_AUTHORIZED)"}
}
