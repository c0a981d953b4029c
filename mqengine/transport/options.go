package transport

import (
	"crypto/tls"
	"time"
)

// Options configures the links of a network. Zero values select the defaults.
type Options struct {
	// Protocol is the protocol on the link; both sides must name the same one.
	Protocol Protocol
	// MaxFrame is the longest frame in bytes, both ways. Default 64 MiB.
	MaxFrame int
	// FirstFrame is the longest first frame, which comes from a still unidentified peer. Default MaxFrame.
	FirstFrame int
	// Budget limits the memory for long frames across all links that share it. Default no limit.
	Budget *Budget
	// AcceptQueue replaces SendQueue for accepted links, which may need less. Default SendQueue.
	AcceptQueue int
	// SendQueue is how many bytes may wait to be sent; one frame always fits. Default 8 MiB.
	SendQueue int
	// DialTimeout limits connecting plus the exchange of prefaces. It also limits the wait for an accepted
	// link's preface. Default 10 s.
	DialTimeout time.Duration
	// SendTimeout breaks a link that needs longer for 256 KiB of a frame, in either direction. Default 60 s.
	SendTimeout time.Duration
	// TLS returns the server configuration for clients that start a TLS handshake. If it is nil, they are
	// refused.
	TLS func() (*tls.Config, error)
	// KeepAlive is TCP's probe interval. Default 30 s.
	KeepAlive time.Duration
	// Refused receives the reason why a listener closes new connections, for lack of file descriptors. Optional.
	Refused func(error)
}

// Protocol identifies the protocol inside a link's frames.
type Protocol byte

// The protocols of the project.
const (
	ProtocolChannel Protocol = 'C' // message channels between queue managers
	ProtocolLocal   Protocol = 'L' // local applications on qm.sock
)

func (o Options) withDefaults() Options {
	if o.MaxFrame <= 0 {
		o.MaxFrame = 64 << 20
	}
	if o.SendQueue <= 0 {
		o.SendQueue = 8 << 20
	}
	if o.DialTimeout <= 0 {
		o.DialTimeout = 10 * time.Second
	}
	if o.SendTimeout <= 0 {
		o.SendTimeout = 60 * time.Second
	}
	if o.Refused == nil {
		o.Refused = func(error) {}
	}
	if o.KeepAlive <= 0 {
		o.KeepAlive = 30 * time.Second
	}
	return o
}
