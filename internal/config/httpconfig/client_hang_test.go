package httpconfig

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/filework/fileworktest"
)

func TestNewClient_SendsTheLastPasswordWhileItsFileHangs(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "secret" {
			t.Errorf("the password is %q", password)
		}
	}))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	client, err := NewClient(config.HTTPClientConfig{BasicAuth: &config.BasicAuth{Username: "u", PasswordFile: file}}, "test")
	if err != nil {
		t.Fatal(err)
	}
	fileworktest.Hang(t, file)
	fileworktest.Returns(t, "the request", func() {
		answer, err := client.Get(server.URL)
		if err != nil {
			t.Error(err)
			return
		}
		answer.Body.Close()
	})
}
