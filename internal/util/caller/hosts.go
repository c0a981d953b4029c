package caller

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// answerLasts is how long the addresses of a name admit callers before the name is resolved again.
	answerLasts = time.Minute
	// lookupPause is the shortest time between two lookups of a name, however many strangers call.
	lookupPause   = 2 * time.Second
	lookupTimeout = 2 * time.Second
	maxLookups    = 32 // at the same time
	maxAnswers    = 10_000
)

// Hosts compares the address of a caller with the hosts that a site names. The zero value is ready for use.
type Hosts struct {
	lookup func(ctx context.Context, network, host string) ([]netip.Addr, error) // nil for the system's resolver

	resolving sync.Mutex // one caller resolves at a time, and known callers do not wait for it
	mu        sync.Mutex
	answers   map[string]answer
}

type answer struct {
	addresses []netip.Addr
	at        time.Time
}

// Include reports whether the address belongs to one of the hosts, which are names or addresses. A name keeps its
// last addresses while the name server fails.
func (h *Hosts) Include(ctx context.Context, from netip.Addr, hosts []string) bool {
	var names []string
	for _, host := range hosts {
		if ip, err := netip.ParseAddr(host); err != nil {
			names = append(names, host)
		} else if ip.Unmap().WithZone("") == from {
			return true
		}
	}
	matches := func(name string) bool { return slices.Contains(h.answerFor(name).addresses, from) }
	if i := slices.IndexFunc(names, matches); i >= 0 {
		if time.Since(h.answerFor(names[i]).at) > answerLasts {
			h.resolve(ctx, names[i])
		}
		if matches(names[i]) {
			return true
		}
	}
	h.resolving.Lock()
	defer h.resolving.Unlock()
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	var lookups errgroup.Group
	lookups.SetLimit(maxLookups)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if ctx.Err() == nil && time.Since(h.answerFor(name).at) >= lookupPause {
			lookups.Go(func() error {
				h.resolve(ctx, name)
				if matches(name) {
					cancel() // a slow name of another host must not delay this caller
				}
				return nil
			})
		}
	}
	_ = lookups.Wait() // none fails
	return slices.ContainsFunc(names, matches)
}

func (h *Hosts) answerFor(name string) answer {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.answers[name]
}

func (h *Hosts) resolve(ctx context.Context, name string) {
	lookup := h.lookup
	if lookup == nil {
		lookup = net.DefaultResolver.LookupNetIP
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	addresses, err := lookup(ctx, "ip", name)
	if err != nil && ctx.Err() == context.Canceled {
		return // the name server has had no time to answer
	}
	for i := range addresses {
		addresses[i] = addresses[i].Unmap().WithZone("")
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil {
		addresses = h.answers[name].addresses
	}
	if h.answers == nil {
		h.answers = map[string]answer{}
	}
	if len(h.answers) >= maxAnswers {
		maps.DeleteFunc(h.answers, func(_ string, a answer) bool { return time.Since(a.at) > answerLasts })
	}
	h.answers[name] = answer{addresses, time.Now()}
}
