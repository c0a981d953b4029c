package daemon

import (
	"context"
	"net/http"
	"path/filepath"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/mover"
	"github.com/situationd/situationd/internal/ops/doctor"
	"github.com/situationd/situationd/internal/ops/protect"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/peers/estate"
)

// wireProtect builds d.checks.member, which stores the rules of the command protect, and prepares their queues.
func (d *Daemon) wireProtect() {
	var resets protect.ResetRecord
	if d.lease != nil {
		resets = backend.NewKeeper(d.link)
	}
	reload := func(ctx context.Context, by string) (string, error) {
		report, err := d.reloadRules(ctx, by)
		return report.text(""), err
	}
	h := protectHost{d}
	d.checks.member = protect.NewMember(&protect.Host{
		QMgr:         d.qmgr,
		Dir:          d.dir,
		Config:       d.config,
		Logger:       d.logger,
		Journal:      d.folder.recorder,
		Link:         d.link,
		Manager:      backend.NewManager(d.link),
		Engine:       d.engine,
		Runner:       d.runner,
		Rules:        d.rules.Load,
		Reload:       reload,
		Refusal:      h.refusal,
		ConfirmLease: coordination{d}.confirmLease,
		Peek:         h.peek,
		Peers:        d.peers,
		Resets:       resets,
		Facts:        h.facts,
		Verdicts:     h.verdicts,
		Patience:     d.intervals.peerValidity,
		AdoptReset:   func(r actions.Reset) (string, bool) { return actions.AdoptReset(d.engine, r) },
		Members:      func() []estate.Member { return estateOf(d.peers.Members(), d.peers.URLs()) },
	})
}

// wireJudgement builds the watch of the transmission queues, the judge that sums up all problems, and the part that
// writes the judge's incidents to the journal.
func (d *Daemon) wireJudgement() {
	d.checks.xmitqs = newWayWatch(d)
	d.checks.judge = &judge{daemon: d, v6: d.v6}
	d.checks.incidents = &incidentJournal{
		qmgr:    d.qmgr,
		path:    d.journalPath(),
		journal: d.folder.recorder,
		judge:   d.checks.judge.forJournal,
		logger:  d.logger.Named("journal"),
		sampled: make(chan struct{}, 1),
	}
}

// wireAlerts builds the source of alerts, and the notifier if the configuration file names Alertmanagers.
func (d *Daemon) wireAlerts(state State) error {
	hung := &hungReaders{
		link:    d.link,
		source:  d.source,
		runner:  d.runner,
		changed: d.feedback.kickNotifier,
		logger:  d.logger.Named("alerts"),
		sampled: make(chan struct{}, 1),
	}
	d.checks.alerts = &alerts{
		link:     d.link,
		runner:   d.runner,
		engine:   d.engine,
		way:      d.checks.xmitqs,
		hung:     hung,
		lost:     newLostMoves(d),
		itemLink: d.itemLink,
		judge:    d.checks.judge.brief,
		kick:     d.feedback.kickNotifier,
	}
	if len(d.config.Alertmanagers) == 0 {
		return nil
	}
	sent, err := state.LoadAlerts()
	if err != nil {
		return err
	}
	d.checks.judge.resume(sent)
	d.checks.alerts.resume(sent, d.config.AlertLabels)
	d.checks.notifier, err = notify.New(notify.Options{
		Managers:    d.alertmanagers(),
		Labels:      d.config.AlertLabels,
		Source:      d.checks.alerts,
		Paused:      d.checks.alerts.isPaused,
		AlwaysKnown: func(labels map[string]string) bool { return needsNoSample(d.rules.Load(), labels) },
		Store:       state,
		Logger:      d.logger.Named("alerts"),
	})
	return err
}

func (d *Daemon) alertmanagers() (managers []notify.Alertmanager) {
	for i := range d.config.Alertmanagers {
		e := &d.config.Alertmanagers[i]
		m := notify.Alertmanager{URL: e.URL, HTTP: &e.HTTP}
		if d.outside != nil {
			m.Client = &http.Client{Transport: d.outside.HTTP}
		}
		managers = append(managers, m)
	}
	return managers
}

// wireChecks builds the parts that look for problems. protectionCheck finds out whether each watched queue is protected.
// The others find warnings and dead letters, and run the checks of doctor.
func (d *Daemon) wireChecks(owner string) {
	d.checks.protectionCheck = &protectionCheck{
		config:     d.config,
		observe:    d.observe,
		rules:      d.rules.Load,
		stored:     d.checks.member.StoredRules,
		accepted:   d.lastAcceptance,
		link:       d.link,
		source:     d.source,
		engine:     d.engine,
		leftovers:  d.acting.leftovers,
		slow:       d.runner.SlowSamples,
		maintained: d.runner.Maintained,
		service:    d.runner.ServiceStatus,
		inactive:   coordination{d}.inactiveReason,
		storage:    d.checks.disk.current,
		rights:     &doctor.AuthorityWatch{Inquire: doctor.InquirerOf(d.link), Tag: connect.OwnTag(owner)},
		access:     d.checks.access,
		ways:       d.checks.pings,
		triesMoves: d.config.QueueManager.Connect == config.MQI && !d.observe,
		tryDue:     make(chan struct{}, 1),
		sampled:    make(chan struct{}, 1),
		logger:     d.logger.Named("protection"),
	}
	sources := warningSources{
		config:    d.config,
		rules:     d.rules.Load,
		runner:    d.runner,
		source:    d.source,
		peers:     d.peers,
		engine:    d.engine,
		leftovers: d.acting.leftovers,
		files:     &fileWarnings{web: &d.server.web, peers: d.peers},
		protect:   d.checks.member,
		commitErr: d.folder.sampling.commitErr,
		way:       d.checks.xmitqs,
		notifier:  d.checks.notifier,
		refusals:  d.checks.protectionCheck.refusals,
	}
	if d.features.CheapDisplays {
		sources.channels = d.link
	}
	if d.features.ChangeLog {
		sources.changeLog = d.link
	}
	d.checks.warnings = newWarnings(sources, d.logger.Named("warnings"))
	d.checks.deadLetters = &deadLetters{link: d.link, logger: d.logger}
	mayBeUnreachable := d.config.QueueManager.Connect != config.Hosted
	d.checks.doctor = &doctorChecks{
		link:    d.link,
		config:  d.config,
		watches: mayBeUnreachable && d.outside == nil, // doctor opens sockets of its own
		wayTest: d.checks.pings.Test,
		examine: d.examine,
	}
}

// examine runs the checks of doctor.
func (d *Daemon) examine(ctx context.Context, wayTest doctor.WayTest) *doctor.Report {
	try := d.checks.protectionCheck.try(ctx, mover.Always) // first, because it may change the status
	return doctor.ExamineWith(ctx, d.config, d.data, new(d.Status()), wayTest, try)
}

// wireAPI builds the parts that serve requests: the API, drains, metrics, reports and the console.
func (d *Daemon) wireAPI() {
	reporter := d.newPeerReporter()
	moves := &manualMoves{
		qmgr:      d.qmgr,
		observe:   d.observe,
		v6:        d.v6,
		link:      d.link,
		mover:     d.acting.mover,
		runner:    d.runner,
		engine:    d.engine,
		followers: d.server.followers,
		rules:     d.rules.Load,
	}
	operator := &operator{
		qmgr:              d.qmgr,
		observe:           d.observe,
		config:            d.config,
		source:            d.source,
		conns:             d.acting.conns,
		lastReaders:       d.sampling.lastReaders,
		runner:            d.runner,
		engine:            d.engine,
		member:            d.checks.member,
		rules:             d.rules.Load,
		ready:             d.Ready,
		leftovers:         d.acting.leftovers,
		shared:            d.lease != nil,
		servicesElsewhere: d.servicesElsewhere,
	}
	dryRuns := &dryRunner{
		config:  d.config,
		dir:     d.dir,
		observe: d.observe,
		speed:   d.speed,
		rules:   d.rules.Load,
		source:  d.source,
		runner:  d.runner,
		engine:  d.engine,
		meter:   d.sampling.meter,
		peers:   d.peers,
		web:     &d.server.web,
		turn:    make(chan struct{}, 1),
	}
	d.server.drainer = newDrainer(d, reporter, operator, moves)
	d.server.api = &API{
		Daemon:        d,
		doctorChecks:  d.checks.doctor,
		Inspector:     d.checks.member,
		Preparer:      d.checks.member,
		WayTester:     d.checks.protectionCheck,
		Drainer:       d.server.drainer,
		operator:      operator,
		dryRunner:     dryRuns,
		manualMoves:   moves,
		peerReporter:  reporter,
		aliasReporter: &aliasReporter{qmgr: d.qmgr, link: d.link, source: d.source, turn: make(chan struct{}, 1)},
		messageFinder: &messageFinder{qmgr: d.qmgr, trail: d.folder.trail},
	}
	d.server.exporter = &exporter{qmgr: d.qmgr, config: d.config, link: d.link, source: d.source, runner: d.runner}
	d.server.metrics = d.server.drainer.Scrapers.Watch(httpapi.NewMetrics(d.metricFamilies), func() bool { return isDrainedAndEmpty(d) })
	d.server.reports = newReportService(d)
	d.server.consoleURL = consoleAddress(d.config, d.Addr(), d.server.web.port.UsesTLS())
	d.server.console = console.New(consoleSource{daemon: d, v6: d.v6}, d.server.api, filepath.Join(d.dir, "console.json"), d.logger.Named("console"))
	if port := d.config.HTTP; port != nil {
		d.server.console.ExternalURL = port.ExternalURL
	}
}

// newPeerReporter returns the part that answers the requests of peers.
func (d *Daemon) newPeerReporter() *peerReporter {
	reporter := &peers.Reporter{
		QMgr:         d.qmgr,
		Role:         d.peerRole,
		MaxSampleAge: slowFormulas{d}.validity,
		Delay:        slowFormulas{d}.delay,
		Intents:      d.engine.Publishing,
		Latest:       d.source.Latest,
		LookUp:       d.source.LookUp,
		Service:      d.runner.Service,
	}
	return &peerReporter{
		qmgr:            d.qmgr,
		link:            d.link,
		reporter:        reporter,
		idle:            d.source,
		looker:          d.acting.mover.Looker(),
		hops:            hopStore(d.dir),
		witness:         d.acting.witness,
		drained:         actions.DrainsOf(d.engine).Current,
		notes:           d.checks.judge.queueNotes,
		protectionCheck: d.checks.protectionCheck,
		stored:          d.checks.member.Report,
	}
}
