//go:build integration

package mailtest

import (
	"context"
	"crypto/x509/pkix"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

// openAlerts is a notify.Source.
type openAlerts []notify.Alert

func (list openAlerts) OpenAlerts(time.Time) ([]notify.Alert, bool) { return list, true }

// startBare starts an Alertmanager without receivers, and returns its host and port.
func startBare(t *testing.T, hasTLS bool) string {
	t.Helper()
	port := listen(t)
	cmd := exec.Command(debians, "--config.file=am.yml", "--storage.path=.", "--web.listen-address="+port.Addr().String(), "--cluster.listen-address=")
	cmd.Dir = t.TempDir()
	must(t, os.WriteFile(filepath.Join(cmd.Dir, "am.yml"), []byte("{route: {receiver: none}, receivers: [{name: none}]}"), 0o600))
	if hasTLS {
		authority, err := tlstest.NewAuthority("test")
		must(t, err)
		must(t, authority.Issue(cmd.Dir, pkix.Name{CommonName: "alerts"}, time.Now().Add(time.Hour)))
		must(t, os.WriteFile(filepath.Join(cmd.Dir, "web.yml"), []byte("tls_server_config: {cert_file: cert.pem, key_file: key.pem}"), 0o600))
		cmd.Args = append(cmd.Args, "--web.config.file=web.yml")
	}
	must(t, port.Close())
	proctest.Spawn(t, cmd)
	return port.Addr().String()
}

func TestPaging_AnAlertIsSent_Rejected_OrStaysQueued(t *testing.T) {
	t.Parallel()
	plain, secure := startBare(t, false), startBare(t, true)
	settings := config.DefaultHTTPClientConfig
	settings.TLSConfig.InsecureSkipVerify = true
	n, err := notify.New(notify.Options{
		Managers: []notify.Alertmanager{{URL: "http://" + plain}, {URL: "https://" + secure, HTTP: &settings}, {URL: "http://" + secure}},
		Source: openAlerts{
			{Labels: map[string]string{"alertname": "Invalid"}, StartsAt: time.Now(), GeneratorURL: "no address"},
			{Labels: map[string]string{"alertname": "Valid"}, StartsAt: time.Now()},
		},
	})
	must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() { _ = n.Run(ctx) }) // it returns no error
	for i, way := range []string{"without TLS", "with TLS"} {
		proctest.WaitFor(t, "one sent and one rejected alert "+way, func() (bool, error) {
			st := n.Stats()[i]
			return st.Sent > 0 && st.Rejected > 0 && st.Queued == 0 && !st.FailingSince.IsZero(), nil
		})
	}
	proctest.WaitFor(t, "two queued alerts for http on a TLS port", func() (bool, error) {
		st := n.Stats()[2]
		return st.Queued == 2 && st.Sent+st.Rejected == 0 && strings.Contains(st.Err, "HTTPS"), nil
	})
}
