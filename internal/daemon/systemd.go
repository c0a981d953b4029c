package daemon

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	systemd "github.com/coreos/go-systemd/v22/daemon"
	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/platform"
)

// Systemd is the service manager of a daemon that runs in a unit with Type=notify.
type Systemd struct {
	// Send sends one message of the sd_notify protocol.
	Send func(message string) error
	// Watchdog is the time without a keep-alive after which systemd restarts the daemon, or 0 for never.
	Watchdog time.Duration
	// Restricted is set if the unit has NoNewPrivileges, which the drop-in for IBM MQ turns off.
	Restricted bool
}

// FromSystemd returns the service manager from the environment, or nil.
func FromSystemd() *Systemd {
	if os.Getenv("NOTIFY_SOCKET") == "" {
		return nil
	}
	watchdog, err := systemd.SdWatchdogEnabled(false)
	if err != nil {
		watchdog = 0 // treat an invalid setting as no watchdog
	}
	return &Systemd{
		Watchdog:   watchdog,
		Restricted: platform.NoNewPrivileges(),
		Send: func(message string) error {
			_, err := systemd.SdNotify(false, message)
			return err
		},
	}
}

// dropInHint returns a hint to append to a connection error if the systemd unit may be its cause. `situationd
// doctor` cannot find this cause, because it runs outside the unit.
func (s *Systemd) dropInHint(connect config.Connect) string {
	usesInstallation := connect == config.MQI || connect == config.RunMQSC
	if s == nil || !s.Restricted || !usesInstallation {
		return ""
	}
	return "; the systemd unit lacks the drop-in for IBM MQ: see /usr/share/doc/situationd/examples/systemd/ibm-mq.conf"
}

// statusInterval is the longest interval between updates of the line in `systemctl status`.
const statusInterval = 10 * time.Second

// reportReload reports the start of a reload, and returns the function that reports its end.
func (s *Systemd) reportReload() (done func()) {
	if s == nil {
		return func() {}
	}
	_ = s.Send(systemd.SdNotifyReloading + "\n" + systemd.SdNotifyMonotonicUsec()) // run logs it if sending fails
	return func() { _ = s.Send(systemd.SdNotifyReady) }
}

// run reports the start, then the status and keep-alives, and finally the stop. waitAlive returns once the
// runner's loop has completed a round. If that loop is stuck, the keep-alives stop.
func (s *Systemd) run(ctx context.Context, waitAlive func(context.Context) error, status func() string, logger hclog.Logger) {
	interval := statusInterval
	if s.Watchdog > 0 {
		interval = min(interval, s.Watchdog/3)
	}
	// Report readiness at once. The queue manager may be down for days, and that is not a failed start.
	message := systemd.SdNotifyReady + "\nSTATUS=" + status()
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		if err := s.Send(message); err != nil {
			logger.Warn("cannot notify systemd", "error", err)
		}
		select {
		case <-ctx.Done():
		case <-ticker.C:
			if waitAlive(ctx) == nil {
				message = systemd.SdNotifyWatchdog + "\nSTATUS=" + status()
				continue
			}
		}
		_ = s.Send(systemd.SdNotifyStopping + "\nSTATUS=ending") // an error no longer matters
		return
	}
}

// statusLine summarizes the daemon's state in the words of `situationd status`.
func (d *Daemon) statusLine() string {
	var b strings.Builder
	switch err := d.Ready(); {
	case err != nil:
		fmt.Fprintf(&b, "%s: not ready: %v", d.qmgr, err)
	case d.link.Standby():
		fmt.Fprintf(&b, "%s: standby, active on another host", d.qmgr)
	default:
		fmt.Fprintf(&b, "%s: ready, situations: %d", d.qmgr, len(d.rules.Load().Situations))
	}
	if d.observe {
		b.WriteString(", OBSERVE ONLY")
	}
	if err := d.checks.disk.hang(); err != nil {
		fmt.Fprintf(&b, "; cannot act: %v", err)
	}
	if text := d.reloads.lastError(); text != "" {
		b.WriteString("; rules not loaded: " + text)
	}
	return strings.Join(strings.Fields(b.String()), " ") // sd_notify allows only one line per value
}
