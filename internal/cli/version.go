package cli

import (
	"encoding/json"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd"
	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// BuildInfo is the output of the command version. Its JSON keys are stable.
type BuildInfo struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Date     string `json:"date"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

func readBuildInfo(env *cmdutil.Env) BuildInfo {
	out := BuildInfo{Version: env.Version, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			out.Commit = setting.Value
		case "vcs.time":
			out.Date = setting.Value
		}
	}
	out.addModuleCommit(info.Main.Version)
	if out.Version == "" {
		out.Version = out.versionIn(situationd.Changelog)
	}
	return out
}

func newVersionCommand(env *cmdutil.Env) *cobra.Command {
	var format string
	cmd := &cobra.Command{
		Use:   "version [-o table|json]",
		Short: "Print the version",
		Long:  "version prints the version of this program and how it was built.",
		Example: "  situationd version\n" +
			"  situationd version -o json",
		Args: cmdutil.Exactly(0),
		RunE: func(*cobra.Command, []string) error { return printVersion(env, format) },
	}
	cmd.Flags().StringVarP(&format, "output", "o", "table", "table or json")
	return cmd
}

func printVersion(env *cmdutil.Env, format string) error {
	info := readBuildInfo(env)
	switch format {
	case "json":
		return json.NewEncoder(env.Stdout).Encode(info)
	case "table":
		_, err := fmt.Fprintf(env.Stdout, "situationd %s\ncommit %s\nbuilt  %s\ngo     %s %s\n",
			info.Version, orDash(info.Commit), orDash(info.Date), info.Go, info.Platform)
		return err
	default:
		return cmdutil.Usagef("version: -o is table or json, not %q", format)
	}
}

func orDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}
