package cli

import (
	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

func newImportCommand(env *cmdutil.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import COMMAND",
		Short: "Convert Tivoli situations or an AMQSCLM command line to a rule file",
		Long: "import prints a rule file on standard output. It lists everything that it could not convert on\n" +
			"standard error, with the reason.",
		Example: "  situationd import amqsclm -m QM2 -c C1 -q 'ORDERS*' -t > rules.yaml\n" +
			"  situationd import tivoli export.xml > rules.yaml",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmdutil.Usagef("import: name the source: import tivoli FILE.xml... or import amqsclm ARGUMENTS")
			}
			return cmdutil.Usagef("import knows tivoli and amqsclm, not %s; see %s --help", args[0], cmd.CommandPath())
		},
		RunE: func(*cobra.Command, []string) error { return nil },
	}
	cmd.AddCommand(newImportTivoliCommand(env), newImportAmqsclmCommand(env))
	return cmd
}
