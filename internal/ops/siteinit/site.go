package siteinit

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/ops/clusterlint"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/mqengine/object"
)

// The users of the daemons' ports.
const (
	Admin      = "admin"
	Peer       = "peer"
	Prometheus = "prometheus"
)

// Users lists the logins that init makes.
func Users() []string { return []string{Admin, Peer, Prometheus} }

const (
	// format is the version of the bundle and of the state.
	format    = 1
	firstPort = 9420
)

// Site is what all hosts share. It is the content of the bundle.
type Site struct {
	Format int    `json:"format"`
	ID     string `json:"id"`
	// Serial grows with each change, so that an old bundle cannot bring back an old password.
	Serial int `json:"serial"`
	// Earlier has the digests of the last versions, by their serials.
	Earlier   map[int]string `json:"earlier,omitempty"`
	FirstHost string         `json:"first_host"`
	// CA has the authorities that the site trusts, in PEM: its own one if it has one, followed by CompanyCA.
	CA            string            `json:"ca"`
	CompanyCA     string            `json:"company_ca,omitempty"`
	Members       []Member          `json:"members"`
	Hashes        map[string]string `json:"hashes"`
	PeerPassword  string            `json:"peer_password"`
	Alertmanagers []string          `json:"alertmanagers,omitempty"`
	AlertLabels   map[string]string `json:"alert_labels,omitempty"`
	// Keys has the certificate and key that init has made for each member, in PEM. A host that has joined keeps only its own.
	Keys map[string]string `json:"keys"`
	// ReadsEmptyRules has no effect. Stored sites have the key, and a repeated init must leave their files unchanged.
	ReadsEmptyRules bool `json:"reads_empty_rules,omitempty"`
}

// Member is a queue manager and the address of its daemon. A highly available one has several hosts.
type Member struct {
	QMgr  string   `json:"qmgr"`
	Hosts []string `json:"hosts"`
	Port  int      `json:"port"`
	// Names has the further names that a person wants in its certificate.
	Names []string `json:"names,omitempty"`
	// QMID is that of the queue manager when its address was set, if init knew it.
	QMID string `json:"qmid,omitempty"`
	// FromCluster marks an address that no person has stated. Release 0.4.0 did not record that.
	FromCluster bool `json:"from_cluster,omitempty"`
}

// Daemon is a daemon of this host.
type Daemon struct {
	QMgr string `json:"qmgr"`
	// Instance is the instance of the unit situationd@, or "" for the unit situationd.
	Instance string `json:"instance,omitempty"`
	// Connect, Data and the programs are values of its file. Those that are "" are left out.
	Connect string `json:"connect"`
	Data    string `json:"data,omitempty"`
	Library string `json:"library,omitempty"`
	Helper  string `json:"helper,omitempty"`
	RunMQSC string `json:"runmqsc,omitempty"`
	// Folders has the queue manager's data outside /var/mqm, which the service must be able to write.
	Folders []string `json:"folders,omitempty"`
	// Client is set for a daemon of init --clients, which runs elsewhere.
	Client *Client `json:"client,omitempty"`
}

func (d *Daemon) ibm() bool { return d.Connect != "local" }

// connection returns the library or program through which the daemon reaches its queue manager.
func (d *Daemon) connection() string {
	if d.Connect == "mqi" {
		return cmp.Or(d.Library, mqi.DefaultLibrary)
	}
	return cmp.Or(d.RunMQSC, "the embedded queue manager")
}

// File returns the name of the configuration file.
func (d *Daemon) File() string { return d.named("situationd.yaml", "%s.yaml") }

func (d *Daemon) keyFile() string { return d.named("member.pem", "member-%s.pem") }

// Unit returns the name of the systemd unit.
func (d *Daemon) Unit() string { return d.named("situationd", "situationd@%s") }

func (d *Daemon) named(single, pattern string) string {
	if d.Instance == "" {
		return single
	}
	return fmt.Sprintf(pattern, d.Instance)
}

// Targets returns HOST:PORT for each host.
func (m *Member) Targets() []string {
	var out []string
	for _, host := range m.Hosts {
		out = append(out, net.JoinHostPort(host, strconv.Itoa(m.Port)))
	}
	return out
}

// listen returns the address on which the member's daemon listens. If its peers use loopback, no other host needs it.
func (m *Member) listen() string {
	if len(m.Hosts) == 1 && clusterlint.IsLoopback(m.Hosts[0]) {
		return m.Targets()[0]
	}
	return ":" + strconv.Itoa(m.Port)
}

// Member returns the member with this queue manager, or nil.
func (s *Site) Member(qmgr string) *Member {
	if i := slices.IndexFunc(s.Members, func(m Member) bool { return m.QMgr == qmgr }); i >= 0 {
		return &s.Members[i]
	}
	return nil
}

func (s *Site) clone() Site {
	c := *s
	c.Members = slices.Clone(s.Members)
	c.Hashes = maps.Clone(s.Hashes)
	c.Keys = maps.Clone(s.Keys)
	c.Earlier = maps.Clone(s.Earlier)
	return c
}

// ParseMember reads QM, QM=HOST, QM=HOST:PORT, or several hosts separated by commas. What is left out stays zero.
func ParseMember(text string) (Member, error) {
	name, addresses, stated := strings.Cut(text, "=")
	m := Member{QMgr: name}
	if err := object.CheckName(object.QMgr, name); err != nil || !stated {
		return m, err
	}
	for address := range strings.SplitSeq(addresses, ",") {
		host, digits, err := net.SplitHostPort(address)
		if err != nil {
			host = strings.Trim(address, "[]")
		} else if port, err := strconv.Atoi(digits); err != nil || !validPort(port) {
			return m, fmt.Errorf("%q is not a port", digits)
		} else if m.Port != 0 && m.Port != port {
			return m, errors.New("the hosts of one member may not have different ports; give them all the same port")
		} else {
			m.Port = port
		}
		if err := checkHost(host); err != nil {
			return m, err
		}
		m.Hosts = append(m.Hosts, strings.ToLower(host))
	}
	return m, nil
}

func validPort(port int) bool { return port > 0 && port < 1<<16 }

var hostName = lazyPattern(`^\w[\w-]{0,62}(\.\w[\w-]{0,62}){0,15}$`)

func checkHost(host string) error {
	ip, err := netip.ParseAddr(host)
	isAddress := err == nil && ip.Zone() == "" && !ip.IsUnspecified()
	isName := err != nil && hostName().MatchString(host)
	if isAddress || isName {
		return nil
	}
	return fmt.Errorf("%.80q is not the name or address of a host", host)
}

// CheckAlertmanager reports whether a configuration file can have this address.
func CheckAlertmanager(address string) error {
	u, err := url.Parse(address)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	switch {
	case !isHTTP || u.Hostname() == "":
		return errors.New("write http://HOST:PORT or https://HOST:PORT")
	case u.User != nil || u.RawQuery != "" || u.Fragment != "":
		return fmt.Errorf("%s may contain a secret; leave the secret out, and add basic_auth or authorization to the configuration file afterwards", redact.Address(address))
	}
	return nil
}

// checkMembers reports the first member that no daemon could reach.
func (s *Site) checkMembers() error {
	used, seen := map[string]string{}, map[string]bool{}
	for _, m := range s.Members {
		if err := object.CheckName(object.QMgr, m.QMgr); err != nil {
			return err
		}
		if len(m.Hosts) == 0 || !validPort(m.Port) || seen[m.QMgr] {
			return fmt.Errorf("%s has no address; add --member %[1]s=HOST, or --without %[1]s", m.QMgr)
		}
		seen[m.QMgr] = true
		for i, target := range m.Targets() {
			if err := checkHost(m.Hosts[i]); err != nil {
				return fmt.Errorf("%s: %w; add --member %[1]s=HOST", m.QMgr, err)
			}
			if other := used[target]; other != "" {
				return fmt.Errorf("%s and %s both have the address %s; choose another port with --member %[2]s=HOST:PORT", other, m.QMgr, target)
			}
			used[target] = m.QMgr
		}
	}
	return nil
}
