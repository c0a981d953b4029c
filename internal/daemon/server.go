package daemon

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/ops/drain"
	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/internal/peers/members"
)

// server holds the socket and the port, and the parts that serve their requests.
type server struct {
	socket     net.Listener
	port       net.Listener // nil if the configuration file has no key http
	web        webFiles
	api        *API
	drainer    *drain.Drainer
	followers  *followers
	exporter   *exporter
	metrics    http.Handler
	reports    *report.Service
	console    *console.Console
	consoleURL string // "" without a port
}

// openListeners binds the socket and the port. Requests wait until Run serves them.
func (d *Daemon) openListeners() (err error) {
	if d.outside != nil {
		return nil
	}
	if d.server.socket, err = datadir.ListenSocket(datadir.SocketPath(d.dir)); err != nil {
		return err
	}
	d.onClose("socket", ignoreClosed(d.server.socket.Close))
	if d.config.HTTP == nil {
		return nil
	}
	if d.server.port, err = net.Listen("tcp", d.config.HTTP.Listen); err != nil {
		return fmt.Errorf("http: %w", err)
	}
	d.onClose("port", ignoreClosed(d.server.port.Close))
	return nil
}

func ignoreClosed(fn func() error) func() error {
	return func() error {
		if err := fn(); err != nil && !errors.Is(err, net.ErrClosed) {
			return err
		}
		return nil
	}
}

// start runs the console and the reports until the daemon stops, and serves requests until serving ends.
func (s *server) start(serving context.Context, start startFunc, access func() httpapi.Access, logger hclog.Logger) {
	start("console", func(ctx context.Context) error { s.console.Run(ctx); return nil })
	start("reports", func(ctx context.Context) error { s.reports.Run(ctx); return nil })
	if s.socket != nil {
		start("socket", func(context.Context) error {
			return httpapi.ServeSocket(serving, s.socket, s.api, s.metrics, logger, s.console.Layer)
		})
	}
	if s.port != nil {
		start("http", func(context.Context) error {
			return httpapi.ServePort(serving, s.port, access(), s.api, s.metrics, logger, s.console.Layer)
		})
	}
}

// Addr returns the address of the daemon's port, or "".
func (d *Daemon) Addr() string {
	if d.server.port == nil {
		return ""
	}
	return d.server.port.Addr().String()
}

// access returns the authentication settings of the port.
func (d *Daemon) access() httpapi.Access {
	h := d.config.HTTP
	out := httpapi.Access{
		Web:       d.server.web.port,
		Operators: h.Operators,
		External:  h.ExternalURL,
		TLSOff:    h.TLSOff,
		OwnNames:  d.ownNames,
	}
	if h.Proxy != nil {
		proxy := httpapi.Proxy(*h.Proxy)
		out.Proxy = &proxy
	}
	return out
}

// ownNames returns the names by which peers and operators on this host may call the port.
func (d *Daemon) ownNames() []string {
	name, _ := os.Hostname()                              // without it, the other names remain
	host, _, _ := net.SplitHostPort(d.config.HTTP.Listen) // package config has checked it
	names := append(d.config.PeerURLHosts(), name, host)
	for _, m := range d.peers.Members() {
		names = append(names, members.Hosts(m.Member)...)
	}
	return append(names, d.checks.warnings.files.found.Last().member.Hosts()...)
}

// ConsoleURL returns the URL of the console, or "" without a port.
func (d *Daemon) ConsoleURL() string { return d.server.consoleURL }

// consoleAddress returns the console's external URL, or else its URL on this host. listening is
// the address of the port, or "" without one.
func consoleAddress(cfg *config.Config, listening string, usesTLS bool) string {
	if listening == "" {
		return ""
	}
	if external := cfg.HTTP.ExternalURL; external != nil {
		return external.String()
	}
	host, port, err := net.SplitHostPort(listening)
	if ip := net.ParseIP(host); err == nil && ip.IsUnspecified() {
		if name, err := os.Hostname(); err == nil {
			host = name
		}
	}
	scheme := "http"
	if usesTLS {
		scheme = "https"
	}
	return scheme + "://" + net.JoinHostPort(host, port) + "/"
}

// ConsoleLayer returns the console for a handler of the API, in a process that serves HTTP itself.
func (d *Daemon) ConsoleLayer() httpapi.Layer { return d.server.console.Layer }

// Metrics returns the handler of /metrics, for a process that serves HTTP itself.
func (d *Daemon) Metrics() http.Handler { return d.server.metrics }

// Watched reports whether a page of the console is open.
func (d *Daemon) Watched() bool { return d.server.console.Watched() }
