package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// leftOnOthers returns a line for each other daemon of this host on which the same revert has work to do, or may have.
func leftOnOthers(ctx context.Context, env *cmdutil.Env, which *daemonFlags, done daemonFolder, ask apitype.RevertRequest) []string {
	quiet := *env
	quiet.Stderr = io.Discard
	folders, _ := which.allFolders(env) // the revert itself reports a data folder that it cannot read
	usual, _ := env.DaemonData("")
	var lines []string
	for _, folder := range folders {
		if folder.data == done.data && folder.qmgr == done.qmgr {
			continue
		}
		command := cmdline.For(folder.qmgr, "revert", cmp.Or(ask.Queue, "--all"))
		if folder.data != usual {
			command += " " + cmdline.Shell("--data", folder.data)
		}
		list, err := folder.lowered(ctx, &quiet)
		if err != nil {
			lines = append(lines, fmt.Sprintf("%s may have lowered values (%v); run: %s", folder.qmgr, err, command))
		} else if n := countRestorable(list, ask); n > 0 {
			lines = append(lines, fmt.Sprintf("%s still has %s; run: %s", folder.qmgr, wording.Count(n, "lowered value"), command))
		}
	}
	return lines
}

// countRestorable returns the number of values that the request would restore.
func countRestorable(list []apitype.LoweredItem, ask apitype.RevertRequest) int {
	names, n := rule.NewNames(ask.Queue), 0
	for i := range list {
		l := &list[i]
		changedByDaemon := l.Before != nil && l.Back != apitype.BackWould
		requested := ask.All || names.Match(l.Name())
		if changedByDaemon && requested {
			n++
		}
	}
	return n
}
