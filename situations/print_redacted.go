package situations

import (
	"slices"

	"github.com/situationd/situationd/internal/util/redact"
)

// PrintRedacted is Print without the secrets in the addresses of webhooks, probes and programs.
func PrintRedacted(rs *RuleSet) []byte {
	shown := &RuleSet{Probes: slices.Clone(rs.Probes)}
	for i := range shown.Probes {
		p := &shown.Probes[i]
		p.HTTP, p.Command = redact.Address(p.HTTP), redactedArgs(p.Command)
	}
	for _, s := range rs.Situations {
		copied := *s
		copied.Actions, copied.OnClear = redactedActions(s.Actions), redactedActions(s.OnClear)
		shown.Situations = append(shown.Situations, &copied)
	}
	return Print(shown)
}

func redactedActions(list []Action) []Action {
	list = slices.Clone(list)
	for i := range list {
		if list[i].Args = redactedArgs(list[i].Args); list[i].Verb == VerbWebhook {
			list[i].Value = redact.Address(list[i].Value)
		}
	}
	return list
}

func redactedArgs(args []string) []string {
	args = slices.Clone(args)
	for i := range args {
		args[i] = redact.Text(args[i])
	}
	return args
}
