package cli

import (
	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/cli/mqadmin"
	"github.com/situationd/situationd/internal/cli/q"
)

// addVerbs adds all verbs to root, in the groups that --help prints.
func addVerbs(root *cobra.Command, env *cmdutil.Env) {
	group := func(id, title string, verbs ...func(*cmdutil.Env) *cobra.Command) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
		for _, newVerb := range verbs {
			cmd := newVerb(env)
			cmd.GroupID = id
			root.AddCommand(cmd)
		}
	}
	group("daemon", "Run the daemon:",
		newDemoCommand, newRunCommand, newDoctorCommand, newAcceptCommand, newHealthcheckCommand, newReloadCommand)
	group("operate", "Operate it:",
		newStatusCommand, newActionsCommand, newLoweredCommand, newReportCommand, newExplainCommand, newHoldCommand, newReleaseCommand,
		newRevertCommand, newRedistributeCommand, newStopConnectionCommand)
	group("rules", "Write rules:",
		newCheckCommand, newTestCommand, newReplayCommand, newAttributesCommand, newSchemaCommand, newImportCommand)
	group("cluster", "Look at a cluster:", newClusterCommand, newConsumersCommand)
	group("program", "About this program:", newVersionCommand, newCompletionCommand, newManCommand)
	root.SetHelpCommandGroupID("program")
	group("embedded", "Embedded queue managers:",
		mqadmin.NewCrtmqmCommand, mqadmin.NewStrmqmCommand, mqadmin.NewEndmqmCommand, mqadmin.NewDspmqCommand,
		mqadmin.NewDltmqmCommand, mqadmin.NewDmpmqcfgCommand, mqadmin.NewRunmqdlqCommand, mqadmin.NewMqscCommand, q.NewCommand)
}
