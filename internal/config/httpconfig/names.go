package httpconfig

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/util/filework"
)

const (
	// nameInterval is the least time between two look-ups of a name, and between two renewals of the connections.
	nameInterval = 15 * time.Second
	// lookUpPatience is how long a request waits for a look-up at most. A later answer counts for the next request.
	lookUpPatience = 500 * time.Millisecond
	lookUpTimeout  = 30 * time.Second
)

// nameFollower closes the kept connections once a host's name no longer leads to the address that they use. Otherwise
// a busy connection would stay with the old host for ever. While a name stays, or its name servers fail, no request pays
// for a new connection. The connections to a proxy are renewed at each interval, because only the proxy sees a move.
type nameFollower struct {
	next   http.RoundTripper
	lookUp func(ctx context.Context, network, host string) ([]netip.Addr, error)

	mu        sync.Mutex
	names     map[string]*usedName
	hasMoved  bool
	renewedAt time.Time
}

// usedName is a name that requests have gone to. The lock of its nameFollower guards it.
type usedName struct {
	lookUps    filework.Task
	lookedUpAt time.Time
	addresses  []netip.Addr // of its connections
}

func followNames(next http.RoundTripper) *nameFollower {
	return &nameFollower{next: next, lookUp: net.DefaultResolver.LookupNetIP, names: map[string]*usedName{}}
}

func (f *nameFollower) RoundTrip(req *http.Request) (*http.Response, error) {
	host := req.URL.Hostname()
	if _, err := netip.ParseAddr(host); err == nil {
		return f.next.RoundTrip(req)
	}
	name, isDue := f.use(host)
	if isDue {
		name.lookUps.RunWithin(patienceOf(req), func() { f.check(host, name) })
	}
	if f.beginsRenewal() {
		f.CloseIdleConnections() // a connection that is busy now shows up at the next look-up
	}
	trace := &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) { f.recordAddress(name, info.Conn.RemoteAddr()) }}
	return f.next.RoundTrip(req.WithContext(httptrace.WithClientTrace(req.Context(), trace)))
}

// patienceOf leaves a request most of its time, so that a slow name server makes no peer look silent.
func patienceOf(req *http.Request) time.Duration {
	if deadline, hasDeadline := req.Context().Deadline(); hasDeadline {
		return min(lookUpPatience, time.Until(deadline)/10)
	}
	return lookUpPatience
}

// use returns the record of a name, and whether the caller must look it up.
func (f *nameFollower) use(host string) (name *usedName, isDue bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if name = f.names[host]; name == nil {
		name = &usedName{lookedUpAt: time.Now()}
		f.names[host] = name
	}
	if len(name.addresses) == 0 || time.Since(name.lookedUpAt) < nameInterval {
		return name, false
	}
	name.lookedUpAt = time.Now()
	return name, true
}

// check compares the addresses in use with those of the name. A deleted name has none.
func (f *nameFollower) check(host string, name *usedName) {
	ctx, cancel := context.WithTimeout(context.Background(), lookUpTimeout)
	defer cancel()
	current, err := f.lookUp(ctx, "ip", host)
	if dns, _ := errors.AsType[*net.DNSError](err); err != nil && (dns == nil || !dns.IsNotFound) {
		return
	}
	isOld := func(used netip.Addr) bool {
		return !slices.ContainsFunc(current, func(a netip.Addr) bool { return a.Unmap() == used })
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hasMoved = f.hasMoved || slices.ContainsFunc(name.addresses, isOld)
	name.addresses = slices.DeleteFunc(name.addresses, isOld)
}

func (f *nameFollower) beginsRenewal() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.hasMoved || time.Since(f.renewedAt) < nameInterval {
		return false
	}
	f.hasMoved, f.renewedAt = false, time.Now()
	return true
}

func (f *nameFollower) recordAddress(name *usedName, remote net.Addr) {
	tcp, isTCP := remote.(*net.TCPAddr)
	if !isTCP {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if used := tcp.AddrPort().Addr().Unmap(); !slices.Contains(name.addresses, used) {
		name.addresses = append(name.addresses, used)
	}
}

func (f *nameFollower) CloseIdleConnections() {
	(&http.Client{Transport: f.next}).CloseIdleConnections()
}
