package backend

import (
	"context"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// defaultMessageRetry is MQ's default MRTMR.
const defaultMessageRetry = time.Second

// PausedChannels returns the receiving channels that retry the put of a message. After a refusal, it returns those that
// the daemon may display, and the error.
func PausedChannels(ctx context.Context, link *Link) ([]decide.Pause, error) {
	conn, _, err := link.Conn()
	if err != nil {
		return nil, err
	}
	isPaused := &mqsc.Where{Keyword: "STATUS", Op: "EQ", Value: "PAUSED"}
	rows, err := QueryFiltered(ctx, conn, InquiryOf("CHSTATUS", "*", isPaused, "RQMNAME", "MSGS", "CURSEQNO"))
	var pauses []decide.Pause
	retries := map[string]time.Duration{}
	for _, row := range rows {
		name := row["CHANNEL"]
		if row["STATUS"] != isPaused.Value {
			continue
		}
		if retries[name] == 0 {
			retries[name] = messageRetry(ctx, conn, name)
		}
		pauses = append(pauses, decide.Pause{
			Channel: name, Partner: row["RQMNAME"] + " " + row["CONNAME"], Position: row["MSGS"] + " " + row["CURSEQNO"], Retry: retries[name],
		})
	}
	return pauses, err
}

// messageRetry returns the MRTMR of a channel, but at least the default, which also stands in for an unreadable value.
func messageRetry(ctx context.Context, conn Conn, channel string) time.Duration {
	definition, _ := QueryOne(ctx, conn, "CHANNEL", channel, "MRTMR")
	return max(time.Duration(NumberOrZero(definition["MRTMR"]))*time.Millisecond, defaultMessageRetry)
}
