package console

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/safejson"
)

// Inquirer fetches the data that samples lack. The context limits the time of every call.
type Inquirer interface {
	// Display runs a DISPLAY command on the daemon's queue manager. handles adds TYPE(HANDLE).
	Display(ctx context.Context, noun, name string, handles bool) ([]map[string]string, error)
	// Route reports where a message would go. It returns ErrElsewhere if the sender is not on this machine,
	// unless the query allows an estimate.
	Route(ctx context.Context, q RouteQuery) (*Route, error)
	// Neighbours lists the other queue managers on this machine.
	Neighbours() []string
	// Peers requests a path from the daemons that share a queue with this one, and from those of further members.
	Peers(ctx context.Context, path string, members ...string) []PeerAnswer
	// Members lists all members and peers.
	Members() []estate.Member
	// OwnReply returns this daemon's row for the table of members, or nil if Members lists its port.
	OwnReply() *estate.Reply[estate.Facts]
}

// ErrElsewhere is wrapped when this daemon cannot query a queue manager.
var ErrElsewhere = fmt.Errorf("%w: not known here", apitype.ErrNotFound)

// PeerAnswer is the response of another daemon.
type PeerAnswer struct {
	Address string
	Body    json.RawMessage
	Err     error
}

// RouteQuery describes a put.
type RouteQuery struct {
	From, Queue, Bind string
	QMgr              string // the queue manager that the application names, or ""
	Arriving          bool   // the message arrives over a cluster channel
	Estimate          bool   // the local queue manager's data may stand in for that of From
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
	QMgr     string             `json:"qmgr,omitempty"`     // the queue manager that the application names
	Arriving bool               `json:"arriving,omitempty"` // the message arrives over a cluster channel
	// Unknown lists the routing factors that the daemon cannot see. If there are any, chosen is an arbitrary
	// queue manager from share.
	Unknown []string `json:"unknown,omitempty"`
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
	routeTimeout     = 8 * time.Second // a route needs up to five commands, and runmqsc starts once for each
	maxCachedAnswers = 256             // the maximum number of cached answers
)

// answerCache lets concurrent pages share the answer to one query.
type answerCache struct {
	ttl time.Duration // 0 for answerTTL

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
	return cachedWithin(m, key, liveTimeout, fetch)
}

// cachedWithin is like cached, with a given timeout.
func cachedWithin[T any](m *answerCache, key string, timeout time.Duration, fetch func(context.Context) (T, error)) (T, error) {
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
	if time.Since(a.at) > cmp.Or(m.ttl, answerTTL) {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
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

// maxPeerEntries limits a peer's document; see safejson.CheckEntries.
const maxPeerEntries = 50_000

// peerDocuments requests a document as Inquirer.Peers does, and returns the valid responses.
func peerDocuments[T any](c *Console, path string, members ...string) []T {
	answers, _ := cached(&c.answers, fmt.Sprint("peers\x00", path, members), func(ctx context.Context) ([]PeerAnswer, error) {
		return c.source.Peers(ctx, path, members...), nil
	})
	var out []T
	for _, a := range answers {
		var doc T
		if a.Err == nil && safejson.Decode(a.Body, &doc, maxPeerEntries) == nil {
			out = append(out, doc)
		}
	}
	return out
}

// route finds out where a message would go. It first asks a queue manager on this machine. Unless localOnly is
// set, it then asks the peers, and finally estimates the route from the local queue manager's data.
func (c *Console) route(q RouteQuery, localOnly bool) (*Route, error) {
	ask := func() (*Route, error) {
		return cachedWithin(&c.answers, fmt.Sprintf("%#v", q), routeTimeout, func(ctx context.Context) (*Route, error) { return c.source.Route(ctx, q) })
	}
	r, err := ask()
	if err == nil || localOnly || !errors.Is(err, ErrElsewhere) {
		return r, err
	}
	for _, v := range peerDocuments[RoutingView](c, "/api/v1/routing?"+q.forPeer(), q.From) {
		if v.Route != nil && v.Route.From == q.From {
			return v.Route, nil
		}
	}
	q.Estimate = true
	return ask()
}

// senders lists the queue managers whose routing this daemon can show or estimate.
func (c *Console) senders(snap *snapshot, chosen string) []string {
	names := append([]string{snap.QMgr, chosen}, c.source.Neighbours()...)
	members, _ := c.display("CLUSQMGR", "*", false) // on error, omit the cluster's members
	for _, m := range members {
		if name := m["CLUSQMGR"]; name != "" && !strings.HasPrefix(name, "SYSTEM.") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
