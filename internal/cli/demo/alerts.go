package demo

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"
)

// maxAlertBatch limits the body of one request of a daemon.
const maxAlertBatch = 4 << 20

// alertPrinter takes the place of Alertmanager. It prints each alert when it begins, and in the playground also
// when it ends.
type alertPrinter struct {
	narrator *narrator
	mu       sync.Mutex
	firing   map[string]bool       // by labels; the daemons repeat their alerts
	received map[*playedQueue]bool // the queues whose rule has alerted on deadQM
	muted    bool
}

func newAlertPrinter(n *narrator) *alertPrinter {
	return &alertPrinter{narrator: n, firing: map[string]bool{}, received: map[*playedQueue]bool{}}
}

// alert has the fields of Alertmanager's API that the demo prints.
type alert struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	EndsAt      time.Time         `json:"endsAt"`
}

// serve receives alerts on a loopback port until stop is called.
func (p *alertPrinter) serve() (url string, stop func(), err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, fmt.Errorf("listen for alerts: %w", err)
	}
	server := &http.Server{Handler: p, ReadTimeout: patience}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // the daemons warn if it fails
	stop = func() {
		_ = server.Close()
		serving.Wait()
	}
	return "http://" + listener.Addr().String(), stop, nil
}

func (p *alertPrinter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost { // doctor checks that the address answers
		return
	}
	var alerts []alert
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxAlertBatch)).Decode(&alerts); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, a := range alerts {
		p.print(a)
	}
}

func (p *alertPrinter) print(a alert) {
	key := fmt.Sprint(a.Labels)
	name := a.Labels["alertname"]
	qmgr := a.Labels["qmgr"]
	fires := a.EndsAt.After(time.Now())
	switch {
	case p.muted, fires == p.firing[key]:
	case fires:
		p.firing[key] = true
		q := p.narrator.queueOf(name, a.Labels["queue"])
		if q != nil && qmgr == deadQM {
			p.received[q] = true
		}
		p.narrator.printAlert(q, a)
	default:
		delete(p.firing, key)
		if p.narrator.inPlayground(time.Now()) {
			p.narrator.printEvent("resolved", qmgr, "alert %s has ended", name)
		}
	}
}

func (p *alertPrinter) hasReceived(q *playedQueue) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.received[q]
}

// mute drops all further alerts.
func (p *alertPrinter) mute() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.muted = true
}
