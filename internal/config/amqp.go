package config

import (
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// The default and the range of AMQP.IdleTimeout.
const (
	DefaultAMQPIdleTimeout = time.Minute
	minAMQPIdleTimeout     = time.Second
	maxAMQPIdleTimeout     = 24 * time.Hour
)

// AMQP holds the settings of an embedded queue manager's AMQP port. The configuration file, the cluster file and strmqm share them.
type AMQP struct {
	Address     string // "" turns the port off
	UsersFile   string // a web configuration; "" admits clients without a login
	IdleTimeout time.Duration
	TLSOff      bool
	Setting     string // how to set TLSOff, for a warning
}

// CheckAddress checks the form of the address.
func (a AMQP) CheckAddress() error {
	_, port, err := net.SplitHostPort(a.Address)
	if err != nil {
		return errors.New("the AMQP address is not HOST:PORT") // not quoted: a pasted URL may have a password
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return errors.New("the AMQP address has no port from 0 to 65535")
	}
	return nil
}

// IsLocal reports whether only this host can reach the address.
func (a AMQP) IsLocal() bool {
	host, _, _ := net.SplitHostPort(a.Address) // a wrong address is not local
	return caller.IsLoopback(host)
}

// CheckLogin refuses a port that other hosts could use without a login.
func (a AMQP) CheckLogin() error {
	if a.UsersFile == "" && !a.IsLocal() {
		return fmt.Errorf("%s is open to other hosts, so AMQP clients need a login", a.Address)
	}
	return nil
}

// CheckIdleTimeout checks the range of the time limit.
func (a AMQP) CheckIdleTimeout() error {
	if a.IdleTimeout < minAMQPIdleTimeout || a.IdleTimeout > maxAMQPIdleTimeout {
		return fmt.Errorf("the idle timeout must be from %s to %s", yamlfile.FormatDuration(minAMQPIdleTimeout), yamlfile.FormatDuration(maxAMQPIdleTimeout))
	}
	return nil
}

// CheckOwnFile refuses a users file that is also the web configuration of an administrative port.
func (a AMQP) CheckOwnFile(webConfig string) error {
	if webConfig != "" && filepath.Clean(a.UsersFile) == filepath.Clean(webConfig) {
		return errors.New("the AMQP port shares its file of users with an administrative port, so applications could log in to that port")
	}
	return nil
}

// Users returns the options for reading the users file. dir is the daemon's folder, or "" to store no copy.
func (a AMQP) Users(dir string) webconfig.Options {
	port := webconfig.Port{Name: "the AMQP port", Address: a.Address, TLSOff: a.TLSOff, Setting: a.Setting}
	return webconfig.Options{Path: a.UsersFile, Copy: lastgood.In(dir, "amqp.yaml"), ForAMQP: true, Port: port}
}

// AMQPKeys are the values of amqp, amqp_config and amqp_idle_timeout in a YAML file. An absent key is nil.
type AMQPKeys struct {
	Address, UsersFile, IdleTimeout *yaml.Node
}

const amqpHelp = `write amqp: "127.0.0.1:5672"`

// Read returns the settings, and reports their mistakes to doc. It does not open the users file, which may exist
// only on another host. resolve turns a file name into a path. webConfigs are the files of the administrative ports.
func (k AMQPKeys) Read(doc *yamlfile.Document, resolve func(string) string, webConfigs ...string) AMQP {
	r := reader{doc}
	if k.Address == nil {
		for _, n := range []*yaml.Node{k.UsersFile, k.IdleTimeout} {
			if n != nil {
				r.errorf(n, "missing", amqpHelp, "this setting is for the AMQP port, which has no address")
			}
		}
		return AMQP{}
	}
	before := doc.Count()
	report := func(n *yaml.Node, code, help string, err error) {
		if err != nil && !doc.FailedSince(before) { // a later error may only follow from the first
			r.errorf(n, code, help, "%v", err)
		}
	}
	a := AMQP{IdleTimeout: DefaultAMQPIdleTimeout}
	a.Address, _ = doc.Scalar(k.Address, "amqp", amqpHelp)
	if k.UsersFile != nil {
		name, _ := r.text(k.UsersFile, "amqp_config")
		a.UsersFile = resolve(name)
	}
	if k.IdleTimeout != nil {
		a.IdleTimeout = doc.Duration(k.IdleTimeout, "amqp_idle_timeout")
	}
	report(k.Address, "address", amqpHelp, a.CheckAddress())
	report(k.Address, "open", "write 127.0.0.1, or add amqp_config: FILE with users and TLS", a.CheckLogin())
	report(k.IdleTimeout, "range", "write amqp_idle_timeout: 10m", a.CheckIdleTimeout())
	for _, webConfig := range webConfigs {
		report(k.UsersFile, "clash", "name another file than web_config", a.CheckOwnFile(webConfig))
	}
	return a
}

// SamePort reports whether two listeners on one host would compete for a port.
func SamePort(a, b string) bool {
	hostA, portA, errA := net.SplitHostPort(a)
	hostB, portB, errB := net.SplitHostPort(b)
	if errA != nil || errB != nil {
		return false
	}
	isWildcard := func(host string) bool { return host == "" || net.ParseIP(host).IsUnspecified() }
	hostsOverlap := hostA == hostB || isWildcard(hostA) || isWildcard(hostB)
	return hostsOverlap && portA == portB && portA != "0"
}
