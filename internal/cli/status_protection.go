package cli

import (
	"bytes"
	"context"
	"net/url"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

// records asks the daemon for the records of the site's queues, or for that of one queue.
func (c *daemonClient) records(ctx context.Context, queue string) ([]*apitype.QueueRecord, error) {
	var answer struct {
		Queues []*apitype.QueueRecord `json:"queues"`
	}
	err := c.get(ctx, apitype.QueuesPath+"?queue="+url.QueryEscape(queue), &answer)
	return answer.Queues, err
}

// writeRecords prints a row for each queue, and the reasons for their protection. Of the healthy queues it prints only
// the guarded ones. findings are those of one daemon, and may be nil.
func writeRecords(b *bytes.Buffer, records []*apitype.QueueRecord, findings []apitype.Protection, width int) {
	t := cmdutil.NewTable(cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "STATUS"}, cmdutil.Column{Head: "PROTECTION"},
		cmdutil.Column{Head: "MAX_WAIT"}, cmdutil.Column{Head: "WAIT"}, cmdutil.Column{Head: "INSTANCES (DEPTH)", Wrap: true})
	rows := 0
	for _, q := range records {
		if !q.Guarded && (q.Status == apitype.QueueOK || q.Status == "") {
			continue
		}
		var instances []string
		for _, in := range q.Shown() {
			instances = append(instances, in.QMgr+" "+in.State+" ("+count(in.Depth)+")")
		}
		list := strings.TrimSpace(strings.Join(instances, "; ") + " " + q.Rest())
		t.Add(q.Queue, string(q.Status), orDash(string(q.Protection)), orDash(q.MaxWait()), orDash(q.LongestWait()), orDash(list))
		rows++
	}
	if rows > 0 {
		b.WriteByte('\n')
		_ = t.Write(b, width) // writing to a buffer cannot fail
	}
	writeReasons(b, records, findings, width)
}

// reasonRow is one reason, with all queues that share it and their protection.
type reasonRow struct {
	protection apitype.QueueProtection
	text, fix  string
	queues     []string
	varies     bool // the fix differs between the queues, because it contains the queue's name
}

// writeReasons prints why queues are not fully protected. A daemon's further findings follow the reason of the record.
func writeReasons(b *bytes.Buffer, records []*apitype.QueueRecord, findings []apitype.Protection, width int) {
	gapsOf := map[string][]apitype.Gap{}
	for _, p := range findings {
		gapsOf[p.Queue] = p.Gaps
	}
	var rows []*reasonRow
	index := map[[2]string]*reasonRow{}
	add := func(q *apitype.QueueRecord, text, fix string) {
		key := [2]string{string(q.Protection), text}
		if index[key] == nil {
			index[key] = &reasonRow{protection: q.Protection, text: text, fix: fix}
			rows = append(rows, index[key])
		}
		row := index[key]
		row.queues, row.varies = append(row.queues, q.Queue), row.varies || row.fix != fix
	}
	for _, q := range records {
		text := q.Detail
		if !strings.HasPrefix(text, string(q.Reason)) { // the text of a hold begins with its reason
			text = joinReason(string(q.Reason), text)
		}
		if text != "" {
			add(q, text, newestFix(q, gapsOf[q.Queue]))
		}
		if q.Hours != "" && q.Reason != apitype.ReasonOutsideHours {
			add(q, "only within these hours: "+q.Hours, "")
		}
		for _, gap := range gapsOf[q.Queue] {
			if gap.IsHold() { // the daemon's command would release only its own copy
				gap.Fix = ""
			}
			isRepeat := (q.Gap != nil && gap.Text == q.Gap.Text) || (gap.IsHold() && strings.Contains(q.Detail, gap.Text))
			followsSilence := q.Reason == apitype.ReasonNoAnswer && gap.MayFollowSilence() // its advice would mislead
			if !isRepeat && !followsSilence {
				add(q, gap.Text, gap.Fix)
			}
		}
	}
	if len(rows) == 0 {
		return
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "PROTECTION"}, cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "WHY, AND WHAT HELPS", Wrap: true})
	for _, row := range rows {
		text := joinReason(row.text, row.fix)
		if row.varies {
			text += " (status --queue shows the command for each queue)"
		}
		t.Add(string(row.protection), wording.List(row.queues, 2), text)
	}
	b.WriteByte('\n')
	_ = t.Write(b, width) // writing to a buffer cannot fail
}

// newestFix prefers the daemon's own fix for the finding of a record, because a peer's answer may be some seconds old.
func newestFix(q *apitype.QueueRecord, own []apitype.Gap) string {
	for _, gap := range own {
		if q.Fix != "" && q.Gap != nil && gap.Text == q.Gap.Text && !gap.IsHold() {
			return gap.Fix
		}
	}
	return q.Fix
}

// joinReason joins two texts with a colon. Either may be empty.
func joinReason(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}
	return first + ": " + second
}
