package connect

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// fakeLibrary is a Runner that answers every command with the name of its queue manager.
type fakeLibrary struct {
	name    string
	options mqi.Options
	closed  int
}

func (*fakeLibrary) Abilities() ibmmq.Abilities { return ibmmq.Abilities{} }

func (l *fakeLibrary) Run(_ context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	answer := mqsc.Result{Responses: mqsc.ParseResponses("AMQ8408I: Details.\n   QMNAME(" + l.name + ")")}
	return slices.Repeat([]mqsc.Result{answer}, len(cmds)), nil
}

func (l *fakeLibrary) Close(context.Context) error {
	l.closed++
	return nil
}

func (l *fakeLibrary) dialer() *Dialer {
	return NewDialer(&config.QueueManager{Name: "QM1", Connect: config.MQI}, Options{
		Owner: "0123456789abcdef",
		OpenLibrary: func(_ context.Context, o mqi.Options) (ibmmq.Runner, error) {
			l.options = o
			return l, nil
		},
	})
}

func TestDial_MarksTheLibraryConnectionWithTheOwner(t *testing.T) {
	l := &fakeLibrary{name: "QM1"}
	if _, err := l.dialer().Dial(t.Context()); err != nil {
		t.Fatal(err)
	}
	if l.options.Appl.Tag != "situationd-01234567" || !slices.Contains(l.options.Environ, OwnerVariable+"0123456789abcdef") {
		t.Errorf("application %+v, or the environment lacks the token", l.options.Appl)
	}
}

func TestDial_ClosesAConnectionToTheWrongQueueManager(t *testing.T) {
	l := &fakeLibrary{name: "QM9"}
	if conn, err := l.dialer().Dial(t.Context()); conn != nil || err == nil || l.closed != 1 {
		t.Errorf("connection %v, error %v, closed %d times", conn, err, l.closed)
	}
}

func TestMembers_TheLibraryReachesOnlyItsOwnQueueManager(t *testing.T) {
	l := &fakeLibrary{name: "QM1"}
	ask, display := l.dialer().Members(0), &mqsc.Command{Verb: "DISPLAY", Noun: "QMGR"}
	if results, err := ask(t.Context(), "QM1", display); err != nil || len(results) != 1 || l.closed != 1 {
		t.Errorf("QM1: %v, %v, closed %d times", results, err, l.closed)
	}
	if _, err := ask(t.Context(), "QM2", display); err == nil || !strings.Contains(err.Error(), ErrNoRemoteCommands.Error()) {
		t.Errorf("QM2: %v", err)
	}
}

func TestDialApplication_NeedsAConnectionThatCarriesMessages(t *testing.T) {
	for _, connect := range []config.Connect{config.RunMQSC, config.MQWeb} {
		d := NewDialer(&config.QueueManager{Name: "QM1", Connect: connect}, Options{})
		if _, err := d.DialApplication(t.Context()); !errors.Is(err, ErrNoMessages) {
			t.Errorf("%s: %v", connect, err)
		}
	}
}

func TestDial_CreatesTheDataFolderOfIBMsClient(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "volume", "mqm")
	t.Setenv("MQ_OVERRIDE_DATA_PATH", dir)
	if _, err := (&fakeLibrary{name: "QM1"}).dialer().Dial(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}

func TestDial_RefusedLoginIsNotRepeatedAtOnce(t *testing.T) {
	log := filepath.Join(t.TempDir(), "logins")
	d := NewDialer(&config.QueueManager{Name: "QM1", Connect: config.RunMQSC, RunMQSC: config.RunMQSCOptions{
		Command: []string{"/bin/sh", "-c", "printf x >>" + log + "; echo 'AMQ8135E: Not authorized.'; exit 20"},
	}}, Options{})
	for range 3 {
		if _, err := d.Dial(t.Context()); !errors.Is(err, ibmmq.ErrLoginPaused) {
			t.Fatal(err)
		}
	}
	if logins, err := os.ReadFile(log); len(logins) != 1 {
		t.Errorf("%d logins, %v", len(logins), err)
	}
}
