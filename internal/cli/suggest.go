package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// synonyms lists for each verb the words that other tools use for it.
var synonyms = map[string][]string{
	"accept":          {"selftest", "acceptance"},
	"actions":         {"journal", "log", "logs", "history", "audit", "events"},
	"attributes":      {"functions", "fields"},
	"check":           {"lint", "validate", "verify", "vet", "configtest", "check-config"},
	"consumers":       {"readers", "handles"},
	"doctor":          {"diagnose", "diag", "preflight", "troubleshoot"},
	"explain":         {"why", "describe", "trace"},
	"healthcheck":     {"ping", "ready", "alive"},
	"hold":            {"pause", "freeze", "suspend", "silence", "mute", "maintenance"},
	"import":          {"convert", "migrate"},
	"mqsc":            {"runmqsc"},
	"q":               {"put", "get", "browse", "amqsput", "amqsget"},
	"redistribute":    {"move", "mv", "transfer", "rebalance", "evacuate"},
	"release":         {"resume", "unhold", "unpause", "unfreeze", "continue"},
	"reload":          {"refresh", "apply"},
	"replay":          {"simulate", "backtest"},
	"revert":          {"restore", "undo", "rollback", "raise", "reset", "enable"},
	"run":             {"start", "serve", "server", "daemon"},
	"status":          {"list", "ls", "show", "info", "ps", "top", "watch", "queues"},
	"stop-connection": {"disconnect", "kill"},
}

// unknownVerb returns the error for a word that is not a verb of parent, with the verb that was probably meant.
func unknownVerb(parent *cobra.Command, typed string) error {
	if meant := suggestVerbs(parent, strings.ToLower(typed)); len(meant) > 0 {
		return cmdutil.Usagef("there is no command %s; did you mean %s?", typed, yamlfile.OrList(meant))
	}
	return cmdutil.Usagef("there is no command %s; see %s --help", typed, parent.CommandPath())
}

// suggestVerbs returns the verbs for which word is a synonym or a subcommand. If there are none, it returns a verb
// with a similar spelling.
func suggestVerbs(parent *cobra.Command, word string) []string {
	var meant, nested []string
	for _, verb := range parent.Commands() {
		if verb.Name() == word || slices.Contains(synonyms[verb.Name()], word) {
			meant = append(meant, verb.Name())
		}
		if findVerb(verb, word) != nil {
			nested = append(nested, verb.Name()+" "+word)
		}
	}
	meant = append(meant, nested...)
	if len(meant) > 0 {
		return meant
	}
	parent.SuggestionsMinimumDistance = 2
	if near := parent.SuggestionsFor(word); len(near) > 0 && len(near[0]) > parent.SuggestionsMinimumDistance {
		return near[:1]
	}
	return nil
}
