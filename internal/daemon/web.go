package daemon

import (
	"net"
	"os"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/httpapi"
)

// access returns the authentication settings of the port.
func (d *Daemon) access() httpapi.Access {
	h := d.config.HTTP
	out := httpapi.Access{Web: d.web.port, Operators: h.Operators, External: h.ExternalURL}
	if h.Proxy != nil {
		proxy := httpapi.Proxy(*h.Proxy)
		out.Proxy = &proxy
	}
	return out
}

// warnIfNoLogin logs a warning if other hosts can read without a login.
func (d *Daemon) warnIfNoLogin() {
	if d.port == nil {
		return
	}
	if warning := d.web.port.OpenTo(d.Addr()); warning != "" {
		d.logger.Warn(warning, "help", "add basic_auth_users to the web_config of the daemon file")
	}
}

// ConsoleURL returns the URL of the console, or "" without a port.
func (d *Daemon) ConsoleURL() string { return d.consoleURL }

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
func (d *Daemon) ConsoleLayer() httpapi.Layer { return d.console.Layer }

// Watched reports whether a page of the console is open.
func (d *Daemon) Watched() bool { return d.console.Watched() }
