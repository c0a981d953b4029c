package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/ops/accept"
	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/ops/rulecheck"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// askTimeout limits requests to other servers, and the wait for the repositories.
const askTimeout = 5 * time.Second

// ownTag is the application name of doctor's connections.
const ownTag = connect.Tag + "-doctor"

// examination gathers the facts for one report.
type examination struct {
	cfg    *config.Config
	data   string
	tag    string // the application name of its connections
	rules  *rule.Set
	report *Report
	peers  *peers.Client // nil without peers
	moves  bool          // a rule moves messages, and the connect mode supports moves
	// running is the status of the running daemon; empty if none answers.
	running *apitype.Status
	wayTest WayTest
	try     *Try
	member  *clusterfile.Watched
}

// Examine checks everything that the daemon of a file needs. It changes nothing.
func Examine(ctx context.Context, cfg *config.Config, data string) *Report {
	return ExamineWith(ctx, cfg, data, &apitype.Status{}, nil, nil)
}

// ExamineWith is like Examine, but also uses the status of the running daemon. If that is empty, the
// best finding for a queue is "would be protected". If wayTest is nil, no channel gets a ping.
// If try is nil, doctor makes its own.
func ExamineWith(ctx context.Context, cfg *config.Config, data string, running *apitype.Status, wayTest WayTest, try *Try) *Report {
	x := &examination{running: running, wayTest: wayTest, try: try, cfg: cfg, data: data, tag: ownTag, rules: &rule.Set{}, report: newReport(cfg)}
	x.readRules()
	x.host()
	x.member = clusterfile.Watch(cfg, data, time.Now())
	x.web()
	x.memberFiles()
	x.others(ctx)
	x.queueManager(ctx)
	if cfg.QueueManager.MQI.GrantTo == "" {
		x.report.explainGroup()
	}
	x.accepted()
	return x.report
}

func newReport(cfg *config.Config) *Report {
	return &Report{QMgr: cfg.QueueManager.Name, Connect: string(cfg.QueueManager.Connect), Time: time.Now().UTC()}
}

func (x *examination) readRules() {
	dir := ""
	if x.data != "" {
		dir, _ = datadir.DaemonDir(x.data, x.cfg.QueueManager.Name) // package config has checked the name
	}
	current, err := rulecheck.Current(x.cfg, dir)
	switch {
	case err != nil:
		x.report.Add(apitype.CheckMissing, "rules", "", "%v", err)
	case current.Rules == nil:
		x.report.Add(apitype.CheckMissing, "rules", cmdline.Own("check", x.cfg.Path), "%s", rulecheck.FirstError(current.Refusals))
	default:
		x.rules = current.Rules
		x.report.Add(apitype.CheckOK, "rules", "", "%s in %s", wording.Count(len(x.rules.Situations), "situation"), wording.Count(len(x.rules.Files), "file"))
		x.ruleEffects()
		return
	}
	fallback := rulecheck.FallbackOf(x.cfg, dir)
	switch {
	case fallback.Rules == nil:
		return
	case len(fallback.LeftOut) > 0:
		x.report.Add(apitype.CheckMissing, "rules", "", "a daemon that starts now runs without the rules of %s, and so do these checks", wording.List(fallback.LeftOut, maxNamed))
	default:
		x.report.Add(apitype.CheckWarning, "rules", "", "the daemon and these checks use the last good version, revision %s", fallback.Rules.Revision)
	}
	x.rules = fallback.Rules
	x.ruleEffects()
}

// ruleEffects reports rules that cannot work with this configuration file, regardless of the queue manager's state.
func (x *examination) ruleEffects() {
	for _, text := range rulecheck.DescribeFlaws(x.rules, x.cfg.QueueManager.Name) {
		x.report.Add(apitype.CheckWarning, "rules", cmdline.Own("check", x.cfg.Path), "%s", text)
	}
	for _, p := range rulecheck.Daemon(x.cfg, x.rules) {
		state, check := apitype.CheckWarning, "rules"
		if p.Code == "program" {
			state, check = apitype.CheckMissing, p.Code
		}
		x.report.Add(state, check, strings.Join(p.Help, "; "), "%s", p.Message)
	}
	for _, u := range x.rules.Unmeasured(x.report.QMgr, x.report.Connect, nil) {
		x.report.Add(apitype.CheckMissing, "rules", "", "the formula of %s needs %s: %s", u.Situation, u.Attribute, u.Reason)
	}
}

// accepted reports on the newest result of "situationd accept" for this connect mode.
func (x *examination) accepted() {
	q := &x.cfg.QueueManager
	if !q.Features().Acceptance {
		return
	}
	const steps = "on a test system, stop the daemon, run %s, and start the daemon again"
	command := cmdline.Own("accept", "--config", x.cfg.Path)
	test := fmt.Sprintf(steps, command)
	switch report, path := accept.Last(x.data, q); {
	case report == nil:
		x.report.Add(apitype.CheckUnknown, "acceptance", test, "the daemon has not yet been tested on this system with connect: %s", q.Connect)
	case !report.Passed():
		x.report.Add(apitype.CheckMissing, "acceptance", "fix the faults in that report; then, "+test, "%s, %s", report.Summary(), path)
	case len(report.Details) > 0 && !slices.Equal(report.Details, accept.Details(q)):
		x.report.Add(apitype.CheckUnknown, "acceptance", test, "this connection (%s) differs from the tested one: %s, %s", strings.Join(accept.Details(q), ", "), report.Summary(), path)
	case x.moves && !report.Moved():
		test = "write other.yaml for another member, as in the manual's ibm-mq.md; then, " + fmt.Sprintf(steps, command+" --other other.yaml")
		x.report.Add(apitype.CheckUnknown, "acceptance", test, "moving was not tested: %s, %s", report.Summary(), path)
	default:
		x.report.Add(apitype.CheckOK, "acceptance", "", "%s, %s", report.Summary(), path)
	}
}
