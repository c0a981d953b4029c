package actions

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// editWorld is a world with a real runner and state file, whose rule file can be edited. The queue starts with rank
// and priority 5. Programs, commands and webhooks fail if their text has "bad", and take 5 s if it has "slow".
type editWorld struct {
	*world
	*situations.Runner
	defaultItems
	rules    *rule.Set
	stopBoth func()
	effects  []string // guarded by world.mu
	lastBody string   // of a webhook; guarded too
	// onEffect and onEdge, if set, run under that lock.
	onEffect func(effect string)
	onEdge   func(*rule.Intent)
}

// defaultItems embeds NoItems one level deeper than the Runner, whose methods therefore win.
type defaultItems struct{ NoItems }

func newEditWorld(t *testing.T) *editWorld {
	t.Helper()
	w := &editWorld{world: newWorld(t)}
	w.db = openTestDB(t, filepath.Join(t.TempDir(), "state.db"))
	w.values[attrRank], w.values[attrPriority] = "5", "5"
	w.others[0].ClwlRank, w.others[0].ClwlPrty = 5, 5
	w.onSet = func(call setCall) {
		for _, v := range call.values {
			w.addEffect(v.Attr + "=" + v.Value)
		}
	}
	t.Cleanup(func() { w.stopBoth() })
	return w
}

// ruleFile returns rules with one situation that is open without a reader. keys completes or overrides its keys.
// Without keys, there is no situation.
func ruleFile(t testing.TB, keys string) *rule.Set {
	t.Helper()
	if keys != "" {
		for _, standard := range []string{"name: S", "watch: {queue: DCQ1}", "formula: IPPROCS == 0", "sample: 1s", "for: 1 sample", "alert: {severity: warning}"} {
			if key, _, _ := strings.Cut(standard, " "); !strings.Contains(keys, key) {
				keys += ", " + standard
			}
		}
		keys = "{" + keys + "}"
	}
	rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte("version: 3\nsituations: [" + keys + "]\n")})
	if rules == nil {
		t.Fatalf("%s: %v", keys, problems)
	}
	return rules
}

func (w *editWorld) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

// startWith ends the daemon if it runs, and starts it with these rules.
func (w *editWorld) startWith(rules *rule.Set) {
	if w.stopBoth != nil {
		w.stopBoth()
	}
	g := &crashSwitch{countdown: -1}
	w.crasher, w.rules = g, rules
	var err error
	w.engine, err = New(Options{
		QMgr: localQueue.QMgr, Manager: &fakeManager{w: w.world, g: g}, Journal: crashingJournal{w.journal, g}, Store: crashingDB{w.db, g},
		Mover: w.mover, Programs: editPorts{w}, Commands: editPorts{w}, Hooks: editPorts{w}, Items: w, Drain: time.Millisecond,
		Overruled: func(keys []rule.Key) { w.Overrule(keys) },
	})
	must(w.t, err)
	w.Runner, err = situations.New(situations.Options{QMgr: localQueue.QMgr, Rules: rules, Source: editPorts{w}, Store: w.db, Sink: editSink{w.engine, w}})
	must(w.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { must(w.t, w.engine.Run(ctx)) })
	running.Go(func() { must(w.t, w.Run(ctx)) })
	w.stopBoth = func() {
		cancel()
		running.Wait()
	}
	synctest.Wait()
}

func (w *editWorld) crashAndStartWith(rules *rule.Set) {
	w.crasher.kill()
	w.startWith(rules)
}

func (w *editWorld) reloadWith(rules *rule.Set) {
	w.change(func() { w.rules = rules })
	w.Reload(rules)
	synctest.Wait()
}

func (w *editWorld) addEffect(effect string) {
	w.effects = append(w.effects, effect)
	if w.onEffect != nil {
		w.onEffect(effect)
	}
}

func (w *editWorld) takeEffects() (list []string) {
	w.change(func() { list, w.effects = w.effects, nil })
	return list
}

func (w *editWorld) IsDisabled(name string) (is bool) {
	w.change(func() {
		is = slices.ContainsFunc(w.rules.Situations, func(s *rule.Situation) bool { return s.Name == name && !s.Enabled })
	})
	return is
}

type editSink struct {
	*Engine
	w *editWorld
}

func (s editSink) Dispatch(ctx context.Context, intents []rule.Intent) {
	for i := range intents {
		if s.w.onEdge != nil {
			s.w.change(func() { s.w.onEdge(&intents[i]) })
		}
	}
	s.Engine.Dispatch(ctx, intents)
}

type editPorts struct{ w *editWorld }

func (p editPorts) Sample(context.Context) (*sample.Observation, error) {
	return p.w.observation(), nil
}

func (p editPorts) Command(ctx context.Context, text string) error {
	p.w.change(func() { p.w.addEffect(text) })
	if strings.Contains(text, "slow") {
		select {
		case <-time.After(5 * time.Second):
		case <-ctx.Done():
			return fmt.Errorf("interrupted: %w", ctx.Err())
		}
	}
	if strings.Contains(text, "bad") {
		return errors.New("refused")
	}
	return nil
}

func (p editPorts) Post(ctx context.Context, address, _ string, body []byte) error {
	p.w.change(func() { p.w.lastBody = string(body) })
	return p.Command(ctx, address)
}

func (p editPorts) Run(ctx context.Context, prog program.Program, _ func(program.Process)) program.Ended {
	err := p.Command(ctx, strings.Join(prog.Args, " "))
	return program.Ended{Err: err, Killed: ctx.Err() != nil}
}

func (editPorts) End(string, *program.Process) {}
