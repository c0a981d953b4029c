package cli

import (
	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/cli/mqadmin"
	"github.com/situationd/situationd/internal/cli/q"
)

// cobra has only global settings for these. Help lists commands in the order in which they are added.
func init() {
	cobra.EnableCommandSorting = false
	cobra.AddTemplateFunc("flagTable", flagTable)
}

// addVerbs adds all commands to root, in the groups and the order that --help prints: the order of use.
func addVerbs(root *cobra.Command, env *cmdutil.Env) {
	group := func(id, title string, verbs ...func(*cmdutil.Env) *cobra.Command) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
		for _, newVerb := range verbs {
			cmd := newVerb(env)
			cmd.GroupID = id
			root.AddCommand(cmd)
		}
	}
	group("daily", "Daily use:",
		newDemoCommand,
		newInitCommand,
		newProtectCommand,
		newStatusCommand,
		newActionsCommand,
		newReportCommand,
		newDrainCommand,
		newHoldCommand,
		newReleaseCommand,
		newDoctorCommand)
	group("operate", "Investigate and repair:",
		newLoweredCommand, newConsumersCommand, newExplainCommand, newRevertCommand, newRedistributeCommand, newStopConnectionCommand,
		newUnprotectCommand,
		newClusterCommand)
	group("daemon", "Run the daemon:", newRunCommand, newReloadCommand, newHealthcheckCommand, newAcceptCommand)
	group("rules", "Write rules:",
		newCheckCommand, newTestCommand, newReplayCommand, newAttributesCommand, newSchemaCommand, newImportCommand)
	group("embedded", "Embedded queue managers:",
		mqadmin.NewCrtmqmCommand, mqadmin.NewStrmqmCommand, mqadmin.NewEndmqmCommand, mqadmin.NewDltmqmCommand, mqadmin.NewDspmqCommand,
		mqadmin.NewMqscCommand, q.NewCommand, mqadmin.NewDmpmqcfgCommand, mqadmin.NewRunmqdlqCommand)
	group("program", "About this program:", newVersionCommand, newCompletionCommand, newManCommand)
	root.SetHelpCommandGroupID("program")
}
