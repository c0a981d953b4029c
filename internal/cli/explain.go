package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// newExplainCommand returns the parent of explain routing and explain situation.
func newExplainCommand(env *cmdutil.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "explain",
		Short: "Explain why a rule acted, or where a message would go",
		Long: "explain shows why a rule did or did not act, or where the cluster workload algorithm would send a\n" +
			"message. It changes nothing.",
		Example: "  situationd explain situation ORDERS\n" +
			"  situationd explain routing ORDERS --from QM1",
		RunE: func(cmd *cobra.Command, args []string) error {
			var topics []string
			for _, topic := range cmd.Commands() {
				topics = append(topics, topic.UseLine())
			}
			if len(args) > 0 {
				return cmdutil.Usagef("explain: %s is not a subcommand; use %s. If it is a queue, situationd status --queue %[1]s lists its rules; "+
					"protect names a rule after its queue, as in situationd explain situation %[1]s", args[0], strings.Join(topics, ", or "))
			}
			return cmdutil.Usagef("explain needs a topic: %s", strings.Join(topics, ", or "))
		},
		Args: cobra.ArbitraryArgs,
	}
	cmd.AddCommand(newExplainRoutingCommand(env), newExplainSituationCommand(env))
	return cmd
}
