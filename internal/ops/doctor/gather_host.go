package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/ops/rulecheck"
	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/internal/util/platform"
	"github.com/situationd/situationd/internal/util/redact"
)

// minFree is the free space below which the data folder counts as full.
const minFree = 100 << 20

// DiskTimeout is the time after which doctor calls a read or a write hung.
const DiskTimeout = 10 * time.Second

// FindHungFolder returns a report if reads in the daemon's folder hang, or else nil.
func FindHungFolder(cfg *config.Config, data string) *Report {
	dir, _ := datadir.DaemonDir(data, cfg.QueueManager.Name) // package config has checked the name
	read := func() {                                         // the other checks report errors
		_, _ = os.ReadDir(dir)
		if f, err := os.Open(datadir.StatePath(dir)); err == nil {
			_ = f.Close()
		}
	}
	if new(filework.Task).RunWithin(DiskTimeout, read) {
		return nil
	}
	r := newReport(cfg)
	r.Add(apitype.CheckMissing, "data folder", catalog.HungDiskFix, "its disk hangs: a read in %s has not ended after %s", dir, DiskTimeout)
	return r
}

// host checks the data folder and the clock.
func (x *examination) host() {
	dir := datadir.NearestExisting(x.data) // the daemon creates missing folders
	var disk unix.Statfs_t
	err := unix.Access(dir, unix.W_OK|unix.X_OK)
	if err == nil {
		err = unix.Statfs(dir, &disk)
	}
	room := int64(disk.Bavail) * int64(disk.Bsize) //nolint:unconvert // the types differ by platform
	rootFile, chown := PlacesOf(x.cfg, x.data).RootFile()
	isRunning := x.running.QMgr != ""
	switch {
	case rootFile != "" && !isRunning:
		x.report.Add(apitype.CheckMissing, "data folder", chown, "%s belongs to root, so the daemon might fail to start as the folder's owner", rootFile)
	case rootFile != "" && os.Geteuid() != 0: // a daemon that runs as root is about to hand the file over
		x.report.Add(apitype.CheckWarning, "data folder", chown, "%s belongs to root, so the daemon may be unable to use it", rootFile)
	case err != nil && isServiceFolder(x.data):
		x.report.Add(apitype.CheckNote, "data folder", "", "%s belongs to the service's user; run doctor as that user to check it", dir)
	case err != nil:
		x.report.Add(apitype.CheckMissing, "data folder", "", "%s can't be written: %v", dir, err)
	case room < minFree:
		x.report.Add(apitype.CheckMissing, "data folder", "", "%s has %d MB left; the journal needs up to 600 MB", dir, room>>20)
	default:
		x.report.Add(apitype.CheckOK, "data folder", "", "%s, %d MB free", x.data, room>>20)
	}
	if !platform.ClockIsSynchronized() {
		x.report.Add(apitype.CheckUnknown, "clock", "", "the kernel doesn't know whether the clock is synchronized; logs of several hosts can only be compared if it is")
	} else {
		x.report.Add(apitype.CheckOK, "clock", "", "synchronized")
	}
}

// isServiceFolder reports whether data is the system's folder, and belongs to neither root nor the caller.
func isServiceFolder(data string) bool {
	const system = "/var/lib/situationd"
	var info unix.Stat_t
	if data != system || unix.Stat(data, &info) != nil {
		return false
	}
	return info.Uid != 0 && int(info.Uid) != os.Geteuid()
}

// others queries the Alertmanagers and the peers concurrently.
func (x *examination) others(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	errs := make([]error, len(x.cfg.Alertmanagers))
	offsets := make([]notify.ClockOffset, len(errs))
	var wait sync.WaitGroup
	for i := range x.cfg.Alertmanagers {
		wait.Go(func() { offsets[i], errs[i] = askReady(ctx, &x.cfg.Alertmanagers[i]) })
	}
	x.askPeers(ctx)
	wait.Wait()
	down := apitype.CheckWarning
	if len(rulecheck.Alerting(x.rules, x.report.QMgr)) > 0 {
		down = apitype.CheckMissing
	}
	for i := range x.cfg.Alertmanagers {
		address := redact.Address(x.cfg.Alertmanagers[i].URL)
		if errs[i] != nil {
			x.report.Add(down, "Alertmanager", "", "%s: %v", address, redact.Error(errs[i], x.cfg.Alertmanagers[i].URL))
		} else {
			x.report.Add(apitype.CheckOK, "Alertmanager", "", "%s is ready", address)
		}
		if offsets[i] != 0 {
			x.report.Add(apitype.CheckWarning, "clock", notify.ClockFix, "%s", offsets[i].Finding(address))
		}
	}
}

// askReady returns the offset of an Alertmanager's clock, or an error if it is not ready.
func askReady(ctx context.Context, e *config.Endpoint) (notify.ClockOffset, error) {
	client, err := notify.NewClient(&e.HTTP, "alertmanager")
	if err != nil {
		return 0, err
	}
	defer client.CloseIdleConnections()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, e.URL+"/-/ready", http.NoBody)
	if err != nil {
		return 0, err
	}
	answer, err := client.Do(req)
	if err != nil {
		if op, ok := errors.AsType[*net.OpError](err); ok {
			err = op
		}
		return 0, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("it answers %s", answer.Status)
	}
	if httpconfig.IsPage(answer) {
		return 0, errors.New("it answers with an HTML page, such as a login form; check the address and its credentials under alertmanagers")
	}
	return notify.ClockOffset(0).After(answer.Header, time.Now()), nil
}
