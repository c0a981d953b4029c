package qmgr

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/store"
)

// releasedReceiver starts QM24 from the record of release 0.12.0.
func releasedReceiver(t *testing.T) *rig {
	t.Helper()
	const folder = "data/qmgrs/QM24/store"
	dir := t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "../../../testdata/compat/7e98f8a3/data.tgz", "-C", dir, folder).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	recorded, err := store.OpenPebble(filepath.Join(dir, folder), store.Options{MustExist: true})
	if err != nil {
		t.Fatal(err)
	}
	defer recorded.Close()
	r := newRigNamed(t, "QM24")
	r.m = New(r.cfg)
	if r.maxBody, err = recorded.Load(r.m.Visitor()); err != nil {
		t.Fatal(err)
	}
	r.m.Start(r.now, &r.fx)
	r.settle()
	return r
}

// QM25 has sent messages from 192.0.2.2. Release 0.12.0 has tied PINNED to that address, and admitted NAMED because a
// CONNAME had it. Both channels go on once the link needs no check, as with a certificate or tls: off.
func TestReleased_StoredPartnersAreIgnored(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		channel, host string
		origin        Origin
		isAdmitted    bool
	}{
		{"PINNED", "192.0.2.2", otherHost, false},
		{"PINNED", "192.0.2.9", Origin{}, true},
		{"NAMED", "192.0.2.2", otherHost, false},
		{"NAMED", "192.0.2.2", Origin{}, true},
	} {
		r := releasedReceiver(t)
		hello := &channel.Frame{
			Kind: channel.FrameHello, Version: channel.ProtocolVersion, Type: "SDR", Channel: c.channel, QMgr: "QM25", QMID: "QM25_2027-01-09_09.56.13",
		}
		if got := r.admitsHello(c.host, c.origin, hello); got != c.isAdmitted {
			t.Errorf("%+v: admitted %v", c, got)
		}
	}
}

func TestReleased_ReceiverKeepsItsMessages(t *testing.T) {
	t.Parallel()
	if got := releasedReceiver(t).mqsc("DISPLAY QLOCAL(IN) CURDEPTH"); !strings.Contains(got, "CURDEPTH(3)") {
		t.Error(got)
	}
}
