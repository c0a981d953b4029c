package httpapi

import (
	"fmt"
	"net"
	"net/http"
	"slices"

	"github.com/situationd/situationd/internal/util/caller"
)

// monitoringPaths are open to other hosts without TLS, as those of exporters are.
var monitoringPaths = []string{"/metrics", "/-/healthy", "/-/ready"}

// admit refuses a request for where it comes from. It runs before Guard, so that no browser is asked for a password
// that would cross the network in clear text.
func (a *Access) admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if reason := a.refusal(r); reason != "" {
			http.Error(w, reason, http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func (a *Access) refusal(r *http.Request) string {
	if slices.Contains(monitoringPaths, r.URL.EscapedPath()) {
		return ""
	}
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	from := caller.Of(fmt.Sprint(local), r.RemoteAddr)
	hasLogin := func() bool { return a.Web.HasUsers() || a.Web.CertificateUser(r.TLS) != "" }
	switch {
	case r.TLS != nil && hasLogin():
		return ""
	case !from.IsOtherHost():
		if a.isOwnName(r.Host) || hasLogin() {
			return ""
		}
		return "Without a login, this port accepts only requests for localhost or an IP address, not for the name " + r.Host + ". " +
			"Behind a proxy, set http.external_url to the console's address."
	case a.TLSOff, a.fromProxy(r):
		return ""
	}
	return "Requests from other hosts need TLS and a login. " +
		"Add tls_server_config and users to the file that http.web_config names. On a closed network or behind a proxy, write tls: off under http."
}

func (a *Access) isOwnName(host string) bool {
	if caller.IsOwnName(host) || (a.External != nil && caller.IsOwnName(host, a.External.Hostname())) {
		return true
	}
	return a.OwnNames != nil && caller.IsOwnName(host, a.OwnNames()...)
}
