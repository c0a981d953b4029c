package daemon

import (
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/rulecheck"
	"github.com/situationd/situationd/situations/yamlfile"
)

// yamlLine matches the line number in an error of the YAML library.
var yamlLine = regexp.MustCompile(`line (\d+): (.+)`)

// CheckWeb validates the web configuration that a daemon file names. It also warns if other hosts can
// read without a login.
func CheckWeb(cfg *config.Config) []yamlfile.Problem {
	if cfg.HTTP == nil || cfg.HTTP.WebConfig == "" {
		return nil // package config has already warned about a missing web configuration
	}
	p := yamlfile.Problem{File: rulecheck.DisplayName(cfg.HTTP.WebConfig), Line: 1, Column: 1, Length: 1, Help: []string{}}
	if err := httpapi.CheckWebConfig(cfg.HTTP.WebConfig); err != nil {
		p.Code, p.Severity, p.Message = "web_config", yamlfile.SeverityError, strings.Join(strings.Fields(err.Error()), " ")
		if m := yamlLine.FindStringSubmatch(err.Error()); m != nil {
			p.Line, _ = strconv.Atoi(m[1]) // the pattern matches only digits
			p.Message = m[2]
		}
		return []yamlfile.Problem{p}
	}
	if warning := httpapi.OpenTo(cfg.HTTP.Listen, cfg.HTTP.WebConfig); warning != "" {
		p.Code, p.Severity, p.Message = "open", yamlfile.SeverityWarning, warning
		p.Help = []string{"add basic_auth_users, or client_auth_type: RequireAndVerifyClientCert"}
		return []yamlfile.Problem{p}
	}
	return nil
}

// access returns the authentication settings of the port.
func (d *Daemon) access() httpapi.Access {
	h := d.config.HTTP
	out := httpapi.Access{WebConfig: h.WebConfig, Operators: h.Operators, External: h.ExternalURL}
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
	if warning := httpapi.OpenTo(d.Addr(), d.config.HTTP.WebConfig); warning != "" {
		d.logger.Warn(warning, "help", "add basic_auth_users to the web_config of the daemon file")
	}
}

// ConsoleURL returns the URL of the console, or "" without a port.
func (d *Daemon) ConsoleURL() string { return d.consoleURL }

// consoleAddress returns the console's external URL, or else its URL on this host. listening is
// the address of the port, or "" without one.
func consoleAddress(cfg *config.Config, listening string) string {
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
	if httpapi.HasTLS(cfg.HTTP.WebConfig) {
		scheme = "https"
	}
	return scheme + "://" + net.JoinHostPort(host, port) + "/"
}

// ConsoleLayer returns the console for a handler of the API, in a process that serves HTTP itself.
func (d *Daemon) ConsoleLayer() httpapi.Layer { return d.console.Layer }

// Watched reports whether a page of the console is open.
func (d *Daemon) Watched() bool { return d.console.Watched() }
