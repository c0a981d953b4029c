package cli

import (
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

func TestConfigFlag_OnEveryCommandThatCallsADaemon(t *testing.T) {
	t.Parallel()
	commands := NewRoot(&cmdutil.Env{}).Commands()
	for _, parent := range commands {
		for _, cmd := range append(parent.Commands(), parent) {
			if cmd.Flags().Lookup("url") != nil && cmd.Flags().Lookup("config") == nil {
				t.Errorf("%s has no --config", cmd.CommandPath())
			}
		}
	}
}
