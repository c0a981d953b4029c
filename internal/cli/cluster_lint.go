package cli

import (
	"bytes"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/clusterlint"
	"github.com/situationd/situationd/internal/util/wording"
)

func newClusterLintCommand(env *cmdutil.Env) *cobra.Command {
	var (
		files        []string
		qmgr, format string
	)
	cmd := &cobra.Command{
		Use:   "lint [--qmgr NAME | --config FILE...] [-o text|json] [QM]...",
		Short: "Find definitions of a cluster that lose, delay or misroute messages",
		Long: "cluster lint finds definitions that lose, delay or misroute messages, and changes nothing. Each finding\n" +
			"has its cause and its consequence, and the MQSC that fixes it if that is safe to run. The exit code is 1\n" +
			"if a finding is an error.\n\n" +
			"Include a full repository, because it knows the whole cluster. --config checks the queue manager and the\n" +
			"rules of a daemon's configuration file, on IBM MQ or embedded. QM names an embedded queue manager. By\n" +
			"default, the command checks all embedded queue managers that run on this host. If none runs, it uses the\n" +
			"configuration file that init wrote.",
		Example: "  situationd cluster lint --config /etc/situationd/situationd.yaml",
	}
	data := cmdutil.DataFlag(cmd)
	cmd.Flags().StringVar(&qmgr, "qmgr", "", qmgrOfFileUsage)
	cmd.Flags().StringArrayVar(&files, "config", nil, "a daemon's configuration `file`; can be repeated")
	cmd.Flags().StringVarP(&format, "output", "o", "text", "text or json")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if format != "text" && format != "json" {
			return cmdutil.Usagef("cluster lint: -o is text or json, not %q", format)
		}
		chosen := selection{files: files, embedded: args}
		if err := chosen.complete(env, "cluster lint", *data, qmgr); err != nil {
			return err
		}
		views, err := lintViews(cmd.Context(), env, *data, chosen)
		if err != nil {
			return err
		}
		report := clusterlint.Judge(views)
		if format == "json" {
			err = writeJSON(env.Stdout, report)
		} else {
			err = printLint(env, report)
		}
		if err != nil {
			return cmdutil.Failedf("cluster lint: %w", err)
		}
		if report.Errors() {
			return cmdutil.ExitSilently(cmdutil.ExitFailed)
		}
		return nil
	}
	return cmd
}

// lintViews queries the selected queue managers.
func lintViews(ctx context.Context, env *cmdutil.Env, data string, chosen selection) ([]*clusterlint.View, error) {
	var views []*clusterlint.View
	for _, file := range chosen.files {
		cfg, err := readConfigFile(env, file, config.Load)
		if err != nil {
			return nil, err
		}
		dir, err := dataOfFile(env, cfg, data)
		if err != nil {
			return nil, err
		}
		found, err := clusterlint.Gather(ctx, cfg, dir)
		if err != nil {
			return nil, cmdutil.Unreachablef("cluster lint: %s: %w", file, err)
		}
		views = append(views, found...)
	}
	if len(chosen.embedded) == 0 {
		return views, nil
	}
	dir, err := env.DataDir(data)
	if err != nil {
		return nil, err
	}
	for _, name := range chosen.embedded {
		view, err := clusterlint.GatherEmbedded(ctx, dir, name)
		if err != nil {
			return nil, cmdutil.EngineExit(fmt.Errorf("cluster lint: %w", err))
		}
		views = append(views, view)
	}
	return views, nil
}

func printLint(env *cmdutil.Env, report *clusterlint.Report) error {
	var b bytes.Buffer
	errs := 0
	for i := range report.Findings {
		b.WriteString(report.Findings[i].String())
		if report.Findings[i].Severity == clusterlint.Error {
			errs++
		}
	}
	for _, note := range report.Notes {
		fmt.Fprintln(env.Stderr, note)
	}
	fmt.Fprintf(env.Stderr, "%s, %s, %s\n", wording.Count(report.Asked, "queue manager"), wording.Count(errs, "error"), wording.Count(len(report.Findings)-errs, "warning"))
	_, err := b.WriteTo(env.Stdout)
	return err
}
