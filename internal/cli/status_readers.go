package cli

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// writeLastReaders prints the last known reader of each queue that has an active item.
func writeLastReaders(b *bytes.Buffer, items []apitype.Item, width int) {
	table := cmdutil.NewTable(cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "LAST READER", Least: 12}, cmdutil.Column{Head: "USER"},
		cmdutil.Column{Head: "HOST"}, cmdutil.Column{Head: "LAST SEEN", Times: true})
	previous := "" // the items of a queue are adjacent
	for i := range items {
		if r := items[i].LastReader; isWorthListing(r) && items[i].Queue != previous {
			previous = items[i].Queue
			host := r.Host
			if r.Application != "" {
				host = cmp.Or(host, "local")
			}
			table.Add(previous, readerName(r), orDash(r.User), orDash(host), moment(&r.Seen))
		}
	}
	if previous != "" {
		b.WriteByte('\n')
		_ = table.Write(b, width) // writing to a buffer cannot fail
	}
}

// isWorthListing selects a reader that has gone, and a client. The sentences about a custom rule may not name it.
func isWorthListing(r *apitype.LastReader) bool {
	if r == nil {
		return false
	}
	return !r.Open || r.Host != ""
}

func readerName(r *apitype.LastReader) string {
	name := orDash(r.Application)
	switch {
	case !r.Open:
		return name
	case r.Handles > 1:
		return fmt.Sprintf("%s (1 of %d connected)", name, r.Handles)
	}
	return name + " (connected)"
}
