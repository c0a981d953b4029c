package daemon

import (
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

func TestWebFiles_WarnAMonthBeforeACertificateExpires(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // begins on 2000-01-01
		const day = 24 * time.Hour
		w := newFixture(t, "", "")
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		read := func(name string) string {
			data, err := os.ReadFile(filepath.Join(w.dir, name))
			must(err)
			return string(data)
		}
		issue := func(life time.Duration) { // its authority expires after a day
			ca, err := tlstest.NewAuthority("Site")
			must(err)
			must(ca.Issue(w.dir, pkix.Name{CommonName: "mq1"}, time.Now().Add(life)))
		}
		issue(90 * day)
		w.write("web.yaml", "tls_server_config: {cert_file: cert.pem, key_file: key.pem}\n")
		port, err := webconfig.Open(webconfig.Options{Path: filepath.Join(w.dir, "web.yaml")})
		must(err)
		files := &fileWarnings{web: &webFiles{port: port, config: &config.Config{}}}
		want := func(when string, texts ...string) {
			t.Helper()
			if got := files.check(time.Now()); !slices.EqualFunc(got, texts, func(w apitype.Warning, text string) bool {
				return w.Code == "certificate-expires" && w.Text == text+"; renew it; if init made it, run situationd init --renew, and add --clients FILE if the site has a clients file"
			}) {
				t.Errorf("%s: the warnings are %+v, want %q", when, got, texts)
			}
		}
		time.Sleep(60*day - time.Second)
		want("early")
		time.Sleep(time.Second)
		want("a month before", "the port's certificate expires on 2000-03-31 at 00:00 UTC")
		time.Sleep(31 * day)
		want("afterwards", "the port's certificate expired on 2000-03-31 at 00:00 UTC")

		unrelated := read("ca.pem")
		issue(365 * day)
		w.write("cert.pem", read("key.pem")+read("cert.pem")+unrelated)
		want("renewed")
		w.write("cert.pem", read("cert.pem")+read("ca.pem"))
		want("with its CA", `the certificate of the port's CA "CN=Site,O=Test" expires on 2000-04-02 at 00:00 UTC`)
	})
}
