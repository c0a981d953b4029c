package siteinit

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/ibmmq/runmqsc"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/tools/clusterlint"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// askTimeout limits the questions to one queue manager.
const askTimeout = 30 * time.Second

// ReadBundle reads the bundle in a file.
func ReadBundle(path string) (*Site, error) {
	data, err := readFile(path)
	if err != nil {
		return nil, err
	}
	site, err := parseBundle(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return site, nil
}

func readFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if len(data) > maxFile {
		return nil, fmt.Errorf("%s is longer than %d MiB", path, maxFile>>20)
	}
	return data, err
}

// readIfExists reads a file that init may replace. It returns nil if there is none.
func readIfExists(path string) ([]byte, error) {
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err == nil && !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a plain file; move it away, or choose another place", path)
	}
	return readFile(path)
}

// DaemonFile returns the path of the situationd.yaml that init has written in dir, or "". A host with several daemons
// has none, or only that of the package.
func DaemonFile(dir string) string {
	const name = "situationd.yaml"
	if _, err := os.Stat(filepath.Join(dir, stateFile)); err != nil {
		return ""
	}
	path := filepath.Join(dir, name)
	text, err := readIfExists(path) // the caller reports a file that it cannot read
	if original, _ := packaged("etc/" + name); err == nil && (text == nil || string(text) == original) {
		return ""
	}
	return path
}

// Gather reads the host. installation is the folder of IBM MQ, or "" to look for it.
func Gather(ctx context.Context, place Place, installation string) (*Host, error) {
	h := &Host{Place: place, Read: readIfExists, UID: -1, GID: -1}
	var err error
	if h.Name, err = os.Hostname(); err != nil {
		return nil, fmt.Errorf("read the host's name: %w", err)
	}
	if err := h.loadState(); err != nil {
		return nil, err
	}
	if err := h.findIBM(ctx, installation); err != nil {
		return nil, err
	}
	if err := h.findEmbedded(ctx); err != nil {
		return nil, err
	}
	if h.IsSystem() {
		return h, h.readSystem(ctx)
	}
	return h, nil
}

func (h *Host) loadState() (err error) {
	path := filepath.Join(h.Dir, stateFile)
	if h.stateText, err = readIfExists(path); h.stateText == nil || err != nil {
		return err
	}
	h.State = &State{}
	if json.Unmarshal(h.stateText, h.State) != nil || h.State.Authority != nil && h.State.Authority.Passwords == nil {
		err = errors.New("it is damaged")
	} else {
		err = h.State.Site.check()
	}
	if err != nil {
		return fmt.Errorf("%s: %w; restore it from a backup, or delete it and run init with --force, which on the first host makes a new site", path, err)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// findIBM adds the queue managers that IBM's dspmq lists.
func (h *Host) findIBM(ctx context.Context, installation string) error {
	library := func(dir string) string { return filepath.Join(dir, "lib64", filepath.Base(mqi.DefaultLibrary)) }
	usual := filepath.Dir(filepath.Dir(mqi.DefaultLibrary))
	candidates := []string{installation}
	if installation == "" {
		candidates = []string{filepath.Join(h.Root, usual), usual}
		// The primary installation has links in /usr/bin. A dspmq without the library is a link to this program.
		if link, err := exec.LookPath("dspmq"); err == nil {
			if path, err := filepath.EvalSymlinks(link); err == nil && exists(library(filepath.Dir(filepath.Dir(path)))) {
				candidates = append(candidates, filepath.Dir(filepath.Dir(path)))
			}
		}
	}
	i := slices.IndexFunc(candidates, func(dir string) bool { return exists(filepath.Join(dir, "bin", "dspmq")) })
	if i < 0 {
		h.Searched = "IBM MQ is not in " + cmp.Or(installation, usual)
		return nil
	}
	dspmq := filepath.Join(candidates[i], "bin", "dspmq")
	h.Searched = dspmq + " lists none"
	list, err := runmqsc.List(ctx, administer(dspmq))
	if err != nil {
		return fmt.Errorf("list the queue managers with %s: %w", dspmq, err)
	}
	for _, l := range list {
		dir := cmp.Or(l.Installation, candidates[i])
		program := filepath.Join(dir, "bin", "runmqsc")
		q := QMgr{Name: l.QMgr, Daemon: h.ibmDaemon(l.QMgr, library(dir), program), RunMQSC: asMQM(program), Standby: l.State.Standby()}
		if l.State.Running() {
			q.ask(ctx, runmqsc.New(runmqsc.Options{Command: append(administer(program), "-e"), QMgr: l.QMgr}).Run)
		} else {
			q.Silent = "does not run here (" + strings.ToLower(string(l.State)) + ")"
		}
		h.QMgrs = append(h.QMgrs, q)
	}
	return nil
}

// administer returns the command line with which this process runs one of IBM's programs.
func administer(program string) []string {
	if _, err := user.Lookup("mqm"); err == nil && os.Getuid() == 0 {
		return asMQM(program)
	}
	return []string{program}
}

// ibmDaemon chooses the library if this host has it and the helper, because only the library can move messages.
func (h *Host) ibmDaemon(qmgr, library, program string) Daemon {
	d := h.newDaemon(qmgr, "mqi")
	helper := filepath.Join(h.Root, mqi.PackagedHelper)
	if h.Root != "" && exists(helper) {
		d.Helper = h.reference(helper)
	}
	if library != mqi.DefaultLibrary {
		d.Library = h.reference(library)
	}
	if !exists(library) || d.Helper == "" && !mqi.HasHelper() {
		d = h.newDaemon(qmgr, "runmqsc")
		d.RunMQSC = program
	}
	return d
}

func (h *Host) newDaemon(qmgr, connect string) Daemon {
	d := Daemon{QMgr: qmgr, Connect: connect}
	if !h.IsSystem() {
		d.Data = h.reference(h.Data)
	}
	return d
}

// findEmbedded adds the queue managers in the data folder.
func (h *Host) findEmbedded(ctx context.Context) error {
	list, err := mqengine.List(h.Data)
	if err != nil {
		return fmt.Errorf("list the embedded queue managers: %w", err)
	}
	h.Searched += ", and " + h.Data + " has no embedded one"
	for _, info := range list {
		if h.qmgr(info.Name) != nil {
			continue
		}
		q := QMgr{Name: info.Name, Daemon: h.newDaemon(info.Name, "local"), Silent: "does not run"}
		if info.Status == mqengine.StatusRunning {
			member := connect.EmbeddedMembers(h.Data, q.Name, connect.Appl(), askTimeout)
			q.ask(ctx, func(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
				return member(ctx, q.Name, cmds...)
			})
		}
		h.QMgrs = append(h.QMgrs, q)
	}
	return nil
}

type runner func(context.Context, []*mqsc.Command) ([]mqsc.Result, error)

// runMQSC runs commands, and returns one result for each.
func runMQSC(ctx context.Context, run runner, texts ...string) ([]mqsc.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var cmds []*mqsc.Command
	for _, text := range texts {
		cmd, err := mqsc.ParseCommand(text)
		if err != nil {
			return nil, err
		}
		cmds = append(cmds, cmd)
	}
	return run(ctx, cmds)
}

// ask reads the queue manager's clusters and queues.
func (q *QMgr) ask(ctx context.Context, run runner) {
	// The first command fails if there is no cluster. The second one shows whether this user may ask at all.
	results, err := runMQSC(ctx, run, "DISPLAY CLUSQMGR(*) CONNAME QMTYPE", "DISPLAY QLOCAL(*) CLUSTER CLUSNL")
	if err == nil && results[1].Failed && !slices.ContainsFunc(results[1].Responses, func(r mqsc.Response) bool { return len(r.Fields) > 0 }) {
		err = results[1].Err()
	}
	if err != nil {
		q.Silent = "does not answer (" + err.Error() + ")"
		return
	}
	q.Silent, q.Known = "", map[string][]string{}
	for _, r := range results[0].Responses {
		value := func(keyword string) string { return strings.TrimSpace(r.Value(keyword)) }
		name := value("CLUSQMGR")
		if name == "" || strings.HasPrefix(name, "SYSTEM.TEMP") { // a full repository that has not answered yet
			continue
		}
		if len(q.Known[name]) == 0 {
			q.Known[name] = slices.Compact(clusterlint.Hosts(value("CONNAME")))
		}
		if cluster := value("CLUSTER"); name == q.Name && !slices.Contains(q.Clusters, cluster) {
			if q.Clusters = append(q.Clusters, cluster); value("QMTYPE") != "REPOS" {
				q.Partial = append(q.Partial, cluster)
			}
		}
	}
	for _, r := range results[1].Responses {
		if strings.TrimSpace(r.Value("CLUSTER")+r.Value("CLUSNL")) != "" {
			q.Queues++
		}
		q.HasLock = q.HasLock || r.Value("QUEUE") == lockQueue
	}
}

// readSystem reads the service's user and the state of its units.
func (h *Host) readSystem(ctx context.Context) error {
	u, err := user.Lookup(serviceUser)
	if err != nil {
		return fmt.Errorf("%w; install the deb or rpm package, which adds that user, or write the files elsewhere with --root DIR", err)
	}
	uid, uidErr := strconv.Atoi(u.Uid)
	gid, gidErr := strconv.Atoi(u.Gid)
	if err := errors.Join(uidErr, gidErr); err != nil {
		return fmt.Errorf("read the user %s: %w", serviceUser, err)
	}
	h.UID, h.GID = uid, gid
	groups, _ := command(ctx, "id", "-nG", serviceUser) // unlike os/user, id also knows the groups of a directory server
	h.InMQM = slices.Contains(strings.Fields(groups), "mqm")
	if h.Systemd, h.Running = exists("/run/systemd/system"), map[string]bool{}; h.Systemd && h.State != nil {
		for _, d := range h.State.Daemons {
			_, enabled := command(ctx, "systemctl", "is-enabled", d.Unit())
			_, active := command(ctx, "systemctl", "is-active", d.Unit())
			h.Running[d.Unit()] = enabled == nil && active == nil
		}
	}
	return nil
}
