package clusterfile

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/filelock"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/transport"
)

// Cluster is a cluster file together with the data folder of this host.
type Cluster struct {
	File *File
	Data string
	By   string // the user who runs the command
}

// maxMQSC limits the MQSC files of one member together, because a Plan has all of them in memory.
const maxMQSC = 64 << 20

// Plan reads the files of a member.
func (c *Cluster) Plan(m *Member) (*Plan, error) {
	var scripts []Script
	room := maxMQSC
	for _, name := range append(append([]string(nil), c.File.MQSC...), m.MQSC...) {
		text, err := readAtMost(name, room+1)
		if err != nil {
			return nil, err
		}
		if room -= len(text); room < 0 {
			return nil, fmt.Errorf("%s: the MQSC files of %s exceed %d MiB; check the names under mqsc, or run this file with situationd mqsc -f",
				name, m.Name, maxMQSC>>20)
		}
		scripts = append(scripts, Script{Name: name, Text: text})
	}
	return c.File.NewPlan(m, scripts)
}

// readAtMost reads at most limit bytes of a file. A device or a pipe has no size that could be checked first.
func readAtMost(name string, limit int) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, int64(limit)))
}

// Compare returns the differences between a member and the file.
func (c *Cluster) Compare(ctx context.Context, ask connect.AskMember, m *Member) ([]Change, error) {
	plan, err := c.Plan(m)
	if err != nil {
		return nil, err
	}
	results, err := ask(ctx, m.Name, plan.Questions()...)
	if err != nil {
		return nil, err
	}
	return plan.Changes(results)
}

// applyBatch is the number of commands for one connection.
const applyBatch = 100

// Apply runs the commands of changes and writes each to the change log. A refused
// command does not stop the others; the refused ones are returned.
func (c *Cluster) Apply(ctx context.Context, ask connect.AskMember, m *Member, changes []Change) (failed []Entry, err error) {
	var entries []Entry
	var cmds []*mqsc.Command
	for _, change := range changes {
		if change.Command == "" {
			continue
		}
		cmd, err := mqsc.ParseCommand(change.Command)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", change.Command, err)
		}
		cmds = append(cmds, cmd)
		entries = append(entries, Entry{Time: time.Now().UTC(), By: c.By, QMgr: m.Name, Command: change.Command, Result: Done})
	}
	for from := 0; from < len(cmds); from += applyBatch {
		to := min(from+applyBatch, len(cmds))
		results, err := ask(ctx, m.Name, cmds[from:to]...)
		for i := from; i < to; i++ {
			e := &entries[i]
			switch {
			case err != nil:
				e.Result, e.Reason = Failed, "the outcome of the command is unknown: "+err.Error()
			case results[i-from].Failed:
				e.Result, e.Reason = Failed, refusedText(&results[i-from])
			default:
				continue
			}
			failed = append(failed, *e)
		}
	}
	return failed, c.write(entries)
}

// refusedText returns the first message of a refused command.
func refusedText(r *mqsc.Result) string {
	for i := range r.Responses {
		if text := strings.TrimSpace(r.Responses[i].ID + ": " + r.Responses[i].Text); len(text) > 2 {
			return text
		}
	}
	return "the command was refused"
}

// logPath returns the path of the cluster's change log on this host.
func (c *Cluster) logPath() (string, error) {
	name, err := mqengine.FolderName(c.File.Cluster)
	return filepath.Join(c.Data, "clusters", name+".jsonl"), err
}

// Log reads the change log. A missing file counts as an empty log.
func (c *Cluster) Log() ([]Entry, error) {
	path, err := c.logPath()
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	entries, err := ReadLog(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return entries, nil
}

// maxLog is the size above which the older half of the log is dropped.
const maxLog = 8 << 20

// write numbers entries and appends them. A lock prevents two commands from using the same number.
func (c *Cluster) write(entries []Entry) error {
	path, err := c.logPath()
	if err != nil || len(entries) == 0 {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		return fmt.Errorf("change log: %w", err)
	}
	lock, err := os.OpenFile(path+".lock", os.O_CREATE|os.O_RDWR, 0o640)
	if err != nil {
		return fmt.Errorf("change log: %w", err)
	}
	defer filelock.Release(lock)
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX); err != nil {
		return fmt.Errorf("change log: %w", err)
	}
	before, err := c.Log()
	if err != nil {
		return err
	}
	next := uint64(1)
	if len(before) > 0 {
		next = before[len(before)-1].Seq + 1
	}
	for i := range entries {
		entries[i].Seq = next + uint64(i)
	}
	all := append(before, entries...)
	text, err := lines(all)
	if err == nil && len(text) > maxLog {
		text, err = lines(all[len(all)/2:])
	}
	if err != nil {
		return fmt.Errorf("change log: %w", err)
	}
	if err := atomicfile.Write(path, text, 0o640); err != nil {
		return fmt.Errorf("change log: %w", err)
	}
	return nil
}

func lines(entries []Entry) ([]byte, error) {
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	for i := range entries {
		if err := encoder.Encode(&entries[i]); err != nil {
			return nil, err
		}
	}
	return b.Bytes(), nil
}

// Start creates a member, or updates it to match the file, and starts it. Until it matches, it has
// no contact with other queue managers. report receives each change and refusal.
func (c *Cluster) Start(ctx context.Context, m *Member, logger hclog.Logger, report func(string)) (*mqengine.QueueManager, error) {
	folder, err := mqengine.Folder(c.Data, m.Name)
	if err != nil {
		return nil, err
	}
	o := mqengine.Options{Name: m.Name, Folder: folder, Listen: m.Listen, Logger: logger, BalanceByQueue: true}
	if err := c.File.protectChannels(&o); err != nil {
		return nil, err
	}
	_, err = mqengine.Look(c.Data, m.Name)
	switch {
	case errors.Is(err, mqi.MQRC_Q_MGR_NAME_ERROR):
		err = c.create(ctx, m, logger, report)
	case err == nil:
		err = c.catchUp(ctx, m, o, report)
	}
	if err != nil {
		return nil, err
	}
	if err := c.recordStart(m); err != nil {
		report("its daemon may not find the cluster file: " + err.Error())
	}
	return mqengine.Start(ctx, o)
}

func (c *Cluster) create(ctx context.Context, m *Member, logger hclog.Logger, report func(string)) error {
	if _, err := c.Plan(m); err != nil { // an error in a file must not leave a half-created member
		return err
	}
	err := mqengine.Create(ctx, mqengine.CreateOptions{
		Data: c.Data, Name: m.Name, Commands: c.File.Definitions(m), MQSC: append(append([]string(nil), c.File.MQSC...), m.MQSC...), Listen: m.Listen, Logger: logger,
		Refused: func(e *mqengine.ScriptError) { report(e.Error()) },
	})
	if err != nil {
		return err
	}
	report("created")
	return c.write([]Entry{{Time: time.Now().UTC(), By: c.By, QMgr: m.Name, Command: "crtmqm " + m.Name, Result: Done}})
}

// catchUp updates the member without a network, so that it routes no message by outdated
// definitions.
func (c *Cluster) catchUp(ctx context.Context, m *Member, o mqengine.Options, report func(string)) (err error) {
	o.Listen = mqengine.NoListener
	o.NoListeners = true
	o.Network = noNetwork{}
	o.Logger = nil
	qm, err := mqengine.Start(ctx, o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, qm.Stop(context.WithoutCancel(ctx))) }()
	ask := connect.HostedMember(qm)
	changes, err := c.Compare(ctx, ask, m)
	if err != nil {
		return err
	}
	for _, change := range changes {
		if change.Command != "" {
			report("applying a pending change of the cluster file: " + change.Command)
		}
	}
	failed, err := c.Apply(ctx, ask, m, changes)
	for _, e := range failed {
		report("refused: " + e.Command + ": " + e.Reason)
	}
	return err
}

// noNetwork is the network of a member that does not match the file yet. A dial blocks until ctx is
// cancelled, because after a failed dial the member would route by its old view of the cluster.
type noNetwork struct{}

var _ transport.Network = noNetwork{}

var errNoNetwork = errors.New("applying the changes of the cluster file to the queue manager")

func (noNetwork) Dial(ctx context.Context, _ string) (transport.Link, error) {
	<-ctx.Done()
	return nil, errNoNetwork
}

func (n noNetwork) DialTLS(ctx context.Context, addr string, _ *tls.Config) (transport.Link, error) {
	return n.Dial(ctx, addr)
}

func (noNetwork) Listen(string) (transport.Listener, error) { return nil, errNoNetwork }
