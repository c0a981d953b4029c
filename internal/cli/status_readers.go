package cli

import (
	"bytes"
	"cmp"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/httpapi"
)

// writeLastReaders prints the last known reader of each queue that has an active item and no reader now.
func writeLastReaders(b *bytes.Buffer, items []httpapi.Item, width int) {
	table := cmdutil.NewTable(cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "LAST READER", Least: 12}, cmdutil.Column{Head: "USER"},
		cmdutil.Column{Head: "HOST"}, cmdutil.Column{Head: "LAST SEEN", Times: true})
	previous := "" // the items of a queue are adjacent
	for i := range items {
		if r := items[i].LastReader; r != nil && !r.Open && items[i].Queue != previous {
			previous = items[i].Queue
			host := r.Host
			if r.Application != "" {
				host = cmp.Or(host, "local")
			}
			table.Add(previous, orDash(r.Application), orDash(r.User), orDash(host), moment(&r.Seen))
		}
	}
	if previous != "" {
		b.WriteByte('\n')
		_ = table.Write(b, width) // writing to a buffer cannot fail
	}
}
