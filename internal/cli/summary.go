package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/util/wording"
)

const (
	// fewNamed is the number of queues that a line of a summary names.
	fewNamed = 5
	// minSummarized is the number of queues from which a summary replaces the lines of each.
	minSummarized = 4

	eachHint = "--each prints the lines of each queue."
)

func registerEach(cmd *cobra.Command) {
	cmd.Flags().Bool("each", false, "list each queue separately, instead of summarizing similar queues")
}

// wantsSummary reports whether lines that are alike may be merged.
func wantsSummary(cmd *cobra.Command) bool {
	return cmd.Flags().Lookup("each").Value.String() == "false"
}

// paragraphs puts the texts that hold for the same queues under one heading. The exceptions come last, where they
// stay on the screen. A text may have several lines.
func paragraphs(texts *wording.Alike, all []string) (lines []string) {
	var list []wording.Group
	index := map[string]int{}
	for _, g := range texts.Groups {
		key := strings.Join(g.Queues, " ")
		if i, isKnown := index[key]; isKnown {
			list[i].Template += "\n" + g.Template
		} else {
			index[key] = len(list)
			list = append(list, g)
		}
	}
	for _, g := range largestFirst(list) {
		lines = append(lines, "For "+wording.SomeQueues(g.Queues, all, fewNamed)+":")
		for line := range strings.SplitSeq(g.Text(), "\n") {
			lines = append(lines, "  "+line)
		}
	}
	return lines
}

// sentences returns each text once. The texts begin with their queue's name, and their verbs are singular.
func sentences(texts *wording.Alike, all []string) (lines []string) {
	for _, g := range largestFirst(texts.Groups) {
		subject := "Each of " + wording.SomeQueues(g.Queues, all, fewNamed)
		if len(g.Queues) == len(all) {
			subject = "Each of the " + wording.NumberOf(len(all), "queue")
		}
		lines = append(lines, strings.Split(strings.Replace(g.Text(), wording.AnyQueue, subject, 1), "\n")...)
	}
	return lines
}

func largestFirst(groups []wording.Group) []wording.Group {
	return slices.SortedStableFunc(slices.Values(groups), func(x, y wording.Group) int { return len(y.Queues) - len(x.Queues) })
}
