package daemon

import (
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// guardingRules returns the rules whose queues get the warning about a backout queue. They act on readers, and lack
// `alert: never`.
func guardingRules(rules *rule.Set) *rule.Set {
	guarding := rules.Acting()
	guarding.Situations = slices.DeleteFunc(guarding.Situations, func(s *rule.Situation) bool {
		wantsNoAlert := s.Availability != "" && s.Alert == nil
		return wantsNoAlert || !s.HasRemedy() || !rules.IsAboutReaders(s)
	})
	return guarding
}

// backoutWarnings has a warning for each backout queue with messages. The text has no depth, because a new text is a new warning.
func backoutWarnings(cfg *config.Config, rules *rule.Set, latest *sampler.Latest) (list []apitype.Warning) {
	const maxNamed = 3
	if latest == nil {
		return nil
	}
	var isGuarded func(*sample.Row) bool
	users := map[string][]string{} // by backout queue
	isShared := map[string]bool{}
	for i := range latest.Observation.Rows {
		row := &latest.Observation.Rows[i]
		if row.Backout.Depth == 0 {
			continue
		}
		if isGuarded == nil {
			isGuarded = guardingRules(rules).Selector(latest.Observation.QMgr)
		}
		if isGuarded(row) {
			users[row.Backout.Queue] = append(users[row.Backout.Queue], row.Queue)
			isShared[row.Backout.Queue] = row.Backout.Shared
		}
	}
	for _, name := range slices.Sorted(maps.Keys(users)) {
		found := apitype.Warning{Text: "messages wait on " + name + ", the backout queue of " + wording.List(users[name], maxNamed)}
		found.Next = "Find the cause in the reader's log. Then remove the messages, or put "
		if isShared[name] {
			found.Next += "each one back on its own queue; other queues may share " + name + "."
		} else {
			found.Next += "them back with this command" + cmdline.OnHostOf(cfg.QueueManager.Name) + ":"
			found.Command = putBackCommand(cfg, name, users[name][0])
		}
		list = append(list, found)
	}
	return list
}

// putBackCommand returns the command that moves all messages of a backout queue, and keeps them as they were sent.
func putBackCommand(cfg *config.Config, backout, queue string) string {
	args := []string{"-m", cfg.QueueManager.Name, "-I", backout, "-o", queue}
	if cfg.QueueManager.Connect.IBM() {
		return "dmpmqmsg " + cmdline.Shell(args...)
	}
	if strings.Contains(backout+queue, "/") { // q would read the name as QMGR/QUEUE
		args = append(args, "-$,")
	}
	if cfg.Data != "" {
		args = append(args, "--data", cfg.Data)
	}
	return cmdline.Own(append([]string{"q"}, args...)...)
}
