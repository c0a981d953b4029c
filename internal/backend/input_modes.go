package backend

import (
	"cmp"
	"context"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations"
)

// ReadExclusive reports for each queue with a reader whether that reader has it open for exclusive input. Queues
// without a reader, and those whose handles cannot be displayed, are left out.
func ReadExclusive(ctx context.Context, link *Link, queues []*situations.Row) (map[string]bool, error) {
	var bases []string
	for _, row := range queues {
		bases = append(bases, cmp.Or(row.Base, row.Queue))
	}
	byBase := map[string]bool{}
	for _, name := range ibmmq.Generic(bases, ibmmq.MaxNames) {
		handles, err := Display(ctx, link, "QSTATUS", name, mqsc.Param{Keyword: "TYPE", Values: []string{"HANDLE"}})
		if err != nil && !isRefusal(err) {
			return nil, err
		}
		for _, h := range handles {
			if h["INPUT"] == "SHARED" || h["INPUT"] == "EXCL" {
				byBase[h["QUEUE"]] = h["INPUT"] == "EXCL"
			}
		}
	}
	exclusive := map[string]bool{}
	for i, row := range queues {
		if is, known := byBase[bases[i]]; known {
			exclusive[row.Queue] = is
		}
	}
	return exclusive, nil
}
