package cli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/ops/channelcheck"
	"github.com/situationd/situationd/internal/ops/doctor"
	"github.com/situationd/situationd/internal/ops/siteinit"
	"github.com/situationd/situationd/internal/protection"
)

func newDoctorCommand(env *cmdutil.Env) *cobra.Command {
	var file, qmgr, data, format string
	cmd := &cobra.Command{
		Use:   "doctor [--config FILE | --qmgr NAME] [-o text|json]",
		Short: "Check the set-up, and whether each queue is protected",
		Long: "doctor checks everything that the daemon needs from its queue manager and host, and changes nothing. For\n" +
			"each watched queue it reports whether the queue is protected, and if not, why. Each line begins with ok,\n" +
			"missing, warning, note or unknown, and ends with the fix, if there is one.\n\n" +
			"doctor pings the inactive channels over which messages would move. On IBM MQ it also opens the queues to\n" +
			"which they would move. If the daemon runs beside IBM MQ, it makes the checks itself, so the results show\n" +
			"its connection and authorities, not yours.\n\n" +
			"The exit code is 1 if something is missing: a rule cannot perform all its actions, or a daemon that\n" +
			"should run is not ready. Warnings and unknown results leave the exit code at 0.",
		Example: "  situationd doctor --config /etc/situationd/situationd.yaml",
		Args:    cmdutil.Exactly(0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			file, err := chooseDoctorFile(env.ConfigDir(), file, qmgr)
			if err != nil {
				return err
			}
			if format != "text" && format != "json" {
				return cmdutil.Usagef("doctor: -o is text or json, not %q", format)
			}
			cfg, err := readConfigFile(env, file, config.LoadWithoutRules)
			if err != nil {
				return err
			}
			dir, err := dataOfFile(env, cfg, data)
			if err != nil {
				return err
			}
			report := examineWithDaemon(cmd.Context(), env, cfg, dir)
			if format == "json" {
				err = writeJSON(env.Stdout, report)
			} else {
				err = printFindings(env.Stdout, report, wantsSummary(cmd))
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
	cmd.Flags().StringVar(&file, "config", "", "configuration file (default: the situationd.yaml that init has written)")
	cmd.Flags().StringVar(&qmgr, "qmgr", "", qmgrOfFileUsage)
	cmd.Flags().StringVar(&data, "data", "", "data directory (default: the configuration file's key data, else SITUATIOND_DATA, else the system's directory)")
	cmd.Flags().StringVarP(&format, "output", "o", "text", "text or json")
	registerEach(cmd)
	return cmd
}

// chooseDoctorFile returns the configuration file that the flags select. dir is the folder of the installed files.
func chooseDoctorFile(dir, file, qmgr string) (string, error) {
	switch {
	case file != "" && qmgr != "":
		return "", cmdutil.Usagef("doctor: --config names the daemon; leave out --qmgr")
	case qmgr != "":
		return installedFileOf("doctor", dir, qmgr)
	}
	file = cmp.Or(file, siteinit.ConfigFile(dir))
	if file == "" {
		return "", cmdutil.Usagef("doctor needs --config FILE or --qmgr NAME")
	}
	return file, nil
}

func printFindings(w io.Writer, report *doctor.Report, summarizes bool) error {
	findings, isShorter := report.Findings, false
	if summarizes {
		findings, isShorter = report.Summary()
	}
	var b bytes.Buffer
	for _, f := range findings {
		fmt.Fprintln(&b, f)
	}
	if isShorter {
		fmt.Fprintln(&b, doctor.Finding{State: apitype.CheckNote, Check: "queues", Text: eachHint})
	}
	_, err := b.WriteTo(w)
	return err
}

// examineWithDaemon runs the checks, and adds the findings of the running daemon if there is one.
func examineWithDaemon(ctx context.Context, env *cmdutil.Env, cfg *config.Config, data string) *doctor.Report {
	if report := doctor.FindHungFolder(cfg, data); report != nil {
		return report
	}
	var status apitype.Status
	var disk apitype.Examination
	client, err := (&daemonFlags{qmgr: cfg.QueueManager.Name, data: data}).find(env)
	if err == nil {
		err = client.get(ctx, "/api/v1/status", &status)
	}
	if err == nil {
		_ = client.within(2*doctor.DiskTimeout+clientTimeout).get(ctx, apitype.DoctorDiskPath, &disk) // the other checks report a daemon that does not answer
	}
	if len(disk.Findings) > 0 { // the other checks could hang too
		return doctor.Of(cfg, &disk)
	}
	if report := doctor.FindHungQMgr(ctx, cfg, data); report != nil {
		return report
	}
	// IBM MQ's authorities depend on the user, so let the daemon run the checks.
	if err == nil && cfg.QueueManager.Connect.IBM() {
		var found apitype.Examination
		if client.within(apitype.DoctorTimeout+clientTimeout).get(ctx, "/api/v1/doctor?digest="+cfg.Digest(), &found) == nil {
			report := doctor.FromDaemon(cfg, &found, &status)
			addRecords(ctx, report, client, &status)
			report.AddScrapes(status.Scrapes)
			return report
		}
	}
	dialer := connect.NewDialer(&cfg.QueueManager, connect.Options{Data: data})
	wayTest := channelcheck.New(dialer, "", hclog.NewNullLogger()).Test
	if err == nil {
		wayTest = testByDaemon(client, wayTest)
	}
	report := doctor.ExamineWith(ctx, cfg, data, &status, wayTest, nil)
	report.AddOwnUser(&cfg.QueueManager)
	switch {
	case err == nil:
		addRecords(ctx, report, client, &status)
		report.AddDaemon(&status)
		report.AddScrapes(status.Scrapes)
	case shouldRun(cfg, data, err):
		report.Add(apitype.CheckMissing, "daemon", "start the daemon; its log shows why it ended", "the daemon has acted on this host before, but nothing is protected now; %v", err)
	default:
		report.Add(apitype.CheckNote, "daemon", "", "these findings apply only while the daemon runs; %v", err)
	}
	return report
}

// addRecords adds the site's verdict on each local queue. It asks after the checks, whose pings can change a verdict.
func addRecords(ctx context.Context, report *doctor.Report, client *daemonClient, status *apitype.Status) {
	records, err := client.records(ctx, "")
	if err != nil {
		report.Add(apitype.CheckUnknown, "protection", "", "the daemon does not report the protection of the queues: %v", err)
	}
	report.AddRecords(localRecords(records, status))
}

// testByDaemon has the daemon send the pings, so that its status follows their results.
func testByDaemon(client *daemonClient, otherwise doctor.WayTest) doctor.WayTest {
	return func(ctx context.Context, needed []protection.Way) []apitype.WayTest {
		var request apitype.WayTestRequest
		for _, w := range needed {
			if w.MayBeDown {
				request.Down = append(request.Down, w.QMgr)
			}
		}
		var answer apitype.WayTests
		if client.within(apitype.WayTestTimeout+clientTimeout).post(ctx, apitype.WaysPath, request, &answer) != nil {
			return otherwise(ctx, needed)
		}
		return answer.Channels
	}
}

// shouldRun reports whether a daemon that does not answer ought to be running. That is the case if it may act
// and has run on this host before, unless the request failed for another reason, such as missing permissions.
func shouldRun(cfg *config.Config, data string, askErr error) bool {
	states, _ := datadir.FindStates(data) // an unreadable folder counts as no earlier run
	code, _ := cmdutil.ExitCode(askErr)
	return code == cmdutil.ExitUnreachable && !cfg.Observe && slices.Contains(states, cfg.QueueManager.Name)
}
