package cli

import (
	"bytes"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/tools/doctor"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/situations"
)

func newDoctorCommand(env *cmdutil.Env) *cobra.Command {
	var file, data, format string
	cmd := &cobra.Command{
		Use:   "doctor --config FILE [-o text|json]",
		Short: "Check everything that the daemon needs from its queue manager and host",
		Long: "Each line begins with ok, missing, warning, note or unknown, and ends with the command that helps, if there\n" +
			"is one. For each watched queue doctor reports whether it is protected, and if not, why. It changes\n" +
			"nothing. The exit code is 1 if something is missing: a rule cannot do all that it asks. Warnings and\n" +
			"unknown results leave the exit code at 0.",
		Example: "situationd doctor --config /etc/situationd/situationd.yaml",
		Args:    cmdutil.Exactly(0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if file == "" {
				return cmdutil.Usagef("doctor needs --config FILE")
			}
			if format != "text" && format != "json" {
				return cmdutil.Usagef("doctor: -o is text or json, not %q", format)
			}
			cfg, err := readDaemonFile(env, file, config.LoadWithoutRules)
			if err != nil {
				return err
			}
			dir, err := mqengine.DataDir(firstOf(data, cfg.Data), env.Getenv, env.UID)
			if err != nil {
				return cmdutil.Usagef("%w", err)
			}
			report := examineWithDaemon(cmd.Context(), env, cfg, dir)
			if format == "json" {
				err = writeJSON(env.Stdout, report)
			} else {
				var b bytes.Buffer
				for _, f := range report.Findings {
					fmt.Fprintln(&b, f)
				}
				_, err = b.WriteTo(env.Stdout)
			}
			if err != nil {
				return cmdutil.Failedf("doctor: %w", err)
			}
			if !report.Complete() {
				return cmdutil.ExitSilently(cmdutil.ExitFailed)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&file, "config", "", "daemon file")
	cmd.Flags().StringVar(&data, "data", "", "data folder (default: data in the file, SITUATIOND_DATA, the system's folder)")
	cmd.Flags().StringVarP(&format, "output", "o", "text", "text or json")
	return cmd
}

// examineWithDaemon runs the checks, and includes what the running daemon has learned about the readers.
func examineWithDaemon(ctx context.Context, env *cmdutil.Env, cfg *config.Config, data string) *doctor.Report {
	var status httpapi.Status
	client, err := (&daemonFlags{qmgr: cfg.QueueManager.Name, data: data}).find(env)
	if err == nil {
		err = client.get(ctx, "/api/v1/status", &status)
	}
	services := map[string]situations.ServiceStatus{}
	for i := range status.Queues {
		if q := &status.Queues[i]; q.PollsTooSeldom {
			services[q.Queue] = situations.ServiceStatus{Polls: true, Period: q.PollPeriod(), PollsTooSeldom: true}
		}
	}
	report := doctor.ExamineWith(ctx, cfg, data, services)
	checkDaemon(report, &status, err)
	return report
}

// checkDaemon adds whether the daemon runs with its current file. The other findings judge only the files,
// so they call a queue protected even if no daemon acts on them.
func checkDaemon(report *doctor.Report, status *httpapi.Status, err error) {
	if err != nil {
		report.Add(doctor.Note, "daemon", "", "these findings apply only while the daemon runs; %v", err)
		return
	}
	for _, w := range status.Warnings {
		if w.Code == httpapi.RestartNeeded {
			report.Add(doctor.Warning, "daemon", "", "%s", w.Text)
			return
		}
	}
	report.Add(doctor.OK, "daemon", "", "runs")
}
