package clusterfile

import (
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/object"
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
			return fmt.Errorf("%s has no member with the name in the certificate", f.path)
		}
		return nil
	}
	if !f.NamesListener(leaf) {
		return fmt.Errorf("the certificate names none of the listeners' hosts in %s", f.path)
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
type Definitions struct {
	Channels, Listeners, Partners []Row
	lacksKeys                     bool // SSLKEYR is known to be blank, so no channel can have TLS
}

// maxNamed limits the channels in one warning.
const maxNamed = 5

// optionalRisk is the warning for the time in which a cluster changes to TLS.
var optionalRisk = Risk{"with tls: optional, every host can start channels without TLS",
	"when all members run with tls: optional, write tls: required, and restart them one after another"}

// OptionalWarning returns the warning for a queue manager that runs with tls: optional, or "". status is the row of
// DISPLAY QMSTATUS.
func OptionalWarning(status Row) string {
	if status["CHLTLS"] != "OPTIONAL" {
		return ""
	}
	return optionalRisk.Text + "; " + optionalRisk.Fix
}

// isOnNetwork reports whether other hosts can reach a listener.
func (d *Definitions) isOnNetwork() bool {
	return slices.ContainsFunc(d.Listeners, func(l Row) bool { return !caller.IsLoopback(l["IPADDR"]) })
}

// plainReceivers returns the receiving channels without TLS, and whether there is one with it.
func (d *Definitions) plainReceivers() (plain []Row, usesTLS bool) {
	for _, c := range d.Channels {
		switch {
		case c["CHLTYPE"] != "RCVR" && c["CHLTYPE"] != "CLUSRCVR", strings.HasPrefix(c["CHANNEL"], "SYSTEM."):
		case c["SSLCIPH"] == "" || d.lacksKeys:
			plain = append(plain, c)
		default:
			usesTLS = true
		}
	}
	return plain, usesTLS
}

// plainCallers returns the hosts that may need a receiving channel without TLS. named are the hosts in the site's files.
func (d *Definitions) plainCallers(named []string) (hosts []string) {
	plain, usesTLS := d.plainReceivers()
	if len(plain) == 0 {
		return nil
	}
	// A plain RCVR beside channels with TLS may be meant for this host, so only a plain partner counts then.
	allCount := !usesTLS || slices.ContainsFunc(plain, func(c Row) bool { return c["CHLTYPE"] == "CLUSRCVR" })
	for _, c := range slices.Concat(d.Channels, d.Partners) {
		if c["CHLTYPE"] != "CLUSRCVR" && (allCount || c["SSLCIPH"] == "") {
			hosts = append(hosts, object.HostsOf(c["CONNAME"])...)
		}
	}
	if allCount {
		hosts = append(hosts, named...)
	}
	return hosts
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
		"give both ends SSLCIPH, or add the partner to the file; to remove a former member, run on a full repository: " +
			"RESET CLUSTER('" + f.Cluster + "') ACTION(FORCEREMOVE) QMNAME(its name) QUEUES(YES)",
	}
}

// definitions returns the channels and listeners that a member gets from the files alone.
func (p *Plan) definitions() *Definitions {
	d := &Definitions{}
	if p.member.Listen != "" {
		d.Listeners = []Row{{"IPADDR": p.member.Host()}}
	}
	for _, w := range p.want {
		switch name, o := w.cmd.Name, w.object; {
		case w.cmd.Noun == "CHANNEL":
			row := Row{"CHANNEL": name, "CHLTYPE": w.cmd.Kind.String(), "SSLCIPH": o.Str("SSLCIPH")}
			if w.cmd.Kind == object.Sender || w.cmd.Kind == object.ClusSdr {
				row["CONNAME"] = o.Str("CONNAME")
			}
			d.Channels = append(d.Channels, row)
		case w.cmd.Noun == "LISTENER" && !strings.HasPrefix(name, "SYSTEM."):
			d.Listeners = append(d.Listeners, Row{"IPADDR": o.Str("IPADDR")})
		}
	}
	return d
}
