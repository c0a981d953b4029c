package notify

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/internal/util/redact"
)

// Alertmanager is one receiver of alerts. Each one gets every alert.
type Alertmanager struct {
	URL string // the base URL, without /api/v2/alerts
	// HTTP is the client configuration, or nil for the default.
	HTTP    *config.HTTPClientConfig
	Timeout time.Duration // the limit for one POST; 0 means 10s
	// Client overrides HTTP, for tests.
	Client *http.Client
}

// Options configure a Notifier. Source is required.
type Options struct {
	// Paused reports that another daemon currently sends the alerts of this queue manager. The Notifier then
	// resolves only the alerts that this disproves, such as Blind, and sends nothing else. It may be nil.
	Paused   func() bool
	Managers []Alertmanager
	// AlwaysKnown selects the alerts that are resolved even while the Source's list is incomplete. A pause
	// resolves them too, unless they are about a process or a probe. It may be nil.
	AlwaysKnown func(labels map[string]string) bool
	// Labels are added to every alert that has no value of its own for them.
	Labels map[string]string
	Source Source
	Store  Store // nil: alerts are not kept across restarts
	Logger hclog.Logger
}

// Notifier sends the open alerts to every Alertmanager, repeats them while they are open, and resolves
// them.
type Notifier struct {
	opt     Options
	log     hclog.Logger
	senders []*sender
	table   *alertTable
	kick    chan struct{}
	saving  filework.Task
}

// New returns a Notifier with the previously sent alerts from its store.
func New(opt Options) (*Notifier, error) {
	if opt.Logger == nil {
		opt.Logger = hclog.NewNullLogger()
	}
	n := &Notifier{opt: opt, log: opt.Logger, kick: make(chan struct{}, 1)}
	var stored []SentAlert
	if opt.Store != nil {
		var err error
		if stored, err = opt.Store.LoadAlerts(); err != nil {
			return nil, err
		}
	}
	n.table = newAlertTable(stored)
	n.table.alwaysKnown = opt.AlwaysKnown
	for i, m := range opt.Managers {
		s, err := newSender(m, opt.Logger)
		if err != nil {
			return nil, fmt.Errorf("alertmanagers[%d]: %w", i, redact.Error(err, m.URL))
		}
		if slices.ContainsFunc(n.senders, func(o *sender) bool { return o.name == s.name }) {
			s.name = fmt.Sprintf("%s (%d)", s.name, i+1) // the addresses differ in their hidden parts, and the name is a metric's label
		}
		n.senders = append(n.senders, s)
	}
	return n, nil
}

func newSender(m Alertmanager, log hclog.Logger) (*sender, error) {
	u, err := url.Parse(m.URL)
	if err != nil {
		return nil, fmt.Errorf("url: %w", err)
	}
	if (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" {
		return nil, fmt.Errorf("url %q: write http://HOST:PORT or https://HOST:PORT", m.URL)
	}
	s := &sender{
		name: redact.Address(m.URL), client: m.Client, timeout: m.Timeout, log: log,
		url:   strings.TrimSuffix(u.String(), "/") + "/api/v2/alerts",
		ready: make(chan struct{}, 1), waiting: map[string]apiAlert{}, refused: map[string]string{},
	}
	if s.timeout <= 0 {
		s.timeout = 10 * time.Second
	}
	if s.client != nil {
		return s, nil
	}
	cfg := config.DefaultHTTPClientConfig
	if m.HTTP != nil {
		cfg = *m.HTTP
	}
	if s.client, err = NewClient(&cfg, "alertmanager"); err != nil {
		return nil, err
	}
	return s, nil
}

// SendOnce posts one alert to an Alertmanager, and does not try again. The alert expires after some minutes.
func SendOnce(ctx context.Context, m Alertmanager, a Alert) error {
	s, err := newSender(m, hclog.NewNullLogger())
	if err != nil {
		return redact.Error(err, m.URL)
	}
	defer s.client.CloseIdleConnections()
	batch, _ := newAlertTable(nil).update(time.Now(), []Alert{a}, true)
	_, err = s.post(ctx, batch)
	return err
}

// Kick makes the Notifier check the open alerts now. Otherwise it checks them every minute.
func (n *Notifier) Kick() {
	select {
	case n.kick <- struct{}{}:
	default:
	}
}

// Run sends alerts until ctx ends. It does not resolve open alerts at the end, so they time out if the
// daemon does not come back.
func (n *Notifier) Run(ctx context.Context) error {
	defer n.saving.Wait()
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // otherwise a panic would wait for the senders, and the daemon would live on without alerts
	for _, s := range n.senders {
		wg.Go(func() { s.run(ctx) })
	}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-n.kick:
		case <-timer.C:
		}
		if n.opt.Paused != nil && n.opt.Paused() {
			n.handOver(time.Now())
			timer.Reset(pausePollInterval)
			continue
		}
		now := time.Now()
		n.tick(now)
		timer.Reset(n.table.untilNextSend(now))
	}
}

// pausePollInterval is how often a paused Notifier checks whether it may send again.
const pausePollInterval = 5 * time.Second

func (n *Notifier) tick(now time.Time) {
	open, known := n.opt.Source.OpenAlerts(now)
	forgot := n.table.forgetResolved(n.isPending)
	send, changed := n.table.update(now, withLabels(open, n.opt.Labels), known)
	if changed || forgot {
		n.save()
	}
	for _, s := range n.senders {
		s.add(send)
	}
}

func (n *Notifier) isPending(id string) bool {
	return slices.ContainsFunc(n.senders, func(s *sender) bool { return s.isPending(id) })
}

// handOver marks the open alerts as resolved, so that they do not fire again after a restart.
func (n *Notifier) handOver(now time.Time) {
	send, changed := n.table.handOver(now)
	if changed {
		n.save()
	}
	for _, s := range n.senders {
		s.add(send)
	}
}

func (n *Notifier) save() {
	if n.opt.Store == nil {
		return
	}
	alerts := n.table.all()
	n.saving.Run(func() {
		if err := n.opt.Store.SaveAlerts(alerts); err != nil {
			n.log.Error("alerts could not be stored", "error", err)
		}
	})
}

// ManagerStats are the counters of one Alertmanager.
type ManagerStats struct {
	URL      string // without a password
	Sent     uint64 // alerts that it accepted
	Errors   uint64 // failed POSTs
	Dropped  uint64 // alerts dropped because the queue was full
	Rejected uint64 // alerts that it rejected
	Queued   int
	Latency  time.Duration // the duration of the last POST that got a response
	Err      string        // the error of the last POST, or ""
	// Refused is the name of an alert to which it answers with an error, or "". It may take the others.
	Refused string
	// ClockOffset is not 0 while the times of alerts are corrected.
	ClockOffset ClockOffset
	// FailingSince is when the POSTs began to fail. It is zero if the last one was delivered, and no open alert is rejected.
	FailingSince time.Time
}

// Stats returns a copy of the counters, in the order of the Alertmanagers.
func (n *Notifier) Stats() []ManagerStats {
	out := make([]ManagerStats, len(n.senders))
	for i, s := range n.senders {
		out[i] = s.snapshot()
	}
	return out
}
