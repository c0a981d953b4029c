package simtest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/httpapi"
)

// simDaemon is one life of a daemon, from its start to its stop or death.
type simDaemon struct {
	h        *host
	life     int
	data     string
	disk     *disk
	moves    *moveTracker
	app      *daemon.Daemon
	api      http.Handler
	cancel   context.CancelFunc
	alive    atomic.Bool // once this is false, the daemon's calls and writes have no effect
	dead     chan struct{}
	conns    []*simConn // owned by the driver
	over     bool       // Run has returned; owned by the driver
	stopping bool
	drawing  sync.Mutex
	drawn    map[string]int    // number of random draws, by purpose
	views    map[string][]view // by queue: the instances that the repository reported
}

// data returns the data folder of one life. It starts as a copy of the disk at the end of the previous life.
func (h *host) data(life int) string {
	return filepath.Join(h.w.dir, fmt.Sprintf("%s.%d", h.name, life))
}

// startDaemon starts the daemon's next life on the data that the previous one left.
func (h *host) startDaemon() {
	w := h.w
	h.lives++
	d := &simDaemon{h: h, life: h.lives, data: h.data(h.lives), dead: make(chan struct{}), views: map[string][]view{}, drawn: map[string]int{}}
	h.maybeJumpClock(d.data)
	d.disk, d.moves = newDisk(d), newMoveTracker(d)
	d.alive.Store(true)
	cfg := config.Default()
	cfg.QueueManager.Name, cfg.RulePatterns, cfg.Rules = h.name, []string{h.rules}, []string{h.rules}
	cfg.QueueManager.Hosted.Workload = "modern"
	cfg.Alertmanagers = []config.Endpoint{config.NewEndpoint("http://am.example")}
	cfg.MQSCAllow = []string{"ALTER"}
	cfg.Limits = w.params.limits
	if w.params.peers {
		for _, o := range w.hosts {
			if o != h {
				cfg.Peers = append(cfg.Peers, config.NewEndpoint("http://"+o.name+".example"))
			}
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	d.cancel = cancel
	a, err := daemon.New(ctx, daemon.Options{
		Config: &cfg, Data: d.data, Logger: d.logger(),
		Outside: &daemon.Outside{Dial: d.dial, HTTP: transport{d}, Programs: programs{d}, Disk: d.disk.wrap, Samples: h.samples},
	})
	if states, _ := datadir.FindStates(d.data); errors.Is(err, daemon.ErrBadFiles) && len(states) == 0 {
		// Only a daemon that has never run ends for a broken rule file. Try again later, as an operator would.
		d.disk.end()
		cancel()
		h.restartLater()
		return
	}
	if err != nil {
		w.fail("the daemon of %s does not start: %v", h.name, err)
		cancel()
		return
	}
	d.app = a
	d.api = httpapi.NewHandler(a.API(), http.NotFoundHandler(), func(*http.Request) (string, bool) { return "", false }, hclog.NewNullLogger())
	h.daemon = d
	w.mu.Lock()
	w.running[h.name] = d
	w.mu.Unlock()
	w.note("daemon %s starts, life %d", h.name, d.life)
	w.touched = true
	w.goroutines.Go(func() {
		err := a.Run(ctx)
		err = errors.Join(err, a.Close())
		if err != nil && d.alive.Load() {
			w.fail("the daemon of %s ended: %v", h.name, err)
		}
		d.disk.end()
		w.onDriver(h.number, "over", func() {
			d.over = true
			if err := os.RemoveAll(d.data); err != nil {
				w.fail("%v", err)
			}
			if h.daemon == d {
				h.daemon = nil
			}
		})
	})
}

// logger returns a logger that writes to the run's log, if there is one.
func (d *simDaemon) logger() hclog.Logger {
	if d.h.w.text == nil {
		return hclog.NewNullLogger()
	}
	return hclog.New(&hclog.LoggerOptions{Name: d.h.name, Output: logText{d.h.w}, Level: hclog.Debug, DisableTime: true})
}

type logText struct{ w *world }

func (l logText) Write(b []byte) (int, error) {
	l.w.printf("%s", b[:max(0, len(b)-1)])
	return len(b), nil
}

// kill ends the daemon at once. Written data stays on the disk; if power is set, unsynced data may be lost.
// Only the driver may call it.
func (d *simDaemon) kill(power bool) {
	if d.disk.die(power) {
		if power {
			d.h.linesLost = append(d.h.linesLost, time.Now())
		}
		d.afterDeath("killed")
	}
}

// afterDeath closes a dead daemon's connections and schedules its next life.
func (d *simDaemon) afterDeath(how string) {
	w := d.h.w
	w.note("daemon %s %s in life %d", d.h.name, how, d.life)
	close(d.dead)
	d.ownPendingValues()
	for _, in := range d.h.queues {
		in.onDaemonDeath(time.Now())
	}
	for _, l := range d.conns {
		l.sess.Close(true)
	}
	d.cancel()
	w.touched = true
	if d.h.daemon == d {
		d.h.daemon = nil
	}
	d.h.restartLater()
}

// restartLater starts the daemon again after a random delay.
func (h *host) restartLater() {
	h.w.cluster.After(h.w.between(100*time.Millisecond, h.w.params.daemonDown), func() {
		if h.daemon == nil {
			h.startDaemon()
		}
	})
}

// stop shuts the daemon down normally.
func (d *simDaemon) stop() {
	d.h.w.printf("daemon %s is stopped", d.h.name)
	d.cancel()
	d.h.w.touched = true
}
