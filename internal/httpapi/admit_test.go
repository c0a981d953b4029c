package httpapi

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
)

func TestAdmit(t *testing.T) {
	t.Parallel()
	users := webFileWith(t, "basic_auth_users: {alice: $2y$04$JTx0axTPPh.n5fvzEPG6ceAuf8MzkA4q8aw.APnTNleS0DJHTXv.e}\n")
	optional, carol := webWithCertificate(t, "VerifyClientCertIfGiven")
	anonymous := &tls.ConnectionState{}
	site := Access{
		OwnNames: func() []string { return []string{"mq1"} },
		External: &url.URL{Scheme: "https", Host: "mq.example.com:8443"},
		Proxy:    &Proxy{From: []netip.Prefix{netip.MustParsePrefix("10.0.0.5/32"), netip.MustParsePrefix("127.0.0.1/32")}},
	}
	const here, other, status = "127.0.0.1:1", "198.51.100.9:1", "http://10.0.0.1/api/v1/status"
	for _, c := range []struct {
		name, from, url string
		access          Access
		tls             *tls.ConnectionState
		want            bool
	}{
		{name: "this host", from: here, url: status, want: true},
		{name: "a foreign name", from: here, url: "http://www.example.org/", access: site},
		{name: "a foreign name with tls: off", from: here, url: "http://www.example.org/", access: Access{TLSOff: true}},
		{name: "a foreign name with a login", from: here, url: "http://www.example.org/", access: Access{Web: users}, want: true},
		{name: "a foreign name with an optional certificate", from: here, url: "http://www.example.org/", access: Access{Web: optional}, tls: anonymous},
		{name: "the name of external_url", from: here, url: "http://mq.example.com/", access: site, want: true},
		{name: "this host's name", from: here, url: "http://mq1:9420/", access: site, want: true},
		{name: "another host", from: other, url: status, access: site},
		{name: "its password in clear text", from: other, url: status, access: Access{Web: users}},
		{name: "its password over TLS", from: other, url: status, access: Access{Web: users}, tls: anonymous, want: true},
		{name: "TLS alone", from: other, url: status, access: Access{Web: optional}, tls: anonymous},
		{name: "its certificate", from: other, url: status, access: Access{Web: optional}, tls: carol, want: true},
		{name: "tls: off", from: other, url: status, access: Access{TLSOff: true}, want: true},
		{name: "the proxy", from: "10.0.0.5:1", url: status, access: site, want: true},
		{name: "metrics", from: other, url: "http://mq1/metrics", want: true},
		{name: "health", from: other, url: "http://mq1/-/ready", want: true},
		{name: "a path that begins like metrics", from: other, url: "http://mq1/metrics/../api/v1/status"},
	} {
		r := httptest.NewRequest(http.MethodGet, c.url, http.NoBody)
		r.RemoteAddr, r.TLS = c.from, c.tls
		if refusal := c.access.refusal(r); (refusal == "") != c.want {
			t.Errorf("%s: the refusal is %q", c.name, refusal)
		}
	}
}

func TestAdmit_CommandsCanReadTheCure(t *testing.T) {
	t.Parallel()
	w := httptest.NewRecorder()
	errorsAsJSON(new(Access).admit(nil)).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/api/v1/status", http.NoBody))
	if reason := apitype.ReadFailure(w.Body.Bytes()).Error; w.Code != http.StatusForbidden || !strings.Contains(reason, "tls: off") {
		t.Errorf("%d: %s", w.Code, w.Body)
	}
}
