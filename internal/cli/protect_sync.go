package cli

import (
	"context"
	"fmt"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/protect"
	"github.com/situationd/situationd/internal/util/wording"
)

// syncResult is the output of protect --sync -o json.
type syncResult struct {
	DryRun bool `json:"dry_run"`
	// Stored lists the daemons that got rules, or would.
	Stored []protect.Delivery `json:"stored"`
}

func (f *protectFlags) syncRules(ctx context.Context, env *cmdutil.Env, c *protect.Command) error {
	site, err := c.InspectStored(ctx)
	if err != nil {
		return err
	}
	out := &protectPrinter{env: env, json: f.format == "json", asks: !f.which.members.yes && !f.dryRun}
	deliveries, err := site.Deliveries()
	if err != nil {
		return err
	}
	for _, d := range deliveries {
		out.line(fmt.Sprintf("On %s (%s): store the %s of %s", d.QMgr, d.Address, wording.Agree(len(d.Queues), "rule", "rules"), wording.List(d.Queues, maxNamed)))
	}
	switch {
	case len(deliveries) == 0:
		out.line("All selected daemons already have the rules. Nothing was changed.")
	case f.dryRun:
		out.line("Nothing was changed.")
	default:
		if out.asks {
			if err := cmdutil.ConfirmWith(env, "protect", "Apply?"); err != nil {
				return err
			}
		}
		deliveries = site.Deliver(ctx, deliveries)
		out.line("The rules are stored on " + wording.Count(len(deliveries), "daemon") + ".")
	}
	if out.json {
		return writeJSON(env.Stdout, syncResult{DryRun: f.dryRun, Stored: deliveries})
	}
	return out.err
}
