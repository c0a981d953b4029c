package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/examples"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/doctor"
	"github.com/situationd/situationd/internal/ops/siteinit"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/internal/util/wording"
)

// initReadyWait is how long init waits for a daemon that it has started, before it runs doctor.
const initReadyWait = 30 * time.Second

// initOutput prints the plan of init, and checks the result.
type initOutput struct {
	env  *cmdutil.Env
	text io.Writer
	host *siteinit.Host
	plan *siteinit.Plan
	// hasClients marks a run with --clients, whose files are in many folders.
	hasClients   bool
	hasShownPlan bool
}

func (o *initOutput) printf(format string, args ...any) { fmt.Fprintf(o.text, format+"\n", args...) }

func (o *initOutput) printResult() {
	verb := "updated"
	if o.plan.First() {
		verb = "set up"
	}
	o.printf("init has %s %s in %s.", verb, wording.Count(len(o.plan.Daemons), "daemon"), o.host.Dir)
}

// printPlan prints the plan once: before the question, or else after the result.
func (o *initOutput) printPlan(title string) {
	if o.hasShownPlan {
		return
	}
	o.hasShownPlan = true
	p := o.plan
	for _, line := range slices.Concat(p.Changes, p.Notes) {
		o.printf("%s", line)
	}
	if p.Empty() {
		o.printManualSteps("These steps are left to you, as root:\n")
		return
	}
	var names, others []string
	byFolder := map[string][]string{}
	for _, w := range p.Writes {
		folder, name := filepath.Dir(w.Path), filepath.Base(w.Path)
		switch {
		case w.Remove && o.hasClients:
			byFolder["remove in "+folder] = append(byFolder["remove in "+folder], name)
		case w.Remove:
			others = append(others, "remove "+w.Path)
		case w.Merged && w.Backup == "":
			others = append(others, "update "+w.Path+", and keep your edits")
		case w.Backup != "":
			others = append(others, "replace "+w.Path+", and keep the old one as "+filepath.Base(w.Backup))
		case folder == o.host.Dir:
			names = append(names, name)
		case o.hasClients:
			byFolder["write in "+folder] = append(byFolder["write in "+folder], name)
		default:
			others = append(others, "write "+w.Path)
		}
	}
	o.printf("%s\n  write in %s: %s", title, o.host.Dir, strings.Join(append(names, siteinit.StateFiles()...), " "))
	for _, action := range slices.Sorted(maps.Keys(byFolder)) {
		o.printf("  %s: %s", action, strings.Join(byFolder[action], " "))
	}
	for _, line := range others {
		o.printf("  %s", line)
	}
	o.printSteps(false, "", "  run ")
	o.printManualSteps("It leaves these steps to you, as root:\n")
}

func (o *initOutput) printManualSteps(title string) {
	if o.host.IsTrial() {
		title = "No service reads that folder, so start or restart the daemons yourself:\n"
	}
	o.printSteps(true, title, "  ")
}

func (o *initOutput) printSteps(manual bool, title, prefix string) {
	for _, s := range o.plan.Steps {
		if s.Manual == manual {
			o.printf("%s%s%s", title, prefix, s)
			title = ""
		}
	}
}

// check sends the test alerts, runs doctor and prints each console's address. It returns the first failure.
func (o *initOutput) check(ctx context.Context, alertmanagers []string) (err error) {
	p, dir := o.plan, o.host.Dir
	for _, address := range alertmanagers {
		err = cmp.Or(err, o.sendTestAlert(ctx, address))
	}
	for i := range p.Daemons {
		d := &p.Daemons[i]
		err = cmp.Or(err, o.examine(ctx, d))
		o.printf("%s: %sConsole: %s", d.QMgr, p.Summary(d), p.Console(d))
	}
	if p.Bundle != "" && p.First() {
		o.printf("Log in as %s, with the password in %s.", siteinit.Admin, filepath.Join(dir, siteinit.Admin+".password"))
	}
	return err
}

// printNextSteps prints the advice that follows from the changes of this run.
func (o *initOutput) printNextSteps(r *siteinit.Request) {
	p := o.plan
	if backup := p.Backup(); backup != "" {
		o.printf("Back up %s. With it, init --restore makes any member the first host.", backup)
	}
	if p.SiteChanged() && len(p.Members) > len(p.Daemons) {
		o.printf("Copy %s to each other host, and run there: %s", p.Bundle, cmdline.Own("init", "--from", filepath.Base(p.Bundle)))
		if p.UsesOnlyCompanyCA() {
			o.printf("On a host without the company's certificate, add --cert and --key.")
		}
		o.printf("The bundle holds secrets; delete it afterwards.")
	}
	if r.From != nil || (r.Restore != nil && p.First()) {
		o.printf("If the site has protected queues, this host needs their rules. Once its daemon runs, %s.", cmdline.RunSync())
	}
	setsAlertmanager := len(r.Alertmanagers) > 0 && len(p.Changes) > 0
	if p.Bundle != "" && (p.First() || setsAlertmanager) {
		o.printMonitoring()
	}
}

// printMonitoring prints the steps for Alertmanager and Prometheus.
func (o *initOutput) printMonitoring() {
	save := func(name string) { o.printf("  %s >%s", cmdline.Own("init", "--print", name), name) }
	alertmanagers := o.plan.Alertmanagers()
	if len(alertmanagers) == 0 {
		o.printf("To get alerts, and the steps for Alertmanager and Prometheus, run: %s", cmdline.Own("init", "--alertmanager", "URL"))
		return
	}
	o.printf("\nAlertmanager decides who is paged. Give it these routes, with your own receivers:")
	save(siteinit.AlertmanagerRoutes)
	o.printf("Only Prometheus pages for a lost host, daemon or queue manager. It needs these rules:")
	save(siteinit.PrometheusRules)
	o.printf("Put them beside prometheus.yml, and copy members.yaml, ca.pem and prometheus.password from %s there.", o.host.Dir)
	o.printf("Make them readable for Prometheus, add this to prometheus.yml, and reload it:\n\n%s", siteinit.PrometheusConfig(alertmanagers))
}

// printShipped prints one of the files for Prometheus and Alertmanager.
func printShipped(env *cmdutil.Env, name string) error {
	files := map[string]string{siteinit.PrometheusRules: examples.PrometheusRules, siteinit.AlertmanagerRoutes: examples.AlertmanagerRoutes}
	if files[name] == "" {
		return cmdutil.Usagef("init: --print is %s or %s, not %q", siteinit.PrometheusRules, siteinit.AlertmanagerRoutes, name)
	}
	_, err := io.WriteString(env.Stdout, files[name])
	return err
}

func (o *initOutput) sendTestAlert(ctx context.Context, address string) error {
	labels := map[string]string{"alertname": "SituationdTest", "severity": "warning", "qmgr": o.plan.Daemons[0].QMgr}
	maps.Copy(labels, o.plan.AlertLabels())
	err := notify.SendOnce(ctx, notify.Alertmanager{URL: address}, notify.Alert{
		Labels:      labels,
		Annotations: map[string]string{"summary": "A test by situationd init on " + o.host.Name + ". It ends by itself."},
		StartsAt:    time.Now(),
	})
	address = redact.Address(address)
	if err != nil {
		return cmdutil.Failedf("init: the host is set up, but the test alert to %s failed: %w; check the address, and run init --alertmanager again", address, err)
	}
	o.printf("%s has accepted the test alert SituationdTest.", address)
	return nil
}

// examine runs doctor, and prints the findings that need attention. They fail the command only if init is in charge
// of the service; otherwise steps are left to do.
func (o *initOutput) examine(ctx context.Context, d *siteinit.Daemon) error {
	file := filepath.Join(o.host.Dir, d.File())
	cfg, err := readConfigFile(o.env, file, config.LoadWithoutRules)
	if err != nil {
		return err
	}
	data := cmp.Or(cfg.Data, o.host.Data)
	if o.host.Systemd {
		_, _ = waitReady(ctx, o.env, &daemonFlags{qmgr: d.QMgr, data: data}, initReadyWait) // doctor reports a daemon that is not ready
	}
	report := examineWithDaemon(ctx, o.env, cfg, data)
	startsLater := !o.host.Systemd && slices.ContainsFunc(o.host.QMgrs, func(q siteinit.QMgr) bool { return q.Name == d.QMgr && q.ClusterFile != "" })
	counts := map[apitype.CheckState]int{}
	for _, f := range report.Findings {
		isTrialPeer := o.host.IsTrial() && f.Check == "peer"
		isNotStarted := startsLater && f.Check == "connection"
		if isTrialPeer || isNotStarted { // the daemons start after init
			continue
		}
		counts[f.State]++
		if f.State == apitype.CheckMissing || f.State == apitype.CheckWarning {
			o.printf("%s", f)
		}
	}
	if !o.plan.Empty() && slices.ContainsFunc(report.Findings, func(f doctor.Finding) bool { return strings.Contains(f.String(), "ALTER QLOCAL") }) {
		o.printf("situationd protect QUEUE sets CLWLPRTY, MONQ and DEFBIND on all members for you.")
	}
	o.printf("%s", doctorVerdict(d.QMgr, file, counts))
	if o.host.Systemd && !report.Complete() {
		return cmdutil.Failedf("init: the host is set up, but doctor reports something as missing; fix it, and run %s", cmdline.Own("doctor", "--config", file))
	}
	return nil
}

// doctorVerdict sums up the findings. Notes and checks that were not possible are no faults, so they are only counted.
func doctorVerdict(qmgr, file string, counts map[apitype.CheckState]int) string {
	text := "doctor: nothing is missing for " + qmgr + "."
	if n := counts[apitype.CheckMissing]; n > 0 {
		text = fmt.Sprintf("doctor: %s missing for %s.", wording.CountAs(n, "thing is", "things are"), qmgr)
	}
	if n := counts[apitype.CheckNote] + counts[apitype.CheckUnknown]; n > 0 {
		text += fmt.Sprintf(" For %s, run: %s", wording.Count(n, "hint"), cmdline.Own("doctor", "--config", file))
	}
	return text
}
