package clusterfile

import (
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/internal/util/wording"
)

// The values of the key tls.
const (
	tlsOff      = "off"
	tlsOptional = "optional" // for the time in which a running cluster changes over
	tlsRequired = "required"
)

// AuthorityName starts the name of each certificate authority that init makes. Such an authority signs only the
// certificates of members, with the queue manager as their common name.
const AuthorityName = "situationd site "

// Instance returns a queue manager's name for the names of files and units, which cannot have / and %.
// MQ names have neither - nor :.
func Instance(qmgr string) string { return strings.NewReplacer("/", "-", "%", ":").Replace(qmgr) }

// HasTLS reports whether the channels use member.pem and ca.pem.
func (f *File) HasTLS() bool { return f.tls == tlsOptional || f.tls == tlsRequired }

// verifyMember accepts a server's certificate that names a member. A company's CA also signs for other users and
// hosts, so its certificate needs the host of a member's listener.
func (f *File) verifyMember(chain []*x509.Certificate, roots *x509.CertPool, at time.Time) error {
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), CurrentTime: at}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	leaf := chain[0]
	paths, err := leaf.Verify(options)
	if err != nil {
		return err
	}
	root := paths[0][len(paths[0])-1]
	if strings.HasPrefix(root.Subject.CommonName, AuthorityName) {
		if f.Member(leaf.Subject.CommonName) == nil {
			return fmt.Errorf("%s has no member of that name", f.path)
		}
		return nil
	}
	if !f.NamesListener(leaf) {
		return fmt.Errorf("it names the host of no listener in %s", f.path)
	}
	return nil
}

// NamesListener reports whether a certificate is valid for the host of a member's listener.
func (f *File) NamesListener(leaf *x509.Certificate) bool {
	return slices.ContainsFunc(f.Members, func(m Member) bool { return leaf.VerifyHostname(m.Host()) == nil })
}

// Risk is a warning about a member, with its fix.
type Risk struct{ Text, Fix string }

// Row has the attributes of one object, as DISPLAY shows them.
type Row = map[string]string

// Definitions are the objects that decide who can reach a member: the rows of DISPLAY CHANNEL, LISTENER and CLUSQMGR.
type Definitions struct{ Channels, Listeners, Partners []Row }

// maxNamed limits the channels in one warning.
const maxNamed = 5

// openRisk returns the warning for channels that other hosts can use without TLS, or nil.
func (f *File) openRisk(m *Member, d *Definitions) *Risk {
	switch {
	case f.tls == tlsOptional:
		return &Risk{"with tls: optional, the hosts of the site can still start channels without TLS",
			"when all members run with it, write tls: required, and restart one after another"}
	case f.tls != "" || !m.isOnNetwork(d.Listeners):
		return nil
	}
	var plain []string
	for _, c := range d.Channels {
		if isReceiver(c) && c["SSLCIPH"] == "" {
			plain = append(plain, c["CHANNEL"])
		}
	}
	text := "the channels have no TLS, so they are unencrypted, and only the hosts that the site names may start one"
	switch {
	case len(plain) == 0:
		return nil
	case !slices.Contains(plain, m.Channel()):
		text += "; SSLCIPH is blank in " + wording.List(plain, maxNamed)
	}
	return &Risk{text, "write tls: required, in a running cluster after a restart of each member with tls: optional; on a closed network, write tls: off"}
}

func (m *Member) isOnNetwork(listeners []Row) bool {
	return !caller.IsLoopback(m.Host()) || slices.ContainsFunc(listeners, func(l Row) bool {
		return !strings.HasPrefix(l["LISTENER"], "SYSTEM.") && !caller.IsLoopback(l["IPADDR"])
	})
}

func isReceiver(channel Row) bool {
	return channel["CHLTYPE"] == "RCVR" || channel["CHLTYPE"] == "CLUSRCVR"
}

// channelEnd is a channel's name and CHLTYPE.
type channelEnd struct{ name, kind string }

// otherEnd maps a CHLTYPE to that of its partner. A CLUSRCVR has no fixed partner.
var otherEnd = map[string]string{"SDR": "RCVR", "RCVR": "SDR", "CLUSSDR": "CLUSRCVR"}

// outsideRisk returns the warning for plain channels whose other end no member defines, or nil.
func (f *File) outsideRisk(m *Member, d *Definitions, defined map[channelEnd]bool) *Risk {
	if !f.HasTLS() {
		return nil
	}
	var names []string
	ownIsPlain := false
	for _, c := range d.Channels {
		name, partner := c["CHANNEL"], otherEnd[c["CHLTYPE"]]
		isPlain := c["SSLCIPH"] == "" && !strings.HasPrefix(name, "SYSTEM.")
		ownIsPlain = ownIsPlain || (isPlain && c["CHLTYPE"] == "CLUSRCVR")
		if isPlain && partner != "" && !defined[channelEnd{name, partner}] {
			names = append(names, name)
		}
	}
	for _, p := range d.Partners {
		isOutside := f.Member(p["CLUSQMGR"]) == nil && !strings.HasPrefix(p["CLUSQMGR"], "SYSTEM.TEMP")
		if isOutside && (ownIsPlain || p["SSLCIPH"] == "") {
			names = append(names, p["CHANNEL"])
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return &Risk{
		fmt.Sprintf("tls: required cuts off the channels between %s and queue managers outside the file: %s", m.Name, wording.List(slices.Compact(names), maxNamed)),
		"give both ends SSLCIPH, or add the partner to the file; remove a former member with RESET CLUSTER ACTION(FORCEREMOVE)",
	}
}

// definitions returns the channels and listeners that a member gets from the files alone.
func (p *Plan) definitions() *Definitions {
	d := &Definitions{}
	defaults := []channelEnd{{"SYSTEM.AUTO.RECEIVER", "RCVR"}, {"SYSTEM.DEF.CLUSRCVR", "CLUSRCVR"}, {"SYSTEM.DEF.RECEIVER", "RCVR"}}
	for _, w := range p.want {
		switch name := w.cmd.Name; w.cmd.Noun {
		case "CHANNEL":
			d.Channels = append(d.Channels, Row{"CHANNEL": name, "CHLTYPE": w.cmd.Kind.String(), "SSLCIPH": w.object.Str("SSLCIPH")})
			defaults = slices.DeleteFunc(defaults, func(e channelEnd) bool { return e.name == name })
		case "LISTENER":
			d.Listeners = append(d.Listeners, Row{"LISTENER": name, "IPADDR": w.object.Str("IPADDR")})
		}
	}
	for _, e := range defaults { // a caller can name them like any other
		d.Channels = append(d.Channels, Row{"CHANNEL": e.name, "CHLTYPE": e.kind})
	}
	return d
}
