package largeqm

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// keyFields is the number of leading fields of clientStatus that every reply has.
const keyFields = 5

// withClients adds the clients' channel instances to a result of DISPLAY CHSTATUS. The engine never runs a SVRCONN.
func (q *QMgr) withClients(cmd *mqsc.Command, res mqsc.Result) mqsc.Result {
	const statusNotFound = "AMQ8420I"
	foundNone := len(res.Responses) > 0 && res.Responses[0].ID == statusNotFound
	hasFailed := res.Failed && !foundNone
	if cmd.Noun != "CHSTATUS" || !mqsc.Generic(cmd.Name, clientChannel) || hasFailed {
		return res
	}
	var rows []mqsc.Response
	status := q.clientStatus()
	address, job := &status[2], &status[keyFields]
	for i := range q.shape.Clients {
		address.Values, job.Values = []string{clientAddress(i)}, []string{fmt.Sprintf("%016X", i+1)}
		if selects(cmd, status) {
			rows = append(rows, mqsc.Response{ID: "AMQ8417I", Fields: shown(cmd, status)})
		}
	}
	if foundNone && len(rows) > 0 {
		res = mqsc.Result{}
	}
	res.Responses = append(rows, res.Responses...)
	return res
}

// clientStatus returns the status of an instance that has made one call each second.
func (q *QMgr) clientStatus() []mqsc.Field {
	const date, clock = "2006-01-02", "15.04.05"
	now := time.Now()
	calls := strconv.Itoa(int(now.Sub(q.started).Seconds()))
	field := func(key, value string) mqsc.Field { return mqsc.Field{Key: key, Values: []string{value}} }
	return []mqsc.Field{
		field("CHANNEL", clientChannel), field("CHLTYPE", "SVRCONN"), field("CONNAME", ""), field("STATUS", "RUNNING"),
		{Key: "CURRENT", Bare: true},
		field("JOBNAME", ""), field("MSGS", calls),
		field("BYTSSENT", calls), field("BYTSRCVD", calls), field("BUFSSENT", calls), field("BUFSRCVD", calls),
		field("CHSTADA", q.started.Format(date)), field("CHSTATI", q.started.Format(clock)),
		field("LSTMSGDA", now.Format(date)), field("LSTMSGTI", now.Format(clock)),
	}
}

// selects reports whether a status meets the filter and the parameters, such as XMITQ or SAVED, of an inquiry.
func selects(cmd *mqsc.Command, status []mqsc.Field) bool {
	for _, p := range cmd.Params {
		if !slices.ContainsFunc(status, func(f mqsc.Field) bool { return f.Key == p.Keyword && slices.Equal(f.Values, p.Values) }) {
			return false
		}
	}
	return cmd.Where == nil || slices.ContainsFunc(status, func(f mqsc.Field) bool { return f.Key == cmd.Where.Keyword && cmd.Where.Match(f) })
}

// shown returns a copy of the fields that an inquiry requests.
func shown(cmd *mqsc.Command, status []mqsc.Field) []mqsc.Field {
	fields := make([]mqsc.Field, 0, len(status))
	for i, f := range status {
		if i < keyFields || cmd.All || slices.Contains(cmd.Show, f.Key) {
			fields = append(fields, f)
		}
	}
	return fields
}
