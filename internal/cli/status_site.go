package cli

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// writeSite prints the headline and the tables of the site, and then its incidents.
// Silent and drained members stand in the table of members, which follows.
func writeSite(b *bytes.Buffer, site *triage.Site, width int) {
	line := func(text string) { b.WriteString(cmdutil.Folded(cmdutil.OneLine(strings.TrimSpace(text))+"\n", width)) }
	line(site.Headline.Text + ". " + site.Headline.More)
	writeRecords(b, site.Records, nil, width)
	writeStalledChannels(b, site.Stalled, width)
	if len(site.Incidents)+len(site.Standing) > 0 {
		b.WriteByte('\n')
	}
	writeIncidents(b, site.Incidents, site.Standing, width)
	b.WriteByte('\n')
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
