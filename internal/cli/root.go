package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/cli/mqadmin"
)

// Links maps the other names under which the program can be called to their commands.
var Links = map[string]string{
	"runmqsc": "mqsc",
	"q":       "q",
	"strmqm":  "strmqm",
	"crtmqm":  "crtmqm",
	"endmqm":  "endmqm",
	"dspmq":   "dspmq",
	"dltmqm":  "dltmqm",

	"dmpmqcfg": "dmpmqcfg",
	"runmqdlq": "runmqdlq",
}

// Run runs the program and returns its exit code. args[0] is the name under which it was called.
func Run(ctx context.Context, args []string, env *cmdutil.Env) int {
	env = cmdutil.WithPrintableOutput(env)
	name, words := "situationd", []string(nil)
	verbs := []string{}
	if len(args) > 0 {
		words = args[1:]
		if verb, ok := Links[filepath.Base(args[0])]; ok {
			name = filepath.Base(args[0])
			env.Link = name
			words = append([]string{verb}, words...)
			verbs = []string{name, verb}
		}
	}
	words, remarks := mqadmin.Translate(words)
	for _, r := range remarks {
		fmt.Fprintf(env.Stderr, "%s: %s\n", name, r)
	}
	root := NewRoot(env)
	root.SetArgs(words)
	err := root.ExecuteContext(ctx)
	code, show := cmdutil.ExitCode(err)
	if show {
		text := cmdutil.OneLine(err.Error())
		for _, verb := range verbs { // the link's name is printed below, so drop the command's own prefix
			text = strings.TrimPrefix(text, verb+": ")
		}
		fmt.Fprintf(env.Stderr, "%s: %s\n", name, text)
	}
	return code
}

func NewRoot(env *cmdutil.Env) *cobra.Command {
	root := &cobra.Command{
		Use:   "situationd COMMAND",
		Short: "Keeps messages of an IBM MQ cluster away from queues without a reader",
		Long: "situationd is a daemon that runs beside each queue manager of an IBM MQ cluster. When an instance of a\n" +
			"queue has no reader, the daemon lowers it: it changes an attribute such as CLWLPRTY, so that new messages\n" +
			"go to the other instances. It can also move the waiting messages, and alert you.",
		Example: "  situationd demo\n" +
			"  situationd status",
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error { return expandSelection(cmd, env) }
	root.SetIn(env.Stdin)
	root.SetOut(env.Stdout)
	root.SetErr(env.Stderr)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if words := cmd.Flags().Args(); len(words) > 0 && cmd.HasSubCommands() {
			return unknownVerb(cmd, words[0]) // the flag probably belongs to the mistyped verb
		}
		if cmd == root {
			return cmdutil.Usagef("%w; see situationd --help", cmdutil.FlagError(err))
		}
		return cmdutil.Usagef("%s: %w; see %s --help", cmdutil.VerbOf(cmd), cmdutil.FlagError(err), cmd.CommandPath())
	})
	// cobra's template would print two usage lines for a command with subcommands.
	root.SetUsageTemplate(strings.NewReplacer(
		"{{if .HasAvailableSubCommands}}\n  {{.CommandPath}} [command]{{end}}", "{{if and .HasAvailableSubCommands (not .Runnable)}}\n  {{.CommandPath}} COMMAND [flags]{{end}}",
		".LocalFlags.FlagUsages", ".LocalFlags | flagTable",
		"Available Commands:", "Commands:", "[command] --help\" for more information about a command", "COMMAND --help\" for its description and examples",
	).Replace(root.UsageTemplate()))
	version := root.Flags().BoolP("version", "v", false, "print the version")
	root.Args = func(_ *cobra.Command, args []string) error {
		if len(args) == 0 {
			return nil
		}
		return unknownVerb(root, args[0])
	}
	root.RunE = func(cmd *cobra.Command, _ []string) error {
		if *version {
			return printVersion(env, "table")
		}
		cmd.SetOut(env.Stderr)
		_ = cmd.Help() // a failed write to stderr cannot be reported
		return cmdutil.ExitSilently(cmdutil.ExitUsage)
	}
	root.SetHelpCommand(newHelpCommand(env))
	addVerbs(root, env)
	completeWords(root, env)
	return root
}

// columnGap matches the padding between a flag and its description.
var columnGap = regexp.MustCompile(`(\S)   +`)

// flagTable lists flags for the help. It drops the [=true|false] that pflag prints after each switch.
func flagTable(flags *pflag.FlagSet) string {
	var b strings.Builder
	table := tabwriter.NewWriter(&b, 0, 0, 3, ' ', 0)
	fmt.Fprint(table, columnGap.ReplaceAllString(strings.ReplaceAll(flags.FlagUsages(), "[=true|false]", ""), "$1\t"))
	_ = table.Flush() // a Builder cannot fail
	return b.String()
}

// newHelpCommand returns the command that prints the help of a command or subcommand.
func newHelpCommand(env *cmdutil.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND]",
		Short: "Print the help of a command",
		Long:  "help prints the description, examples and flags of a command, as --help does.",
		Example: "  situationd help hold\n" +
			"  situationd help explain routing",
		RunE: func(cmd *cobra.Command, args []string) error {
			found, rest, err := cmd.Root().Find(args)
			switch {
			case err != nil || (found == cmd.Root() && len(rest) > 0):
				return unknownVerb(cmd.Root(), args[0])
			case len(rest) > 0 && found.Name() == "mqsc":
				return mqadmin.PrintMqscHelp(env.Stdout, rest)
			case len(rest) > 0:
				return unknownVerb(found, rest[0])
			}
			found.InitDefaultHelpFlag()
			found.SetOut(env.Stdout)
			return found.Help()
		},
	}
}
