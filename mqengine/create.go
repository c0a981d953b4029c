package mqengine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/workload"
)

// CreateOptions configures [Create].
type CreateOptions struct {
	Data string // the data folder, see DataDir
	Name string
	// MQSC lists command files that are run once, during the creation.
	MQSC []string
	// Commands are run before the files.
	Commands []string
	// Listen is the listener address for the first start, unless Options.Listen overrides it. See FormerListen.
	Listen string
	// Workload is the order of the workload algorithm while the files run.
	Workload workload.Order
	Logger   hclog.Logger
	Reserve  int64
	// Refused is called for each command that is refused. If it is nil, Create completes the creation and then
	// returns the first refusal as its error.
	Refused func(*ScriptError)
	// Remark receives the remarks on commands that are accepted but have no effect, or less
	// effect than in MQ. Optional.
	Remark func(*ScriptError)
	// Inserts are values for +NAME+ in the files, besides QMNAME.
	Inserts map[string]string
}

// ErrExists means that a queue manager of that name already exists.
var ErrExists = errors.New("queue manager exists already")

// ScriptError is a command of an MQSC file that was refused. The queue manager was
// created, and the other commands were run.
type ScriptError struct {
	File string // blank if the command did not come from a file
	Line int
	Text string // the command
	Why  string // the replies
}

func (e *ScriptError) Error() string {
	if e.File == "" {
		return e.Text + ": " + e.Why
	}
	return fmt.Sprintf("%s:%d: %s: %s", e.File, e.Line, e.Text, e.Why)
}

// UnreadableError means that an MQSC file cannot be read. The queue manager was not created.
type UnreadableError struct{ Err error }

func (e *UnreadableError) Error() string { return fmt.Sprintf("MQSC file: %v", e.Err) }

func (e *UnreadableError) Unwrap() error { return e.Err }

// Create creates a queue manager: its folder appears complete or not at all. A refused
// command of its MQSC files does not stop the others.
func Create(ctx context.Context, o CreateOptions) (err error) {
	var first *ScriptError
	if o.Refused == nil {
		o.Refused = func(e *ScriptError) {
			if first == nil {
				first = e
			}
		}
	}
	if err := create(ctx, o); err != nil {
		return err
	}
	if first != nil {
		return first
	}
	return nil
}

func create(ctx context.Context, o CreateOptions) (err error) {
	folder, err := Folder(o.Data, o.Name)
	if err != nil {
		return err
	}
	there, err := exists(folder)
	if err != nil {
		return err
	}
	if there {
		return fmt.Errorf("%s: %w", o.Name, ErrExists)
	}
	files, err := openScripts(o.MQSC)
	if err != nil {
		return err
	}
	defer files.close()
	if err := os.MkdirAll(qmgrsDir(o.Data), 0o750); err != nil {
		return fmt.Errorf("create queue manager %s: %w", o.Name, err)
	}
	work, release, err := workFolder(o.Data, "new-")
	if err != nil {
		return fmt.Errorf("create queue manager %s: %w", o.Name, err)
	}
	defer func() { err = errors.Join(err, release()) }()
	err = populateFolder(ctx, work, o, files)
	if err == nil {
		if err = publishFolder(work, folder); errors.Is(err, os.ErrExist) {
			err = fmt.Errorf("%s: %w", o.Name, ErrExists)
		}
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(work))
	}
	return nil
}

// populateFolder creates the queue manager's files in the work folder.
func populateFolder(ctx context.Context, work string, o CreateOptions, files scripts) error {
	inner := filepath.Join(work, "qm")
	if err := os.Mkdir(inner, 0o750); err != nil {
		return fmt.Errorf("create queue manager %s: %w", o.Name, err)
	}
	var log func(string)
	if o.Logger != nil {
		log = func(line string) { o.Logger.Warn(line) }
	}
	s, err := store.OpenPebble(storePath(inner), store.Options{Reserve: o.Reserve, Log: log})
	if err != nil {
		return fmt.Errorf("create queue manager %s: %w", o.Name, err)
	}
	if err := initStore(s, o.Name); err != nil {
		return errors.Join(fmt.Errorf("create queue manager %s: %w", o.Name, err), s.Close())
	}
	if err := s.Close(); err != nil {
		return err
	}
	if o.Listen != "" {
		if err := rememberListen(inner, o.Listen); err != nil {
			return fmt.Errorf("create queue manager %s: %w", o.Name, err)
		}
	}
	if len(files)+len(o.Commands) == 0 {
		return nil
	}
	return runScripts(ctx, inner, o, files)
}

// initStore writes the records of a new queue manager to an empty store.
func initStore(s store.Store, name string) error {
	if err := s.Space(); err != nil {
		return err
	}
	now := time.Now()
	var fx qmgr.Effects
	if err := qmgr.Create(now, name, object.QMID(name, now), &fx); err != nil {
		return err
	}
	fx.Unit.Sync = true
	if _, err := s.Load(emptyStoreVisitor{}); err != nil {
		return err
	}
	return s.Apply(&fx.Unit)
}

// emptyStoreVisitor is a visitor for Store.Load that fails on any record or message.
type emptyStoreVisitor struct{}

func (emptyStoreVisitor) Record(string, []byte) error { return errors.New("the store is not empty") }

func (emptyStoreVisitor) Message(uint32, uint64, []byte) (store.BodyID, error) {
	return 0, errors.New("the store is not empty")
}

// syncAtClose wraps the store of a queue manager that is being created, and syncs only in Close. A crash
// discards that store anyway, so thousands of definitions can share one sync.
type syncAtClose struct{ *store.Pebble }

func (s syncAtClose) Apply(u *store.Unit) error { return s.Pebble.Apply(&store.Unit{Ops: u.Ops}) }

func (s syncAtClose) Close() error {
	return errors.Join(s.Pebble.Apply(&store.Unit{Sync: true}), s.Pebble.Close())
}

// runScripts starts the new queue manager without a socket or network, and runs the commands and files.
func runScripts(ctx context.Context, inner string, o CreateOptions, files scripts) error {
	s, err := store.OpenPebble(storePath(inner), store.Options{Reserve: o.Reserve, MustExist: true})
	if err != nil {
		return fmt.Errorf("create queue manager %s: %w", o.Name, err)
	}
	q, err := Start(ctx, Options{Name: o.Name, Store: syncAtClose{s}, Workload: o.Workload, Network: noNetwork{}, creating: true})
	if err != nil {
		return err
	}
	conn, err := q.Connect(ctx, api.Appl{Tag: "crtmqm", PID: os.Getpid()})
	if err == nil {
		err = o.script(conn, "options").run(ctx, strings.NewReader(strings.Join(o.Commands, "\n")))
		for _, f := range files {
			if err == nil {
				err = o.script(conn, f.Name()).run(ctx, f)
			}
		}
		err = errors.Join(err, conn.Disconnect(ctx))
	}
	return errors.Join(err, q.Stop(ctx))
}

// script returns the runner for one MQSC file.
func (o *CreateOptions) script(conn local.Conn, name string) *script {
	return &script{
		conn: conn, name: name, inserts: mqsc.Inserts(o.Name, o.Inserts),
		refused: func(e *ScriptError) error { o.Refused(e); return nil }, remark: o.Remark,
	}
}

// publishFolder renames the finished folder to its final name.
func publishFolder(work, folder string) error {
	inner := filepath.Join(work, "qm")
	if err := atomicfile.SyncDir(inner); err != nil {
		return err
	}
	if err := os.Rename(inner, folder); err != nil {
		// The folder exists if another process created the queue manager first.
		if there, e := exists(folder); e == nil && there {
			return os.ErrExist
		}
		return err
	}
	return errors.Join(atomicfile.SyncDir(filepath.Dir(folder)), os.Remove(work))
}

// scripts are open MQSC files. They are opened first, so that a wrong name fails before anything is created.
type scripts []*os.File

func openScripts(names []string) (scripts, error) {
	var list scripts
	for _, name := range names {
		f, err := os.Open(name)
		if err == nil {
			list = append(list, f)
			var info os.FileInfo
			if info, err = f.Stat(); err == nil && info.IsDir() {
				err = fmt.Errorf("%s is a folder, not a file of commands", name)
			}
		}
		if err != nil {
			list.close()
			return nil, &UnreadableError{err}
		}
	}
	return list, nil
}

func (s scripts) close() {
	for _, f := range s {
		_ = f.Close() // opened read-only
	}
}
