package clusterfile

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/caller"
)

// shortfall returns the finding for a queue manager without the setting tls, or nil if that refuses nobody. own is its
// host, and named are the hosts in the site's files.
func (d *Definitions) shortfall(qmgr, own string, named []string, fix string) *webconfig.Shortfall {
	plain, usesTLS := d.plainReceivers()
	if !d.isOnNetwork() || (usesTLS && len(plain) == 0) {
		return nil
	}
	target := qmgr
	if usesTLS {
		target += " without SSLCIPH, such as " + plain[0]["CHANNEL"] + ","
	}
	return refusalOf(target, caller.OtherHost(own, d.plainCallers(named)), fix)
}

// refusalOf describes channels without the setting tls. host is one that needs them, or "".
func refusalOf(target, host, fix string) *webconfig.Shortfall {
	text := fmt.Sprintf("the channels to %s use no TLS, and tls: off is not set, so the queue manager refuses %s", target, cmp.Or(host, "other hosts"))
	return &webconfig.Shortfall{Text: text, Fix: fix, CutsSite: host != ""}
}

const (
	fileFix = "write tls: optional in a running cluster, or tls: required in a new one, and run situationd init on the first host, " +
		"which prints the step for the other hosts; on a closed network, write tls: off at the top of the file"
	// cipherFix is the other cure for a queue manager without a cluster file.
	cipherFix = "give the queue managers SSLKEYR, and the channels SSLCIPH; on a closed network, "
	hostedFix = cipherFix + "write tls: off under hosted"
)

// Shortfall returns the most serious finding for a file without the key tls, or nil.
func (f *File) Shortfall() (worst *webconfig.Shortfall) {
	if f.tls != "" {
		return nil
	}
	planned, _ := f.plannedChannels()
	hosts := f.hosts()
	for _, m := range f.Members {
		s := cmp.Or(planned[m.Name], &Definitions{}).shortfall(m.Name, m.Host(), hosts, fileFix)
		if s != nil && s.CutsSite {
			return s
		}
		worst = cmp.Or(worst, s)
	}
	return worst
}

// HostedShortfall returns the finding for the listener and the MQSC files of a hosted queue manager, or nil.
func HostedShortfall(cfg *config.Config) *webconfig.Shortfall {
	q := &cfg.QueueManager
	if q.Connect != config.Hosted || q.Hosted.TLSOff {
		return nil
	}
	plan := &Plan{member: &Member{Name: q.Name, Listen: q.Hosted.Listen}}
	for _, name := range q.Hosted.MQSC {
		// The queue manager reports a wrong file or command. The commands before it still count here.
		text, _ := readAtMost(name, maxMQSC)
		_ = plan.read(Script{Name: name, Text: text})
	}
	return plan.definitions().shortfall(q.Name, "localhost", cfg.PeerHosts(members.HostsIn),
		"in the files under hosted.mqsc, "+hostedFix)
}

// Shortfall returns the finding for a running queue manager whose channels refuse other hosts, or will do so after its
// next start. status is its row of DISPLAY QMSTATUS, and display returns all rows for another noun.
func (w *Watched) Shortfall(cfg *config.Config, status Row, display func(noun string) []Row) *webconfig.Shortfall {
	setting, isKnown := status["CHLTLS"]
	refusesNow := isKnown && setting == ""
	if !refusesNow && !w.startsWithoutSetting(status) {
		return nil
	}
	d := &Definitions{Listeners: display("LSSTATUS")}
	if !d.isOnNetwork() {
		return nil
	}
	d.Channels, d.Partners = display("CHANNEL"), display("CLUSQMGR")
	qmgr := cfg.QueueManager.Name
	d.Partners = slices.DeleteFunc(d.Partners, func(p Row) bool { return p["CLUSQMGR"] == qmgr }) // its own name may be that of a NAT
	d.lacksKeys = slices.ContainsFunc(display("QMGR"), func(row Row) bool { return row["SSLKEYR"] == "" })
	named := slices.Concat(cfg.PeerHosts(members.HostsIn), w.Hosts(), members.HostsIn(filepath.Join(filepath.Dir(cfg.Path), "members.yaml")))
	s := d.shortfall(qmgr, "localhost", named, w.fix(cfg))
	if partner := admittedByAddress.FindStringSubmatch(status["TLSERR"]); partner != nil && (s == nil || !s.CutsSite) {
		s = refusalOf(qmgr, partner[1], w.fix(cfg))
	}
	if s != nil && !refusesNow {
		s.Text += " after its next start"
	}
	return s
}

// admittedByAddress finds the host in the TLSERR of a member of 0.12.0. Nothing else names the sender of a one-way channel.
var admittedByAddress = regexp.MustCompile(`^\S+ admits the channel \S+ from (\S+) by its address`)

// startsWithoutSetting reports whether the next start of the queue manager will lack the setting tls.
func (w *Watched) startsWithoutSetting(status Row) bool {
	if w.file != nil {
		return w.file.tls == ""
	}
	// Release 0.12.0 shows CHLTLS(OFF) with and without --tls off. Only without it, it has these texts.
	text := status["TLSERR"]
	return status["CHLTLS"] == "OFF" && (strings.HasSuffix(text, "--tls off)") || strings.HasSuffix(text, "is a TLS certificate"))
}

func (w *Watched) fix(cfg *config.Config) string {
	switch q := &cfg.QueueManager; {
	case w.file != nil && w.file.tls != "":
		return "restart it from " + w.file.path
	case w.file != nil:
		return "in " + w.file.path + ", " + fileFix + "; then restart each member"
	case q.Connect == config.Hosted:
		return hostedFix + ", and restart the daemon"
	default:
		return cipherFix + "restart it with strmqm --tls off, or with TLS=off in " + systemDir + "/qmgr-" + q.Name + ".env for its unit"
	}
}
