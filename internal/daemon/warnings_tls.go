package daemon

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/backend"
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

func unencryptedWarning(channel string) string {
	return fmt.Sprintf("the channel %s runs without TLS, because its definition required TLS only after the start; run STOP CHANNEL(%s) and START CHANNEL(%[2]s) at the sending end",
		channel, mqsc.Quote(channel))
}
