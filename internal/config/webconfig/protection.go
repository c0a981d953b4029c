package webconfig

import (
	"strings"

	"github.com/situationd/situationd/internal/util/lastgood"
)

// verifiedCert is the client_auth_type under which a client certificate counts as a login.
const verifiedCert = "RequireAndVerifyClientCert"

func (s *settings) hasClientCA() bool { return s.tls.ClientCAs+s.tls.ClientCAsText != "" }

// lostProtection describes the first security setting that before has and s lacks, and returns its top-level
// key. TLS settings are compared only if the port uses TLS.
func (s *settings) lostProtection(before *settings, usesTLS bool) (what, key string) {
	requiresCert := func(s *settings) bool { return strings.HasPrefix(s.tls.ClientAuth, "Require") }
	switch {
	case len(before.users) > 0 && len(s.users) == 0:
		return "a login with a password", placeUsers
	case !usesTLS:
	case before.tls.IsEnabled() && !s.tls.IsEnabled():
		return "TLS", placeTLS
	case requiresCert(before) && !requiresCert(s), before.tls.ClientAuth == verifiedCert && s.tls.ClientAuth != verifiedCert:
		return "a login with a certificate", placeTLS
	case before.hasClientCA() && !s.hasClientCA() && s.verifiesClients(): // Go would trust the system's CAs
		return "a client_ca_file", placeTLS
	case before.tls.ClientAllowedSans != nil && s.tls.ClientAllowedSans == nil:
		return "client_allowed_sans", placeTLS
	}
	return "", ""
}

// compare rejects a version that protects the port less than the previous one, because the file may be truncated.
func (r *reader) compare(before *settings, usesTLS bool, stored lastgood.Copy) {
	if r.failed() {
		return
	}
	what, key := r.lostProtection(before, usesTLS)
	help := "restore " + key
	if stored != "" {
		help += " from " + string(stored) + "\nto remove this protection on purpose, delete that copy and restart the daemon or member that has the port"
	}
	switch at := r.At(r.top.Key(key)); {
	case what != "" && r.empty:
		r.Fail(at, "open", help, "the file is empty, but the port had %s", what)
	case what != "":
		r.Fail(at, "open", help, "the port had %s, which this file no longer sets", what)
	case r.empty && !before.empty:
		r.Fail(at, "missing", "restore the file, or remove web_config from the configuration file", "the file is empty")
	}
}

// checkEmpty reports a file without settings. It is only a warning if nothing shows that the port should
// have a login, because Prometheus accepts such a file.
func (r *reader) checkEmpty(needsLogin bool) {
	if !r.empty || r.failed() {
		return
	}
	report := r.Warn
	if needsLogin {
		report = r.Fail
	}
	report(r.At(nil), "missing", helpUsers, "the file is empty, so it sets no login for the port")
}
