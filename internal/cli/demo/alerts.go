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

// alertPrinter takes the place of Alertmanager in the playground. It prints each alert when it begins and ends.
type alertPrinter struct {
	timeline *timeline
	mu       sync.Mutex
	firing   map[string]bool // by labels; the daemons repeat their alerts
}

// alert has the fields of Alertmanager's API that the demo prints.
type alert struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	EndsAt      time.Time         `json:"endsAt"`
}

// serveAlerts runs an alertPrinter on a loopback port until stop is called.
func serveAlerts(t *timeline) (url string, stop func(), err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, fmt.Errorf("listen for alerts: %w", err)
	}
	server := &http.Server{Handler: &alertPrinter{timeline: t, firing: map[string]bool{}}, ReadTimeout: patience}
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
	if !p.timeline.inPlayground(time.Now()) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, a := range alerts {
		p.print(a)
	}
}

func (p *alertPrinter) print(a alert) {
	key, name, qmgr := fmt.Sprint(a.Labels), a.Labels["alertname"], a.Labels["qmgr"]
	fires := a.EndsAt.After(time.Now())
	switch {
	case fires == p.firing[key]:
	case fires:
		p.firing[key] = true
		p.timeline.printEvent("alert", qmgr, "alert %s (%s): %s", name, a.Labels["severity"], a.Annotations["summary"])
	default:
		delete(p.firing, key)
		p.timeline.printEvent("resolved", qmgr, "alert %s has ended", name)
	}
}
