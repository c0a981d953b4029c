package cli

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/mqengine"
)

// bashWords replaces a function of the package bash-completion, which cobra's script calls, on hosts
// without that package.
const bashWords = `if ! declare -F _get_comp_words_by_ref >/dev/null; then
    _get_comp_words_by_ref() {
        words=("${COMP_WORDS[@]}"); cword=$COMP_CWORD
        cur=${COMP_WORDS[COMP_CWORD]}; prev=${COMP_WORDS[COMP_CWORD - 1]}
    }
fi
`

func newCompletionCommand(env *cmdutil.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "completion bash|zsh|fish|powershell",
		Short: "Print the completion script of a shell",
		Long: "completion prints a script with which a shell completes commands, flags and queue names. The first\n" +
			"example loads it into the current shell. The others install it for new shells, except in PowerShell,\n" +
			"where the line belongs in your profile.",
		Example: "  source <(situationd completion bash)\n" +
			"  situationd completion bash > /etc/bash_completion.d/situationd\n" +
			"  situationd completion zsh > \"${fpath[1]}/_situationd\"\n" +
			"  situationd completion fish > ~/.config/fish/completions/situationd.fish\n" +
			"  situationd completion powershell | Out-String | Invoke-Expression",
		Args:      cmdutil.Exactly(1),
		ValidArgs: []string{"bash", "zsh", "fish", "powershell"},
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			switch args[0] {
			case "bash":
				if _, err := fmt.Fprint(env.Stdout, bashWords); err != nil {
					return err
				}
				return root.GenBashCompletionV2(env.Stdout, true)
			case "zsh":
				return root.GenZshCompletion(env.Stdout)
			case "fish":
				return root.GenFishCompletion(env.Stdout, true)
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(env.Stdout)
			default:
				return cmdutil.Usagef("completion: the shell %q is not supported; write bash, zsh, fish or powershell", args[0])
			}
		},
	}
}

type completer = func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective)

var (
	wordOfUsage = regexp.MustCompile(`[a-z]+`)
	// queueVerbs are the commands whose argument is a watched item.
	queueVerbs = []string{"hold", "release", "revert", "redistribute"}
)

// completeWords registers completions for the values of flags and for queue names. Without them the
// shell would offer file names.
func completeWords(root *cobra.Command, env *cmdutil.Env) {
	for _, cmd := range allCommands(root) {
		cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			complete := completer(nil)
			switch f.Name {
			case "output": // the flag's usage text lists its values
				words := slices.DeleteFunc(wordOfUsage.FindAllString(f.Usage, -1), func(w string) bool { return w == "or" })
				complete = cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)
			case "qmgr", "from":
				complete = func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
					return qmgrNames(cmd, env), cobra.ShellCompDirectiveNoFileComp
				}
			default:
				return
			}
			_ = cmd.RegisterFlagCompletionFunc(f.Name, complete) // fails only for a missing flag
		})
		if slices.Contains(queueVerbs, cmd.Name()) {
			cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
				if len(args) > 0 {
					return nil, cobra.ShellCompDirectiveNoFileComp
				}
				return watchedItems(cmd, env), cobra.ShellCompDirectiveNoFileComp
			}
		}
	}
}

func allCommands(cmd *cobra.Command) []*cobra.Command {
	list := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		list = append(list, allCommands(sub)...)
	}
	return list
}

func flagText(cmd *cobra.Command, name string) string {
	if f := cmd.Flags().Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// qmgrNames lists the queue managers and daemons under the data folder.
func qmgrNames(cmd *cobra.Command, env *cmdutil.Env) []string {
	data, err := env.DaemonData(flagText(cmd, "data"))
	if err != nil {
		return nil
	}
	names, _ := datadir.FindStates(data) // after an error there is nothing to complete
	list, _ := mqengine.List(data)
	for _, info := range list {
		names = append(names, info.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// watchedItems lists the items that the daemon's rules watch.
func watchedItems(cmd *cobra.Command, env *cmdutil.Env) []string {
	which := daemonFlags{qmgr: flagText(cmd, "qmgr"), url: flagText(cmd, "url"), data: flagText(cmd, "data")}
	client, err := which.find(env)
	if err != nil {
		return nil
	}
	var status apitype.Status
	if client.get(cmd.Context(), "/api/v1/status", &status) != nil {
		return nil
	}
	var names []string
	for i := range status.Items {
		names = append(names, status.Items[i].Name())
	}
	slices.Sort(names)
	return slices.Compact(names)
}
