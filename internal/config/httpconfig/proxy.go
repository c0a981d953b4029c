package httpconfig

import (
	"cmp"
	"errors"
	"net"
	"net/http"
	"net/url"
	"time"
)

// directDialTimeout limits the direct connection attempt if there is a proxy to fall back on. A firewall often
// drops the packets, so the attempt would hang.
const directDialTimeout = 3 * time.Second

// DirectOrProxy returns a transport that connects directly. Only if that fails does it use the proxy
// that proxyFor returns, usually http.ProxyFromEnvironment. A proxy from the environment is meant for
// the internet, and often cannot reach the servers of the site.
//
// Each request has a new connection, so that it fails when the server accepts no more clients.
func DirectOrProxy(proxyFor func(*http.Request) (*url.URL, error)) http.RoundTripper {
	return directOrProxy(proxyFor)
}

type directOrProxy func(*http.Request) (*url.URL, error)

func (proxyFor directOrProxy) RoundTrip(req *http.Request) (*http.Response, error) {
	proxy, err := proxyFor(req)
	if err != nil || proxy == nil {
		return newTransport(nil, 0).RoundTrip(req)
	}
	limit := directDialTimeout
	if deadline, ok := req.Context().Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	resp, err := newTransport(nil, limit).RoundTrip(req)
	if op := (*net.OpError)(nil); !errors.As(err, &op) || op.Op != "dial" || req.Context().Err() != nil {
		return resp, err
	}
	req = req.Clone(req.Context())
	if req.GetBody != nil {
		if req.Body, err = req.GetBody(); err != nil {
			return nil, err
		}
	}
	return newTransport(proxy, 0).RoundTrip(req)
}

// handshakeTimeout limits a connection attempt that outlives its request.
const handshakeTimeout = 30 * time.Second

// newTransport returns a transport for one request. proxy may be nil, and dialTimeout 0 for the default.
func newTransport(proxy *url.URL, dialTimeout time.Duration) *http.Transport {
	dialer := net.Dialer{Timeout: cmp.Or(dialTimeout, handshakeTimeout)}
	return &http.Transport{
		Proxy: http.ProxyURL(proxy), DialContext: dialer.DialContext, TLSHandshakeTimeout: handshakeTimeout,
		DisableKeepAlives: true, ForceAttemptHTTP2: true,
	}
}
