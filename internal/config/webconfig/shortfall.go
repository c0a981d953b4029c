package webconfig

import (
	"fmt"
	"net"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Port describes the port that a file protects.
type Port struct {
	Name    string // for example "the AMQP port"
	Address string // "" if the port is off
	TLSOff  bool
	Setting string // how to set TLSOff, for example "write tls: off under http"
}

// Shortfall is a finding that a port refuses other hosts, with its fix.
type Shortfall struct {
	Text, Fix string
	// CutsSite is set if the site names a host that needs the port. Otherwise the finding is only a warning.
	CutsSite bool
}

func (s *Shortfall) String() string { return s.Text + "; " + s.Fix }

// Problem returns the finding for check, at the top of the file that names the port.
func (s *Shortfall) Problem(file string) yamlfile.Problem {
	p := yamlfile.Problem{File: file, Line: 1, Column: 1, Length: 1, Code: "open", Severity: yamlfile.SeverityWarning, Message: s.Text, Help: []string{s.Fix}}
	if s.CutsSite {
		p.Severity = yamlfile.SeverityError
	}
	return p
}

// Shortfall is Options.Shortfall for the options of Open.
func (f *File) Shortfall() *Shortfall {
	if f == nil {
		return nil
	}
	return f.opt.Shortfall(f)
}

// Shortfall returns nil unless other hosts can reach the port, and are refused for its lack of TLS or of a login.
// f is the opened file, or nil if there is none.
func (o Options) Shortfall(f *File) *Shortfall {
	p := o.Port
	if host, _, err := net.SplitHostPort(p.Address); err != nil || caller.IsLoopback(host) || p.TLSOff {
		return nil
	}
	s := &settings{}
	if f != nil {
		s = f.inForce()
	}
	var lacks, add string
	switch {
	case s == nil: // the file's error is the better message
		return nil
	case f.AwaitsRestart():
		lacks, add = "no TLS yet", "restart the port's process to apply the TLS settings of "+o.Path
	case s.tls.IsEnabled() && s.hasLogin():
		return nil
	case s.verifiesClients():
		lacks, add = "no CA for its clients", "add client_ca_file to "+o.Path
	case s.tls.IsEnabled():
		lacks, add = "no login", "add basic_auth_users to "+o.Path
	case s.hasLogin():
		lacks, add = "no TLS", "add tls_server_config to "+o.Path
	default:
		lacks, add = "neither TLS nor a login", "name a web_config with tls_server_config and basic_auth_users"
	}
	except := ""
	if !o.ForAMQP && !o.ForREST {
		except = ", apart from /metrics and the health routes"
	}
	return &Shortfall{
		Text: fmt.Sprintf("%s %s has %s, so it refuses other hosts%s", p.Name, p.Address, lacks, except),
		Fix:  add + "; on a closed network or behind a proxy, " + p.Setting,
	}
}
