package cli

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

// writeSite prints the headline and the tables of the site, and then its incidents.
// Silent and drained members stand in the table of members, which follows.
func writeSite(b *bytes.Buffer, site *triage.Site, width int) {
	line := func(text string) { b.WriteString(cmdutil.Folded(cmdutil.OneLine(strings.TrimSpace(text))+"\n", width)) }
	line(site.Headline.Text + ". " + site.Headline.More)
	writeSiteQueues(b, site.Queues, width)
	writeSiteGaps(b, site.Queues, width)
	writeStalledChannels(b, site.Stalled, width)
	if len(site.Incidents)+len(site.Standing) > 0 {
		b.WriteByte('\n')
	}
	writeIncidents(b, site.Incidents, site.Standing, width)
	b.WriteByte('\n')
}

func writeSiteQueues(b *bytes.Buffer, queues []triage.SiteQueue, width int) {
	if len(queues) == 0 {
		return
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "STATE"}, cmdutil.Column{Head: "PROTECTION"},
		cmdutil.Column{Head: "MAX_WAIT"}, cmdutil.Column{Head: "WAIT"}, cmdutil.Column{Head: "INSTANCES (DEPTH)", Wrap: true})
	for i := range queues {
		q := &queues[i]
		var instances []string
		for _, in := range q.Shown() {
			instances = append(instances, in.QMgr+" "+in.State+" ("+count(in.Depth)+")")
		}
		list := strings.TrimSpace(strings.Join(instances, "; ") + " " + q.Rest())
		t.Add(q.Queue, q.Condition.Word(), q.ProtectionWord(), orDash(q.MaxWait()), orDash(q.LongestWait()), orDash(list))
	}
	b.WriteByte('\n')
	_ = t.Write(b, width) // writing to a buffer cannot fail
}

// writeSiteGaps prints why queues are not fully protected. Queues with the same reason share a row.
func writeSiteGaps(b *bytes.Buffer, queues []triage.SiteQueue, width int) {
	var first []*triage.SiteQueue // of each reason
	named := map[string][]string{}
	for i := range queues {
		q := &queues[i]
		if q.Reason() == "" {
			continue
		}
		if named[q.Reason()] == nil {
			first = append(first, q)
		}
		named[q.Reason()] = append(named[q.Reason()], q.Queue)
	}
	if len(first) == 0 {
		return
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "PROTECTION"}, cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "WHY, AND WHAT HELPS", Wrap: true})
	for _, q := range first {
		t.Add(q.ProtectionWord(), wording.List(named[q.Reason()], 2), strings.TrimSuffix(q.Reason()+": "+q.Fix(), ": "))
	}
	b.WriteByte('\n')
	_ = t.Write(b, width) // writing to a buffer cannot fail
}

func writeStalledChannels(b *bytes.Buffer, channels []triage.SiteChannel, width int) {
	if len(channels) == 0 {
		return
	}
	t := cmdutil.NewTable(cmdutil.Column{Head: "STALLED CHANNEL", Least: 12}, cmdutil.Column{Head: "ON"}, cmdutil.Column{Head: "STATE"},
		cmdutil.Column{Head: "PROBLEM, AND WHAT HELPS", Wrap: true})
	for i := range channels {
		c := &channels[i]
		t.Add(c.Name(), c.QMgr, cmp.Or(c.State, "-"), strings.TrimSpace(c.Problem+" "+c.Helps))
	}
	b.WriteByte('\n')
	_ = t.Write(b, width) // writing to a buffer cannot fail
}
