package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/estate"
	"github.com/situationd/situationd/internal/httpapi"
)

// Inquirer fetches the data that samples lack. The context limits the time of every call.
type Inquirer interface {
	// Display runs a DISPLAY command on the daemon's queue manager. handles adds TYPE(HANDLE).
	Display(ctx context.Context, noun, name string, handles bool) ([]map[string]string, error)
	// Route reports where a message would go if it were put on the given queue manager. It returns
	// ErrElsewhere if that queue manager is not on this machine.
	Route(ctx context.Context, from, queue, bind string) (*Route, error)
	// Neighbours lists the other queue managers on this machine.
	Neighbours() []string
	// Peers requests a path from all other daemons of the cluster.
	Peers(ctx context.Context, path string) []PeerAnswer
	// Members asks all members and peers for their state. It returns nil if there are none.
	Members(ctx context.Context) *estate.Table
}

// ErrElsewhere is wrapped when this daemon cannot query a queue manager.
var ErrElsewhere = fmt.Errorf("%w: not known here", httpapi.ErrNotFound)

// PeerAnswer is the response of another daemon.
type PeerAnswer struct {
	Address string
	Body    json.RawMessage
	Err     error
}

// Route describes the routing of a message, in the format of `explain routing -o json`.
type Route struct {
	Queue    string             `json:"queue"`
	From     string             `json:"from"`
	Bind     string             `json:"bind"`
	Workload string             `json:"workload"`
	Steps    []RouteStep        `json:"steps"`
	Chosen   *string            `json:"chosen"` // null if a put would fail
	Share    map[string]float64 `json:"share"`
	Path     []string           `json:"path,omitempty"`
	Reason   string             `json:"reason,omitempty"` // the reason code that a put would get
	Notes    []string           `json:"notes,omitempty"`
}

// RouteStep is one step of the workload algorithm.
type RouteStep struct {
	Number     int             `json:"step"`
	Rule       string          `json:"rule"`
	Candidates []RouteInstance `json:"candidates"`
}

// RouteInstance is the result of one step for one instance.
type RouteInstance struct {
	QMgr    string `json:"qmgr"`
	Channel string `json:"channel,omitempty"`
	Value   string `json:"value"`
	Kept    bool   `json:"kept"`
	Why     string `json:"why"`
}

// Limits of the queries that pages make.
const (
	answerTTL        = 2 * time.Second // how long pages share an answer
	liveTimeout      = 2 * time.Second
	maxCachedAnswers = 256 // the maximum number of cached answers
)

// answerCache lets concurrent pages share the answer to one query.
type answerCache struct {
	mu      sync.Mutex
	answers map[string]*answer
}

type answer struct {
	mu    sync.Mutex
	at    time.Time
	value any
	err   error
}

// cached returns a recent answer, or calls fetch. fetch gets its own context, because the request that
// triggered it may be cancelled while others wait.
func cached[T any](m *answerCache, key string, fetch func(context.Context) (T, error)) (T, error) {
	m.mu.Lock()
	if m.answers == nil {
		m.answers = map[string]*answer{}
	}
	a := m.answers[key]
	if a == nil {
		if len(m.answers) >= maxCachedAnswers {
			clear(m.answers)
		}
		a = &answer{}
		m.answers[key] = a
	}
	m.mu.Unlock()
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.at) > answerTTL {
		ctx, cancel := context.WithTimeout(context.Background(), liveTimeout)
		defer cancel()
		a.value, a.err = fetch(ctx)
		a.at = time.Now()
	}
	value, _ := a.value.(T)
	return value, a.err
}

// display runs a DISPLAY command, or returns its cached answer.
func (c *Console) display(noun, name string, handles bool) ([]map[string]string, error) {
	key := noun + "\x00" + name
	if handles {
		key += "\x00handles"
	}
	return cached(&c.answers, key, func(ctx context.Context) ([]map[string]string, error) {
		return c.source.Display(ctx, noun, name, handles)
	})
}

// peerDocuments requests a document from all peers, and returns the valid responses.
func peerDocuments[T any](c *Console, path string) []T {
	answers, _ := cached(&c.answers, "peers\x00"+path, func(ctx context.Context) ([]PeerAnswer, error) {
		return c.source.Peers(ctx, path), nil
	})
	var out []T
	for _, a := range answers {
		var doc T
		if a.Err == nil && json.Unmarshal(a.Body, &doc) == nil {
			out = append(out, doc)
		}
	}
	return out
}

// route finds out where a message would go. It asks a queue manager on this machine, or else a peer unless
// localOnly is set.
func (c *Console) route(from, queue, bind string, localOnly bool) (*Route, error) {
	key := "route\x00" + from + "\x00" + queue + "\x00" + bind
	r, err := cached(&c.answers, key, func(ctx context.Context) (*Route, error) { return c.source.Route(ctx, from, queue, bind) })
	if err == nil || localOnly || !errors.Is(err, ErrElsewhere) {
		return r, err
	}
	for _, v := range peerDocuments[RoutingView](c, "/api/v1/routing?"+routeQuery(from, queue, bind)) {
		if v.Route != nil && v.Route.From == from {
			return v.Route, nil
		}
	}
	return nil, err
}

// senders lists the queue managers whose routing this daemon can show.
func (c *Console) senders(snap *snapshot) []string {
	names := append([]string{snap.QMgr}, c.source.Neighbours()...)
	for _, v := range peerDocuments[ClusterView](c, "/api/v1/cluster?first_hand=yes") {
		names = append(names, v.QMgr)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
