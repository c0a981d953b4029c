package cli

import (
	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

func newClusterCommand(env *cmdutil.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cluster COMMAND",
		Short: "Check the definitions of a cluster, or run an embedded cluster",
		Long: "cluster lint checks the definitions of a cluster, on IBM MQ or embedded. The other commands run a\n" +
			"cluster of embedded queue managers from one cluster file.",
		Example: "  situationd cluster lint --config /etc/situationd/situationd.yaml\n" +
			"  situationd cluster start --file cluster.yaml",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmdutil.Usagef("cluster: name what to do; see %s --help", cmd.CommandPath())
			}
			return cmdutil.Usagef("cluster has no command %s; see %s --help", args[0], cmd.CommandPath())
		},
		RunE: func(*cobra.Command, []string) error { return nil },
	}
	cmd.AddCommand(newClusterLintCommand(env), newClusterStartCommand(env), newClusterReloadCommand(env), newClusterLogCommand(env))
	return cmd
}
