package accept

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The rules of the test. MAXDEPTH opens and clears them, because every connect mode can change it.
const (
	clearRules = "MAXDEPTH(1000)"
	openRules  = "MAXDEPTH(1001)"
	rules      = `version: 3
defaults: {sample: %s}
situations:
  - name: AcceptPut
    watch: {queue: SITD.TEST.LOWER}
    formula: MAXDEPTH == 1001
    for: 1 sample
    actions: [{put: DISABLED, allow_last: true}]
    on_clear: revert
  - name: AcceptPriority
    watch: {queue: [SITD.TEST.LOWER, SITD.TEST.ROUTE]}
    formula: MAXDEPTH == 1001
    for: 1 sample
    actions: [{priority: 0, useq: any, allow_last: true}]
    on_clear: revert
  - name: AcceptMove
    watch: {queue: [SITD.TEST.MOVE, SITD.TEST.ALIAS, SITD.TEST.ROUTE, SITD.TEST.BIND, "SITD.TEST.MANY.*"]}
    formula: MAXDEPTH == 1001 and READY_ELSEWHERE > 0
    for: 1 sample
    actions: [{event: "a rule that watches the queue"}]
  - name: AcceptTimes
    watch: {queue: SITD.TEST.LOWER}
    formula: LGETAGE > 999999
    for: 1 sample
    actions: [{event: "a rule that needs the time of the last get"}]
`
)

// define creates the queues of the test, and starts the daemon.
func (r *run) define(ctx context.Context) (string, error) {
	var clusters []string
	if r.Other != nil && r.Moves {
		var err error
		if clusters, err = r.sharedClusters(ctx); err != nil {
			return "", err
		}
		r.cluster = clusters[0]
	}
	for _, site := range []*Site{r.Site, r.Other} {
		if site == r.Site || r.cluster != "" {
			if err := r.adoptLeftovers(ctx, site); err != nil {
				return "", err
			}
		}
	}
	if err := r.create(ctx, object{r.Site, "QLOCAL", lowerQueue}, clearRules+" MONQ(MEDIUM) PUT(ENABLED) CLWLPRTY(5) CLWLUSEQ(LOCAL)"); err != nil {
		return "", err
	}
	if err := r.create(ctx, object{r.Site, "QLOCAL", statusQueue}, clearRules+" MONQ(MEDIUM)"); err != nil {
		return "", err
	}
	made := lowerQueue + " and " + statusQueue
	if r.cluster != "" {
		for _, site := range []*Site{r.Other, r.Site} {
			if err := r.defineClustered(ctx, site); err != nil {
				return "", err
			}
		}
		made += "; " + moveQueue + ", " + routeQueue + ", " + bindQueue + " and " + aliasQueue + " in cluster " + r.cluster + " on " + r.Site.Name + " and " + r.Other.Name
	}
	if len(r.reused) > 0 {
		made += "; reused, since they are open: " + strings.Join(r.reused, ", ")
	}
	if err := r.Daemon.Start(ctx, r.rules, true); err != nil {
		return "", err
	}
	return made, r.awaitSample(ctx, r.Daemon)
}

// awaitSample waits for the first sample of a daemon.
func (r *run) awaitSample(ctx context.Context, d Daemon) error {
	return r.until(ctx, "the daemon's first sample", func() (bool, string) {
		_, ok := d.Queue(lowerQueue)
		return ok, "the daemon doesn't know " + lowerQueue + " " + d.Trouble(lowerQueue)
	})
}

// sharedClusters returns the clusters that both queue managers are in.
func (r *run) sharedClusters(ctx context.Context) ([]string, error) {
	in := map[string]int{}
	for _, site := range []*Site{r.Site, r.Other} {
		rows, err := site.Command(ctx, "DISPLAY CLUSQMGR('"+site.Name+"') CLUSTER")
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			in[row["CLUSTER"]]++
		}
	}
	var both []string
	for cluster, n := range in {
		if n == 2 {
			both = append(both, cluster)
		}
	}
	if len(both) == 0 {
		return nil, fmt.Errorf("%s and %s are in no cluster together", r.Site.Name, r.Other.Name)
	}
	slices.Sort(both)
	return both, nil
}

// defineClustered defines the cluster queues on one queue manager. The queue manager under test gets the
// lower priority on the alias, as after a lowering, and the higher priority on the route queue.
func (r *run) defineClustered(ctx context.Context, site *Site) error {
	clustered, priority := "CLUSTER('"+r.cluster+"') DEFBIND(NOTFIXED) DEFPSIST(YES)", " CLWLPRTY(5)"
	route := " CLWLPRTY(3) CLWLUSEQ(ANY)"
	if site == r.Site {
		priority, route = " CLWLPRTY(0)", " "+strings.Join(routeUp, " ")
	}
	return errors.Join(
		r.create(ctx, object{site, "QLOCAL", moveQueue}, clearRules+" MONQ(MEDIUM) CLWLUSEQ(LOCAL) "+clustered),
		r.create(ctx, object{site, "QLOCAL", routeQueue}, clearRules+" "+clustered+route),
		r.create(ctx, object{site, "QLOCAL", bindQueue}, clearRules+" CLWLUSEQ(ANY) "+clustered),
		r.create(ctx, object{site, "QLOCAL", baseQueue}, clearRules+" CLWLUSEQ(ANY)"),
		r.create(ctx, object{site, "QALIAS", aliasQueue}, "TARGET('"+baseQueue+"') "+clustered+priority),
	)
}

// reading checks that the daemon sees messages and readers come and go.
func (r *run) reading(ctx context.Context) (string, error) {
	if r.Site.Connect == nil {
		if q, _ := r.Daemon.Queue(lowerQueue); q.Depth != 0 || q.Readers != 0 {
			return "", fmt.Errorf("the daemon sees %s of an empty queue", depthAndReaders(q.Depth, q.Readers))
		}
		return "no messages and no readers; this kind of connection cannot put any", nil
	}
	conn, err := r.Site.Connect(ctx)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Disconnect(context.WithoutCancel(ctx)) }() // the queue manager cleans up
	for i := range 3 {
		msg := local.Message{MD: mqi.NewMD(), Body: []byte(strconv.Itoa(i))}
		if _, err := conn.Put1(ctx, mqi.OD{ObjectName: lowerQueue}, &msg, mqi.PMO{}); err != nil {
			return "", err
		}
	}
	reader, _, err := conn.Open(ctx, mqi.OD{ObjectName: lowerQueue}, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		return "", err
	}
	if err := r.sees(ctx, 3, 1); err != nil {
		return "", err
	}
	for range 3 {
		if _, err := conn.Get(ctx, reader, mqi.MD{}, mqi.GMO{}); err != nil {
			return "", err
		}
	}
	if err := conn.Close(ctx, reader, 0); err != nil {
		return "", err
	}
	return "the daemon saw 3 messages and a reader appear and disappear", r.sees(ctx, 0, 0)
}

func (r *run) sees(ctx context.Context, depth, readers int) error {
	return r.until(ctx, depthAndReaders(depth, readers), func() (bool, string) {
		q, ok := r.Daemon.Queue(lowerQueue)
		return ok && q.Depth == depth && q.Readers == readers, "the daemon sees " + depthAndReaders(q.Depth, q.Readers)
	})
}

// switchRules opens or clears the rules of a queue, and waits for the values that the daemon must then set.
func (r *run) switchRules(ctx context.Context, queue, to string, want []string) error {
	if err := (object{r.Site, "QLOCAL", queue}).command(ctx, "ALTER", to); err != nil {
		return err
	}
	return r.shows(ctx, queue, want...)
}

var (
	down = []string{"PUT(DISABLED)", "CLWLPRTY(0)", "CLWLUSEQ(ANY)"}
	up   = []string{"PUT(ENABLED)", "CLWLPRTY(5)", "CLWLUSEQ(LOCAL)"}
)

func (r *run) lower(ctx context.Context) error {
	return r.switchRules(ctx, lowerQueue, openRules, down)
}

func (r *run) restore(ctx context.Context) error {
	return r.switchRules(ctx, lowerQueue, clearRules, up)
}

func (r *run) lowering(ctx context.Context) (string, error) {
	return strings.Join(down, " "), r.lower(ctx)
}

func (r *run) restoring(ctx context.Context) (string, error) {
	return strings.Join(up, " "), r.restore(ctx)
}

// takeover checks that a daemon without state restores the values that another one lowered.
func (r *run) takeover(ctx context.Context) (string, error) {
	if !r.Records {
		return "", skip("the daemon keeps no records in an embedded queue manager; it stores its state beside that queue manager's data")
	}
	if err := r.lower(ctx); err != nil {
		return "", err
	}
	if err := errors.Join(r.Daemon.Stop(), r.Daemon.Start(ctx, r.rules, true)); err != nil {
		return "", err
	}
	return "restored from nothing but the records in " + r.Site.Name, r.restore(ctx)
}

// restarted checks that lowered values survive a restart of the queue manager, and are restored.
func (r *run) restarted(ctx context.Context) (string, error) {
	if r.Restart == nil {
		return "", skip("to run this step, give a command that restarts the queue manager with --restart COMMAND")
	}
	if err := r.lower(ctx); err != nil {
		return "", err
	}
	seen, err := r.watchRestart(ctx)
	if err != nil {
		return "", fmt.Errorf("--restart: %w", err)
	}
	if err := r.shows(ctx, lowerQueue, down...); err != nil {
		return "", err
	}
	return "the lowered values survived the restart, and were then restored; " + seen, r.restore(ctx)
}

// watchRestart runs the restart command, and returns the error that the daemon saw while the queue manager
// was down.
func (r *run) watchRestart(ctx context.Context) (seen string, err error) {
	done := make(chan error, 1)
	go func() { done <- r.Restart(ctx) }()
	tick := time.NewTicker(minPoll)
	defer tick.Stop()
	for seen = "the daemon did not notice the stop"; ; {
		select {
		case err := <-done:
			return seen, err
		case <-tick.C:
			if err := r.Daemon.Disconnected(); err != nil {
				seen = "during the stop: " + err.Error()
			}
		}
	}
}

func depthAndReaders(depth, readers int) string {
	return wording.Count(depth, "message") + " and " + wording.Count(readers, "reader")
}
