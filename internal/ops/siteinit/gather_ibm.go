package siteinit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/ibmmq/runmqsc"
	"github.com/situationd/situationd/internal/util/account"
)

// installationList is the file in which IBM MQ lists the host's installations.
const installationList = "/etc/opt/mqm/mqinst.ini"

func libraryOf(installation string) string {
	return filepath.Join(installation, "lib64", filepath.Base(mqi.DefaultLibrary))
}

func programOf(installation, name string) string { return filepath.Join(installation, "bin", name) }

// installationOf returns the folder that has a library or program.
func installationOf(path string) string { return filepath.Dir(filepath.Dir(path)) }

// installations returns the folders that may have IBM MQ. Any of them lists all queue managers.
func (h *Host) installations() []string {
	usual := installationOf(mqi.DefaultLibrary)
	folders := []string{filepath.Join(h.Root, usual)}
	for _, s := range stanzas(h.readOptional(filepath.Join(h.Root, installationList)), "Installation") {
		folders = append(folders, filepath.Join(h.Root, s["FilePath"]), s["FilePath"])
	}
	if h.History != nil {
		for _, d := range h.History.Daemons {
			if path := cmp.Or(d.Library, d.RunMQSC); path != "" {
				folders = append(folders, installationOf(h.resolve(path)))
			}
		}
	}
	folders = append(folders, usual)
	// The primary installation has links in /usr/bin. A dspmq without the library is a link to this program.
	if link, err := exec.LookPath("dspmq"); err == nil {
		if path, err := filepath.EvalSymlinks(link); err == nil && exists(libraryOf(installationOf(path))) {
			folders = append(folders, installationOf(path))
		}
	}
	return folders
}

// findIBM adds the queue managers that IBM's dspmq lists.
func (h *Host) findIBM(ctx context.Context, installation string) error {
	candidates := []string{installation}
	if installation == "" {
		candidates = h.installations()
	}
	i := slices.IndexFunc(candidates, func(dir string) bool { return dir != "" && exists(programOf(dir, "dspmq")) })
	if i < 0 {
		h.Searched.Installation = cmp.Or(installation, installationOf(mqi.DefaultLibrary))
		return nil
	}
	dspmq := programOf(candidates[i], "dspmq")
	h.Searched.Dspmq = dspmq
	list, err := runmqsc.List(ctx, administer(dspmq))
	if err != nil {
		return fmt.Errorf("list the queue managers with %s: %w", dspmq, err)
	}
	instances, err := askIBM(ctx, dspmq, "-n", "-o", "all", "-x")
	if err != nil {
		h.Warnings = append(h.Warnings, fmt.Sprintf("init cannot list the hosts of standby instances, because dspmq -x failed: %v.", err))
	}
	for _, l := range list {
		q := h.readIBM(ctx, l, cmp.Or(l.Installation, candidates[i]))
		q.readInstances(instances)
		h.QMgrs = append(h.QMgrs, q)
	}
	return nil
}

// readIBM reads one queue manager with the programs of its installation.
func (h *Host) readIBM(ctx context.Context, l runmqsc.Listed, installation string) QMgr {
	program := programOf(installation, "runmqsc")
	q := QMgr{Name: l.QMgr, Daemon: h.ibmDaemon(l.QMgr, installation), RunMQSC: asMQM(program), Standby: l.State.Standby()}
	q.MayFailOver = q.Standby
	q.Daemon.Folders = h.foldersOf(ctx, l.QMgr, installation)
	if !l.State.Running() {
		q.Silent = "does not run here (" + strings.ToLower(string(l.State)) + ")"
		return q
	}
	q.ask(ctx, runmqsc.New(runmqsc.Options{Command: append(administer(program), "-e"), QMgr: l.QMgr}).Run)
	if h.Group == NotInGroup {
		// dspmqaut fails for a user that the queue manager does not know, which means no authority too.
		output, err := askIBM(ctx, programOf(installation, "dspmqaut"), "-m", l.QMgr, "-t", "qmgr", "-p", serviceUser)
		granted := strings.Fields(output)
		q.Granted = err == nil && slices.Contains(granted, "connect") && slices.Contains(granted, "dsp")
	}
	return q
}

// foldersOf returns the folders of a queue manager that lie outside /var/mqm, also behind a link.
func (h *Host) foldersOf(ctx context.Context, qmgr, installation string) []string {
	data := filepath.Join(h.Root, mqData)
	named := dataFolders(h.readOptional(filepath.Join(data, "mqs.ini")), qmgr)
	if dspmqinf := programOf(installation, "dspmqinf"); len(named) == 0 && exists(dspmqinf) {
		stanza, err := askIBM(ctx, dspmqinf, "-o", "stanza", qmgr)
		if err != nil {
			h.Warnings = append(h.Warnings, fmt.Sprintf("init does not know the folders of %s, because dspmqinf failed: %v.", qmgr, err))
		}
		named = dataFolders(stanza, qmgr)
	}
	for _, name := range []string{"errors", "sockets", "trace"} {
		named = append(named, filepath.Join(data, name))
	}
	for i := range named {
		named[i] = target(named[i])
	}
	return outermost(named, mqData, target(mqData), data, target(data))
}

// target returns the path behind any links, or the path itself if it does not exist.
func target(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}

// askIBM runs one of IBM's programs as its administrator.
func askIBM(ctx context.Context, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return command(ctx, append(administer(program), args...)...)
}

// administer returns the command line with which this process runs one of IBM's programs.
func administer(program string) []string {
	if _, err := account.Lookup("mqm"); !errors.Is(err, account.ErrUnknown) && os.Getuid() == 0 { // a silent directory is no reason to run as root
		return asMQM(program)
	}
	return []string{program}
}

// ibmDaemon chooses the library if this host has it and the helper, because only the library can move messages.
func (h *Host) ibmDaemon(qmgr, installation string) Daemon {
	library := libraryOf(installation)
	d := h.newDaemon(qmgr, "mqi")
	helper := filepath.Join(h.Root, mqi.PackagedHelper)
	if h.Root != "" && exists(helper) {
		d.Helper = h.reference(helper)
	}
	if library != mqi.DefaultLibrary {
		d.Library = h.reference(library)
	}
	if !exists(library) || (d.Helper == "" && !mqi.HasHelper()) {
		d = h.newDaemon(qmgr, "runmqsc")
		d.RunMQSC = programOf(installation, "runmqsc")
	}
	return d
}
