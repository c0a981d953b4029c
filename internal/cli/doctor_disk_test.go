package cli

import (
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/internal/util/filework/fileworktest"
	"github.com/situationd/situationd/mqengine"
)

// doctorsHost returns a data folder, the folder of the daemon of QM1 in it, and its configuration file.
func doctorsHost(t *testing.T) (data, dir, file string) {
	t.Helper()
	data = testdir.Short(t)
	dir, file = must(datadir.DaemonDir(data, "QM1")), filepath.Join(data, "situationd.yaml")
	rulesErr := os.WriteFile(filepath.Join(data, "rules.yaml"), []byte("version: 3\nsituations: []\n"), 0o600)
	if err := errors.Join(rulesErr, os.MkdirAll(dir, 0o700), os.WriteFile(file, []byte("queue_manager: {name: QM1}\nrules: [rules.yaml]\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	return data, dir, file
}

func TestDoctor_NamesAWriteThatHangsInTheDaemon(t *testing.T) {
	t.Parallel()
	data, dir, file := doctorsHost(t)
	server := &http.Server{ReadHeaderTimeout: clientTimeout, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any = apitype.Status{Protocol: apitype.CurrentProtocol, QMgr: "QM1", Ready: true}
		if r.URL.Path == apitype.DoctorDiskPath {
			answer = apitype.Examination{Findings: []apitype.Check{{State: "missing", Check: "daemon", Text: "the daemon's disk hangs"}}}
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(answer)
	})}
	socket := must(datadir.ListenSocket(datadir.SocketPath(dir)))
	go func() { _ = server.Serve(socket) }()
	defer server.Close()
	if got := call(t, data, "doctor", "--config", file); got.code != 1 || got.stdout != "missing: daemon: the daemon's disk hangs\n" {
		t.Errorf("%+v", got)
	}
}

func TestDoctor_NamesAReadThatHangs(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	data, dir, file := doctorsHost(t)
	fileworktest.Hang(t, datadir.StatePath(dir))
	fileworktest.Returns(t, "doctor", func() {
		if got := call(t, data, "doctor", "--config", file); got.code != 1 || !strings.Contains(got.stdout, "its disk hangs: a read in "+dir) {
			t.Errorf("%+v", got)
		}
	})
}

func TestDoctor_NamesTheFolderOfAQueueManagerThatDoesNotAnswer(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	data, _, file := doctorsHost(t)
	folder := must(mqengine.Folder(data, "QM1"))
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	silent := must(datadir.ListenSocket(mqengine.SocketPath(folder)))
	defer silent.Close()
	fileworktest.Returns(t, "doctor", func() {
		got := call(t, data, "doctor", "--config", file)
		if got.code != 1 || !strings.Contains(got.stdout, "QM1 runs, but has not answered for 9s; the disk of "+folder+" may hang") {
			t.Errorf("%+v", got)
		}
	})
}
