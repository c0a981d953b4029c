package daemon

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const (
	channelQueryInterval = 5 * time.Second
	channelsTimeout      = 2 * time.Second
)

// unencryptedChannels finds channels that run without TLS although their definition requires it. This
// happens if a channel started before its definition changed, and nothing else reveals it.
type unencryptedChannels struct {
	queriedAt time.Time // the time of the last query
	names     []string
	// refused describes a sender whose partner needs a certificate, or is blank.
	refused string
}

// find returns the names of such channels. It queries the embedded engine at most every channelQueryInterval.
func (p *unencryptedChannels) find(ctx context.Context, link *backend.Link, now time.Time) []string {
	if link == nil || now.Sub(p.queriedAt) < channelQueryInterval {
		return p.names
	}
	p.queriedAt = now
	ctx, cancel := context.WithTimeout(ctx, channelsTimeout)
	defer cancel()
	running, err := backend.Display(ctx, link, "CHSTATUS", "*")
	if err != nil {
		return p.names
	}
	p.refused = refusedSender(running)
	unencrypted := map[string]bool{}
	for _, row := range running {
		if row["STATUS"] == "RUNNING" && row["SECPROT"] == "NONE" {
			unencrypted[row["CHANNEL"]] = true
		}
	}
	p.names = nil
	if len(unencrypted) == 0 {
		return nil
	}
	for _, noun := range []string{"CHANNEL", "CLUSQMGR"} { // CLUSQMGR has the channels that the cluster defined
		defined, err := backend.Display(ctx, link, noun, "*")
		if err != nil {
			continue
		}
		for _, row := range defined {
			if name := row["CHANNEL"]; unencrypted[name] && row["SSLCIPH"] != "" && !slices.Contains(p.names, name) {
				p.names = append(p.names, name)
			}
		}
	}
	slices.Sort(p.names)
	return p.names
}

// refusedSender describes an SDR that its partner refuses for the lack of a certificate, or returns "". The partner
// cannot tell the sender of a one-way channel from a stranger, so it raises nothing.
func refusedSender(channels []map[string]string) string {
	for _, c := range channels {
		isTrying := !slices.Contains([]string{"RUNNING", "STOPPED", "INACTIVE"}, c["STATUS"])
		if c["CHLTYPE"] == "SDR" && isTrying && strings.Contains(c["LSTERR"], api.NeedsCertificate) {
			return fmt.Sprintf("the channel %s to %s does not run, because %s", c["CHANNEL"], c["CONNAME"], c["LSTERR"])
		}
	}
	return ""
}

func unencryptedWarning(channel string) string {
	return fmt.Sprintf("the channel %s runs without TLS, because it started before its definition required TLS; run STOP CHANNEL(%s) and START CHANNEL(%[2]s) at the sending end",
		channel, mqsc.Quote(channel))
}

// channelAccess watches who may start a channel to an embedded queue manager.
type channelAccess struct {
	queriedAt time.Time
	shortfall *webconfig.Shortfall // it stays while the queue manager does not answer
}

// warnOfTLS adds the warnings about the TLS of an embedded queue manager's channels.
func (w *warnings) warnOfTLS(ctx context.Context, now time.Time, add addWarning) {
	if w.files.found.Last().member == nil { // without it, a restart of the daemon would resolve the alert for a moment
		w.files.check(now)
	}
	status, member := w.room.status, cmp.Or(w.files.found.Last().member, &clusterfile.Watched{})
	if status != nil && now.Sub(w.access.queriedAt) >= channelQueryInterval {
		w.access.queriedAt = now
		w.findShortfall(ctx, member, status)
	}
	warnOfShortfall(w.access.shortfall, catalog.ChannelsRefused, catalog.ChannelTLS, add)
	if text := w.unencrypted.refused; text != "" {
		add(catalog.ChannelsRefused, "", "%s", text)
	}
	switch text := status["TLSERR"]; {
	case strings.HasPrefix(text, w.config.QueueManager.Name+" has refused "): // a stranger can cause this at will
		add(catalog.CallerRefused, "", "%s", text)
	case text != "" && w.access.shortfall == nil:
		add(catalog.ChannelTLS, "", "%s", text)
	}
	for _, text := range []string{clusterfile.OptionalWarning(status), member.AwaitedRestart(status)} {
		if text != "" {
			add(catalog.ChannelTLS, "", "%s", text)
		}
	}
}

func (w *warnings) findShortfall(ctx context.Context, member *clusterfile.Watched, status clusterfile.Row) {
	ctx, cancel := context.WithTimeout(ctx, channelsTimeout)
	defer cancel()
	var failure error
	found := member.Shortfall(w.config, status, func(noun string) []clusterfile.Row {
		rows, err := backend.DisplayAll(ctx, w.channels, noun)
		failure = cmp.Or(failure, err)
		return rows
	})
	if failure == nil {
		w.access.shortfall = found
	}
}
