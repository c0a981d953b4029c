package connect

import (
	"context"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq/runmqsc"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/mqengine/mqi"
)

// lookupTimeout limits the lookup of a host name.
const lookupTimeout = 2 * time.Second

// detectStandby changes the error of a failed connection to MQRC_STANDBY_Q_MGR if the queue manager is active on another
// host. IBM MQ gives that reason only for a local connection to a standby instance. A standby starts no listener and an
// idle RDQM node has no instance, so they answer like a queue manager that is down.
func (d *Dialer) detectStandby(ctx context.Context, err error) error {
	q := d.qmgr
	if reason := mqi.ReasonOf(err); reason != mqi.MQRC_HOST_NOT_AVAILABLE && reason != mqi.MQRC_Q_MGR_NOT_AVAILABLE {
		return err
	}
	if strings.Contains(q.MQI.Host, ",") { // the client has tried the active host too
		return err
	}
	if d.opt.OpenLibrary == nil && connectsToThisHost(ctx, q) {
		switch state := runmqsc.ReadState(ctx, []string{filepath.Join(CommandFolder(q), "dspmq")}, q.Name); {
		case state.Standby():
			return state.StandbyError(q.Name)
		case state.Running(): // its listener is down
			return err
		}
	}
	if d.opt.ActiveAt != nil {
		if address := d.opt.ActiveAt(ctx); address != "" {
			return mqi.Errorf("connect", q.Name, mqi.MQRC_STANDBY_Q_MGR, "it is active on another host; the daemon at %s reaches it", address)
		}
	}
	return err
}

// connectsToThisHost reports whether this host's dspmq describes the instance that the daemon tries to reach. It is
// false for connect: runmqsc, whose Runner asks the dspmq beside its command.
func connectsToThisHost(ctx context.Context, q *config.QueueManager) bool {
	switch q.Connect {
	case config.MQI:
		host, _, _ := strings.Cut(q.MQI.Host, "(")
		return OnThisHost(q) || isThisHost(ctx, strings.TrimSpace(host))
	case config.MQWeb:
		address, err := url.Parse(q.MQWeb.URL)
		return err == nil && q.MQWeb.Gateway == "" && isThisHost(ctx, address.Hostname())
	default:
		return false
	}
}

func isThisHost(ctx context.Context, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupIP(ctx, "ip", host) // an unknown name is not this host
	own, _ := net.InterfaceAddrs()
	return slices.ContainsFunc(ips, func(ip net.IP) bool {
		return ip.IsLoopback() || slices.ContainsFunc(own, func(a net.Addr) bool {
			network, ok := a.(*net.IPNet)
			return ok && network.IP.Equal(ip)
		})
	})
}
