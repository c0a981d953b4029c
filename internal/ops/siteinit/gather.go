package siteinit

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/clusterlint"
	"github.com/situationd/situationd/internal/util/account"
	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/packaging"
)

const (
	// askTimeout limits the questions to one queue manager.
	askTimeout = 30 * time.Second
	// nameTimeout limits the search for this host's domain, or for the addresses of a name.
	nameTimeout = 5 * time.Second
)

// ReadBundle reads the bundle in a file.
func ReadBundle(path string) (*Site, error) {
	return readWith(path, func(data []byte) (*Site, error) {
		if _, err := parseBackup(data); err == nil {
			return nil, errors.New("it is the site's backup, not a bundle; use it with --restore")
		}
		return parseBundle(data)
	})
}

// ReadBackup reads the backup of a first host's init.json.
func ReadBackup(path string) (*State, error) { return readWith(path, parseBackup) }

// ReadCertificate reads a certificate and its key. Both may be in one file, which may be a pipe.
func ReadCertificate(certPath, keyPath string) (*Certificate, error) {
	certData, err := readFile(certPath)
	keyData := certData
	if err == nil && keyPath != certPath {
		keyData, err = readFile(keyPath)
	}
	if err != nil {
		return nil, err
	}
	return parsePair(certPath, certData, keyPath, keyData)
}

// ReadAuthorities reads the certificates of a company's CA.
func ReadAuthorities(path string) ([]*x509.Certificate, error) {
	return readWith(path, parseAuthorities)
}

func readWith[T any](path string, parse func([]byte) (T, error)) (value T, err error) {
	data, err := readFile(path)
	if err != nil {
		return value, err
	}
	if value, err = parse(data); err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return value, err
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

// ConfigFile returns the path of the situationd.yaml that init has written in dir, or "". A host with several daemons
// has none, or only that of the package.
func ConfigFile(dir string) string {
	const name = "situationd.yaml"
	path := filepath.Join(dir, name)
	text, err := readIfExists(path)                                       // the caller reports a file that it cannot read
	if !exists(filepath.Join(dir, stateFile)) && !isWrittenByInit(text) { // a member's folder of init --clients has no state
		return ""
	}
	if err == nil && (text == nil || packaging.IsDefault(name, text)) {
		return ""
	}
	return path
}

// ConfigFilesOf returns the configuration files in dir that name a queue manager. The package's unedited example is none.
func ConfigFilesOf(dir, qmgr string) []string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.yaml")) // a host need not have this folder
	return slices.DeleteFunc(files, func(file string) bool {
		if name, _, _ := config.Identify(file); name != qmgr { // most files there are no configuration files
			return true
		}
		text, _ := readIfExists(file) // Identify has just read it
		return packaging.IsDefault(filepath.Base(file), text)
	})
}

// Gather reads the host. installation is the folder of IBM MQ, or "" to look for it.
func Gather(ctx context.Context, place Place, installation string) (*Host, error) {
	h := &Host{Place: place, Read: readIfExists, UID: -1, GID: -1}
	var err error
	if h.Name, err = os.Hostname(); err != nil {
		return nil, fmt.Errorf("read the host's name: %w", err)
	}
	h.findNames(ctx)
	h.findAddresses(ctx)
	if err := h.loadState(); err != nil {
		return nil, err
	}
	if h.IsSystem() {
		if err := h.readSystem(ctx); err != nil {
			return nil, err
		}
	} else if h.Root != "" {
		h.Group = membership(h.readOptional(filepath.Join(h.Root, "etc/group")))
	}
	if err := h.findIBM(ctx, installation); err != nil {
		return nil, err
	}
	if err := h.findEmbedded(ctx); err != nil {
		return nil, err
	}
	if err := h.readClusterFile(); err != nil {
		return nil, err
	}
	if h.Systemd {
		h.readMemberUnits(os.DirFS("/"), func(unit string) bool {
			_, err := command(ctx, "systemctl", "is-active", unit)
			return err == nil
		})
	}
	return h, nil
}

// ReadClients reads a clients file, and the files that it names.
func ReadClients(path string) (*Clients, error) {
	data, err := readFile(path)
	if err != nil {
		return nil, err
	}
	return parseClients(yamlfile.File{Name: path, Data: data}, readIfExists)
}

// CheckClients returns the problems of a clients file, and of the files that it names.
func CheckClients(f yamlfile.File) []yamlfile.Problem {
	_, problems := loadClients(f, readIfExists)
	return problems
}

// GatherClients reads the folder of init --clients, and nothing else of this host.
func GatherClients(dir string, c *Clients) (*Host, error) {
	c.existing, _ = fs.Glob(os.DirFS(dir), membersFolder+"/*/[^.]*") // only an invalid pattern fails
	h := newClientsHost(dir, c, readIfExists)
	return h, h.loadState()
}

// findNames finds the names that belong in this host's certificate.
func (h *Host) findNames(ctx context.Context) {
	name := strings.ToLower(h.Name)
	h.HostsFile = h.readOptional(filepath.Join(h.Root, "/etc/hosts"))
	names := append(aliases(h.HostsFile, name), name, shortName(name))
	if h.IsSystem() {
		ctx, cancel := context.WithTimeout(ctx, nameTimeout)
		defer cancel()
		if full, err := command(ctx, "hostname", "--fqdn"); err == nil { // many hosts have no domain
			names = append(names, strings.ToLower(strings.TrimSpace(full)))
		}
	}
	h.Names = usableNames(names)
}

// findAddresses finds the means to recognize this host among the hosts of a member.
func (h *Host) findAddresses(ctx context.Context) {
	list, err := net.InterfaceAddrs()
	if err != nil {
		h.Warnings = append(h.Warnings, fmt.Sprintf("init does not know this host's addresses: %v.", err))
	}
	for _, address := range list {
		if network, ok := address.(*net.IPNet); ok {
			h.Addresses = append(h.Addresses, network.IP.String())
		}
	}
	if !h.IsSystem() {
		return
	}
	h.Lookup = func(name string) []string {
		ctx, cancel := context.WithTimeout(ctx, nameTimeout)
		defer cancel()
		addresses, _ := net.DefaultResolver.LookupHost(ctx, name) // an unknown name does not identify this host
		return addresses
	}
}

func (h *Host) loadState() (err error) {
	h.stored = map[string][]byte{}
	read := func(name, remedy string) (*State, error) {
		path := filepath.Join(h.Dir, name)
		text, err := readIfExists(path)
		if text == nil || err != nil {
			return nil, err
		}
		h.stored[name] = text
		s, err := parseState(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w; %s", path, err, remedy)
		}
		return s, nil
	}
	if h.History, err = read(historyFile, "move it away, and run init again"); err != nil {
		return err
	}
	stored, err := read(stateFile, "move it away, and run init --restore with its backup, or init --from with a bundle")
	if stored == nil {
		return err
	}
	h.State = stored.shared()
	if h.History == nil && len(stored.Daemons) > 0 { // written by release 0.4.0
		h.History = stored.history()
	}
	return nil
}

// readOptional returns the text of a file that a host need not have. An error becomes a warning.
func (h *Host) readOptional(path string) string {
	data, err := readIfExists(path)
	if err != nil {
		if warning := fmt.Sprintf("init skips a file: %v.", err); !slices.Contains(h.Warnings, warning) {
			h.Warnings = append(h.Warnings, warning)
		}
	}
	return strings.ReplaceAll(string(textfile.Unicode(data)), "\r", "\n")
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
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
	h.Searched.DataFolder = h.Data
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
	results, err := runMQSC(ctx, run, "DISPLAY CLUSQMGR(*) CONNAME QMTYPE QMID", "DISPLAY QLOCAL(*) CLUSTER CLUSNL", "DISPLAY QMGR QMID")
	if err == nil && results[1].Failed && !slices.ContainsFunc(results[1].Responses, func(r mqsc.Response) bool { return len(r.Fields) > 0 }) {
		err = results[1].Err()
	}
	if err != nil {
		q.Silent = "does not answer (" + err.Error() + ")"
		return
	}
	q.Silent = ""
	for _, r := range results[2].Responses {
		q.QMID = cmp.Or(q.QMID, strings.TrimSpace(r.Value("QMID")))
	}
	for _, r := range results[0].Responses {
		value := func(keyword string) string { return strings.TrimSpace(r.Value(keyword)) }
		name := value("CLUSQMGR")
		if name == "" || strings.HasPrefix(name, "SYSTEM.TEMP") { // a full repository that has not answered yet
			continue
		}
		cluster := value("CLUSTER")
		q.Records = append(q.Records, Record{QMgr: name, QMID: value("QMID"), Cluster: cluster, Hosts: slices.Compact(clusterlint.Hosts(value("CONNAME")))})
		if name == q.Name && !slices.Contains(q.Clusters, cluster) {
			q.Clusters = append(q.Clusters, cluster)
			if value("QMTYPE") != "REPOS" {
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
	u, err := account.Lookup(serviceUser)
	if errors.Is(err, account.ErrUnknown) {
		return fmt.Errorf("%w; install the deb or rpm package, which adds that user, or write the files elsewhere with --root DIR", err)
	}
	if u.UID == "" { // the files in /etc count while a directory is silent
		return fmt.Errorf("%w; check the directory server, and run init again", err)
	}
	uid, uidErr := strconv.Atoi(u.UID)
	gid, gidErr := strconv.Atoi(u.GID)
	if err := errors.Join(uidErr, gidErr); err != nil {
		return fmt.Errorf("read the user %s: %w", serviceUser, err)
	}
	h.UID, h.GID = uid, gid
	h.Group = NotInGroup
	if u.IsInGroup("mqm") {
		h.Group = InGroup
	}
	h.Unreadable = func(path string) bool {
		if !modeShutsOut(path, uid, gid) {
			return false
		}
		_, err := command(ctx, "runuser", "-u", serviceUser, "--", "test", "-r", path) // a further group or an ACL may allow it
		return err != nil
	}
	h.Systemd = exists("/run/systemd/system")
	h.Running = map[string]bool{}
	if h.Systemd && h.History != nil {
		for _, d := range h.History.Daemons {
			_, enabled := command(ctx, "systemctl", "is-enabled", d.Unit())
			_, active := command(ctx, "systemctl", "is-active", d.Unit())
			h.Running[d.Unit()] = enabled == nil && active == nil
		}
	}
	return nil
}

// modeShutsOut reports whether the mode of an existing file forbids a user with this group to read it.
func modeShutsOut(path string, uid, gid int) bool {
	var info unix.Stat_t
	if unix.Stat(path, &info) != nil {
		return false
	}
	asOwner := int(info.Uid) == uid && info.Mode&unix.S_IRUSR != 0
	asGroup := int(info.Gid) == gid && info.Mode&unix.S_IRGRP != 0
	return !asOwner && !asGroup && info.Mode&unix.S_IROTH == 0
}
