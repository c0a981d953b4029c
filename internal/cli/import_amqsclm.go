package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/importer/amqsclm"
	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

func newImportAmqsclmCommand(env *cmdutil.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "amqsclm -m QM -c CLUSTER (-q MASK | -f FILE) [-i SEC] [-t] [-u LOCAL|QMGR] ...",
		Short: "Convert an AMQSCLM command line to a rule file",
		Long: "import amqsclm prints the rules that replace a running AMQSCLM, with notes on the differences. Pass\n" +
			"AMQSCLM's arguments unchanged. To convert several command lines into one file, begin each with the\n" +
			"program's name.",
		Example:            "  situationd import amqsclm -m QM2 -c C1 -q 'ORDERS*' -i 60 -t > rules.yaml",
		DisableFlagParsing: true, // the flags belong to AMQSCLM
		RunE: func(cmd *cobra.Command, args []string) error {
			if slices.Contains(args, "--help") || (len(args) == 1 && args[0] == "-h") {
				cmd.SetOut(env.Stdout)
				return cmd.Help()
			}
			commands, err := amqsclm.Parse(args, readMQText)
			if err != nil {
				return cmdutil.Usagef("import amqsclm: %w", err)
			}
			rules, notes := amqsclm.Rules(commands)
			if _, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: rules}); yamlfile.HasErrors(problems) {
				return cmdutil.Failedf("import amqsclm: the rules would not be valid: %s", problems[0].Message)
			}
			if _, err := env.Stdout.Write(rules); err != nil {
				return cmdutil.Failedf("import amqsclm: %w", err)
			}
			for _, note := range notes {
				fmt.Fprintln(env.Stderr, cmdutil.OneLine(note))
			}
			return nil
		},
	}
}

// readMQText reads a text file with any line ends.
func readMQText(name string) (string, error) {
	data, err := readFile(name)
	if err != nil {
		return "", err
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), nil
}
