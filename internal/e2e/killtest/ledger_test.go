package killtest

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"sync"
	"testing"
)

// outcome is the result of a request, as far as the application knows it.
type outcome byte

const (
	unknown outcome = iota // the request was sent, but no reply came
	done                   // the request was acknowledged
	undone                 // backed out or never committed, so it must have no effect
)

// unit is one unit of work, or one put outside syncpoint.
type unit struct {
	outcome outcome
	bodies  []string
}

// ledger records the puts and gets of a test's applications, with their outcomes.
type ledger struct {
	mu    sync.Mutex
	puts  []*unit            // under syncpoint; each body also has an entry on the put log
	plain []*unit            // puts outside syncpoint, one body each
	gets  map[string][]*unit // under syncpoint, per queue manager
}

func newLedger() *ledger { return &ledger{gets: map[string][]*unit{}} }

func (b *ledger) setOutcome(u *unit, f outcome) {
	b.mu.Lock()
	defer b.mu.Unlock()
	u.outcome = f
}

func (b *ledger) addPut(plain bool, bodies ...string) *unit {
	u := &unit{bodies: bodies}
	b.mu.Lock()
	defer b.mu.Unlock()
	if plain {
		b.plain = append(b.plain, u)
	} else {
		b.puts = append(b.puts, u)
	}
	return u
}

func (b *ledger) addGet(qmgr string, bodies ...string) *unit {
	u := &unit{bodies: bodies}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gets[qmgr] = append(b.gets[qmgr], u)
	return u
}

// countBodies returns the number of bodies in the units that have the outcome f.
func countBodies(units []*unit, f outcome) (n int) {
	for _, u := range units {
		if u.outcome == f {
			n += len(u.bodies)
		}
	}
	return n
}

// audit is the result of comparing a ledger with the log queues on the queue managers.
type audit struct {
	put, read     int
	lost, twice   []string
	phantom       []string // read but never put
	halfPut       []string // in a unit of work that took effect only in part
	forgotten     []string // in an acknowledged commit that had no effect
	unwanted      []string // backed out but present anyway
	unknownBodies int      // puts outside syncpoint that got no reply
}

func (v *audit) ok() bool {
	return len(v.lost)+len(v.twice)+len(v.phantom)+len(v.halfPut)+len(v.forgotten)+len(v.unwanted) == 0
}

// add merges w into v.
func (v *audit) add(w *audit) {
	v.put, v.read, v.unknownBodies = v.put+w.put, v.read+w.read, v.unknownBodies+w.unknownBodies
	v.lost, v.twice, v.phantom = append(v.lost, w.lost...), append(v.twice, w.twice...), append(v.phantom, w.phantom...)
	v.halfPut, v.forgotten, v.unwanted = append(v.halfPut, w.halfPut...), append(v.forgotten, w.forgotten...), append(v.unwanted, w.unwanted...)
}

func (v *audit) report(t *testing.T) {
	t.Helper()
	t.Logf("%d bodies put, %d read, %d lost, %d twice, %d unanswered",
		v.put, v.read, len(v.lost), len(v.twice), v.unknownBodies)
	for _, x := range []struct {
		what string
		list []string
	}{
		{"lost", v.lost}, {"read twice", v.twice}, {"read and never put", v.phantom},
		{"in a partly committed unit of puts", v.halfPut},
		{"committed but missing", v.forgotten}, {"backed out but present", v.unwanted},
	} {
		if len(x.list) > 0 {
			t.Errorf("%s: %d, such as %s", x.what, len(x.list), strings.Join(x.list[:min(len(x.list), 10)], " "))
		}
	}
}

// compare checks the ledger against the log queues, which the units of work wrote themselves. putLog has the
// ids of all committed puts, and readLogs those of all committed gets, per queue manager. left has the ids of
// the messages that are still on queues.
func (b *ledger) compare(putLog []string, readLogs map[string][]string, left []string) *audit {
	b.mu.Lock()
	defer b.mu.Unlock()
	v := &audit{}
	must, may := map[string]bool{}, map[string]bool{}
	logged := map[string]bool{}
	for _, id := range putLog {
		must[id], logged[id] = true, true
	}
	v.checkPutUnits(b.puts, logged)
	for _, u := range b.plain {
		switch u.outcome {
		case done:
			must[u.bodies[0]] = true
		case unknown:
			may[u.bodies[0]] = true
			v.unknownBodies++
		}
	}
	seen := map[string]int{}
	for _, qmgr := range sortedKeys(readLogs) {
		here := map[string]bool{}
		for _, id := range readLogs[qmgr] {
			here[id] = true
			seen[id]++
			v.read++
		}
		// A partly committed unit of gets needs no check here: its messages show up as read twice or lost.
		for _, u := range b.gets[qmgr] {
			if u.outcome == done && missing(u, here) > 0 {
				v.forgotten = append(v.forgotten, u.bodies...)
			}
		}
	}
	for _, id := range left {
		seen[id]++
	}
	v.put = len(must)
	for id := range must {
		if seen[id] == 0 {
			v.lost = append(v.lost, id)
		}
	}
	for id, n := range seen {
		if n > 1 {
			v.twice = append(v.twice, id)
		}
		if !must[id] && !may[id] {
			v.phantom = append(v.phantom, id)
		}
	}
	return v
}

// checkPutUnits checks that each unit of work took effect completely or not at all, and in line with its outcome.
func (v *audit) checkPutUnits(units []*unit, happened map[string]bool) {
	for _, u := range units {
		n := missing(u, happened)
		switch {
		case u.outcome == done && n > 0:
			v.forgotten = append(v.forgotten, u.bodies...)
		case u.outcome == undone && n < len(u.bodies):
			v.unwanted = append(v.unwanted, u.bodies...)
		case n > 0 && n < len(u.bodies):
			v.halfPut = append(v.halfPut, u.bodies...)
		}
	}
}

func missing(u *unit, there map[string]bool) (n int) {
	for _, id := range u.bodies {
		if !there[id] {
			n++
		}
	}
	return n
}

func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// bodyOf returns the message body for an id: the id, followed by filler derived from it.
func bodyOf(id string) []byte {
	h := fnv.New64a()
	h.Write([]byte(id))
	x := h.Sum64()
	n := int(x % 700)
	if x%31 == 0 {
		n += 20_000
	}
	b := make([]byte, 0, len(id)+1+n)
	b = append(append(b, id...), ' ')
	for range n {
		x = x*6364136223846793005 + 1442695040888963407
		b = append(b, 'a'+byte(x>>59)%26)
	}
	return b
}

// idOf returns the id of a body. It returns an error if the body differs from the one that was put.
func idOf(body []byte) (string, error) {
	id, _, _ := strings.Cut(string(body), " ")
	if string(bodyOf(id)) != string(body) {
		return id, fmt.Errorf("the body of %s was corrupted: %d bytes", id, len(body))
	}
	return id, nil
}
