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
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/qmgr"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/workload"
)

// CreateOptions is how a queue manager is created.
type CreateOptions struct {
	Data string // the data folder, see DataDir
	Name string
	// MQSC are files of commands that are run once, as part of the creation.
	MQSC []string
	// Commands are run before the files.
	Commands []string
	// Listen is the address of the listener at the first start, unless Options name another;
	// see FormerListen.
	Listen string
	// Workload is the order of choice while the files run.
	Workload workload.Order
	Logger   hclog.Logger
	Reserve  int64
	// Refused gets each command of the files that is refused; without it Create returns
	// the first one as its error, after everything else was done.
	Refused func(*ScriptError)
	// Remark receives the remarks on commands that are accepted but have no effect, or less
	// effect than in MQ. Optional.
	Remark func(*ScriptError)
	// Inserts are values for +NAME+ in the files, besides QMNAME.
	Inserts map[string]string
}

// ErrExists means that a queue manager of that name exists already.
var ErrExists = errors.New("queue manager exists already")

// ScriptError is a command of an MQSC file that was refused. The queue manager was
// created, and the other commands were run.
type ScriptError struct {
	File string // blank for a command that came from no file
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

// UnreadableError is an MQSC file that cannot be read: nothing was done.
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
	err = fill(ctx, work, o, files)
	if err == nil {
		if err = appear(work, folder); errors.Is(err, os.ErrExist) {
			err = fmt.Errorf("%s: %w", o.Name, ErrExists)
		}
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(work))
	}
	return nil
}

// fill makes the contents of a queue manager's folder.
func fill(ctx context.Context, work string, o CreateOptions, files scripts) error {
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
	if err := found(s, o.Name); err != nil {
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

// found writes the records of a new queue manager.
func found(s store.Store, name string) error {
	if err := s.Space(); err != nil {
		return err
	}
	now := time.Now()
	var fx qmgr.Effects
	if err := qmgr.Create(now, name, object.QMID(name, now), &fx); err != nil {
		return err
	}
	fx.Unit.Sync = true
	if _, err := s.Load(nothing{}); err != nil {
		return err
	}
	return s.Apply(&fx.Unit)
}

// nothing visits a store that must be empty.
type nothing struct{}

func (nothing) Record(string, []byte) error { return errors.New("the store is not empty") }

func (nothing) Message(uint32, uint64, []byte) (store.BodyID, error) {
	return 0, errors.New("the store is not empty")
}

// syncAtClose is the store of a queue manager that is being created. A crash discards it
// anyway, so thousands of definitions share one sync.
type syncAtClose struct{ *store.Pebble }

func (s syncAtClose) Apply(u *store.Unit) error { return s.Pebble.Apply(&store.Unit{Ops: u.Ops}) }

func (s syncAtClose) Close() error {
	return errors.Join(s.Pebble.Apply(&store.Unit{Sync: true}), s.Pebble.Close())
}

// runScripts starts the new queue manager where nobody sees it, and runs the files.
func runScripts(ctx context.Context, inner string, o CreateOptions, files scripts) error {
	s, err := store.OpenPebble(storePath(inner), store.Options{Reserve: o.Reserve, MustExist: true})
	if err != nil {
		return fmt.Errorf("create queue manager %s: %w", o.Name, err)
	}
	q, err := Start(ctx, Options{Name: o.Name, Store: syncAtClose{s}, Workload: o.Workload, Network: noNetwork{}, creating: true})
	if err != nil {
		return err
	}
	conn, err := q.Connect(ctx, qmgr.Appl{Tag: "crtmqm", PID: os.Getpid()})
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

// script is what runs a file of the creation.
func (o *CreateOptions) script(conn Conn, name string) *script {
	return &script{
		conn: conn, name: name, inserts: mqsc.Inserts(o.Name, o.Inserts),
		refused: func(e *ScriptError) error { o.Refused(e); return nil }, remark: o.Remark,
	}
}

// appear gives the finished folder its name.
func appear(work, folder string) error {
	inner := filepath.Join(work, "qm")
	if err := atomicfile.SyncDir(inner); err != nil {
		return err
	}
	if err := os.Rename(inner, folder); err != nil {
		// A folder that is not empty is in the way: somebody was faster.
		if there, e := exists(folder); e == nil && there {
			return os.ErrExist
		}
		return err
	}
	return errors.Join(atomicfile.SyncDir(filepath.Dir(folder)), os.Remove(work))
}

// scripts are open MQSC files: opened before anything is made, so that a wrong name costs nothing.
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
		_ = f.Close() // only read
	}
}
