package protect

import (
	"context"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxUntestedNotes limits the lines about untested channels, whose number grows with the square of the members.
const maxUntestedNotes = 6

// Verdicts returns the daemons' verdicts on the queues of some plans, after a test of the channels for their moves.
func (s *Site) Verdicts(ctx context.Context, plans []*setup.Plan) map[string]Verdict {
	verdicts := s.settledVerdicts(ctx, plans)
	moving := slices.DeleteFunc(slices.Clone(plans), func(p *setup.Plan) bool { return !p.Moves() })
	if s.cmd.ReadOnly || !s.testWays(ctx, moving) {
		return verdicts
	}
	found := s.askVerdicts(ctx, moving, false) // a new sample could wait behind a ping
	for _, p := range moving {
		verdicts[p.Rule.Queue] = found.verdict(p.Rule.Queue)
	}
	return verdicts
}

// testWays has the members with an instance ping their channels, and reports whether any has a result.
func (s *Site) testWays(ctx context.Context, plans []*setup.Plan) (hasResult bool) {
	hosts, _ := s.hostsOf(plans)
	daemons := daemonsOf(hosts)
	answers := make([]apitype.WayTests, len(daemons))
	errs := estate.Again(ctx, daemons, estate.Options{Timeout: s.cmd.Timeout + apitype.WayTestTimeout}, func(ctx context.Context, d *estate.Daemon) error {
		return d.Post(ctx, apitype.WaysPath, apitype.WayTestRequest{Down: s.silent}, &answers[slices.Index(daemons, d)])
	})
	var notes []string
	for i, d := range daemons {
		hasResult = hasResult || len(answers[i].Channels) > 0
		notes = append(notes, untested(d.Status.QMgr, answers[i].Channels, errs[i])...)
	}
	if more := len(notes) - maxUntestedNotes; more > 0 {
		notes = append(notes[:maxUntestedNotes], "also not tested: "+wording.Count(more, "more channel")+"; to list a host's channels, run situationd doctor there")
	}
	for _, note := range notes {
		s.cmd.Reporter.Note(note)
	}
	return hasResult
}

// untested describes the channels that one member has not tested.
func untested(qmgr string, results []apitype.WayTest, err error) (notes []string) {
	all := "the channels from " + qmgr + " are not tested: "
	if err != nil {
		return []string{all + err.Error()}
	}
	for _, w := range results {
		if w.Result == apitype.WayNotTested {
			notes = append(notes, w.DescribeUntested(qmgr))
		}
	}
	return notes
}
