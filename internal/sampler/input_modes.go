package sampler

import (
	"cmp"
	"context"
	"slices"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

// ReadExclusive reports for each queue with a reader whether that reader has it open for exclusive input. Queues
// without a reader, and those whose handles cannot be displayed, are left out.
func ReadExclusive(ctx context.Context, link *backend.Link, queues []*sample.Row) (map[string]bool, error) {
	handles, err := inputHandles(ctx, link, queues)
	if err != nil {
		return nil, err
	}
	exclusive := map[string]bool{}
	for queue, list := range handles {
		exclusive[queue] = list[0].exclusive
	}
	return exclusive, nil
}

// ReadAsking reports for each queue whether it has readers that are all waiting in an MQGET.
func ReadAsking(ctx context.Context, link *backend.Link, queues []*sample.Row) (map[string]bool, error) {
	handles, err := inputHandles(ctx, link, queues)
	asking := map[string]bool{}
	for queue, list := range handles {
		asking[queue] = !slices.ContainsFunc(list, func(h inputHandle) bool { return !h.inCall })
	}
	return asking, err
}

// inputHandles returns the handles that are open for input, by queue. An alias has those of its base queue.
func inputHandles(ctx context.Context, link *backend.Link, queues []*sample.Row) (map[string][]inputHandle, error) {
	if len(queues) == 0 {
		return nil, nil
	}
	var bases []string
	for _, row := range queues {
		bases = append(bases, cmp.Or(row.Base, row.Queue))
	}
	conn, _, err := link.Conn()
	if err != nil {
		return nil, err
	}
	byBase, err := readInputHandles(ctx, conn, backend.NamesFor(ctx, conn, bases, ibmmq.MaxNames))
	if err != nil && !backend.IsRefusal(err) {
		return nil, backend.WrapUnavailable(link, conn, err)
	}
	byQueue := map[string][]inputHandle{}
	for i, row := range queues {
		if list := byBase[bases[i]]; list != nil {
			byQueue[row.Queue] = list
		}
	}
	return byQueue, nil
}

// inputHandle is a handle that is open for input.
type inputHandle struct {
	exclusive   bool
	inCall      bool // HSTATE(ACTIVE)
	lacksState  bool // HSTATE has no value
	hasCallback bool // ASTATE(ACTIVE): an asynchronous consumer is started
	browses     bool
	isDaemon    bool
}

// readInputHandles returns the input handles of the local queues under some exact and generic names. After a refusal
// it returns the handles that it could read.
func readInputHandles(ctx context.Context, conn backend.Conn, names []string) (_ map[string][]inputHandle, refused error) {
	qmgr, _ := conn.QMgr()
	ibmConn, isIBM := conn.(*ibmmq.Conn) // the engine moves messages without a handle
	byQueue := map[string][]inputHandle{}
	for _, name := range names {
		cmd := &mqsc.Command{
			Verb: "DISPLAY", Noun: "QSTATUS", Name: name, Show: []string{"INPUT", "BROWSE", "HSTATE", "ASTATE", "APPLTAG"},
			Params: []mqsc.Param{{Keyword: "TYPE", Values: []string{"HANDLE"}}},
		}
		if isIBM {
			cmd.Where = ibmConn.ReaderFilter(name)
		}
		result, err := backend.CommandOrPlain(ctx, conn, cmd)
		if err != nil {
			return nil, err
		}
		rows, err := ibmmq.Read(qmgr, cmd, result)
		refused = cmp.Or(refused, err)
		for _, h := range rows {
			if h["INPUT"] == "SHARED" || h["INPUT"] == "EXCL" {
				byQueue[h["QUEUE"]] = append(byQueue[h["QUEUE"]], inputHandle{
					exclusive: h["INPUT"] == "EXCL", inCall: h["HSTATE"] == "ACTIVE", hasCallback: h["ASTATE"] == "ACTIVE",
					lacksState: h["HSTATE"] != "ACTIVE" && h["HSTATE"] != "INACTIVE",
					browses:    h["BROWSE"] == "YES",
					isDaemon:   isIBM && ibmConn.IsDaemon(h["APPLTAG"]),
				})
			}
		}
	}
	return byQueue, refused
}
