package doctor

import (
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxRepeated is the number of alike findings that keep their own lines, with commands that can be copied.
const maxRepeated = 3

// Summary returns the findings for a screen. Those that differ only in their queue's name become one, and long lists
// of queues are cut. isShorter reports whether that has left anything out.
func (r *Report) Summary() (findings []Finding, isShorter bool) {
	var alike wording.Alike
	groupOf := map[int]int{} // by finding
	for i, f := range r.Findings {
		if len(f.Queues) == 1 {
			groupOf[i] = alike.Add(f.Queues[0], f.String())
		} else if f.Item != "" && f.Check == catalog.CheckStatus { // the texts differ, because they count messages and seconds
			groupOf[i] = alike.Add(f.Item, f.Cause+"\n"+f.Fix)
		}
	}
	isMerged := map[int]bool{}
	for i, f := range r.Findings {
		switch group, hasGroup := groupOf[i]; {
		case !hasGroup:
			f.Text = strings.Replace(f.Text, strings.Join(f.Queues, ", "), wording.List(f.Queues, maxNamed), 1)
		case isMerged[group]:
			continue
		case len(alike.Groups[group].Queues) > maxRepeated:
			isMerged[group] = true
			f = f.extendedTo(alike.Groups[group].Queues)
		}
		isShorter = isShorter || f.Text != r.Findings[i].Text
		findings = append(findings, f)
	}
	return findings, isShorter
}

// extendedTo turns the finding of one queue into that of several.
func (f Finding) extendedTo(queues []string) Finding {
	if f.Check == catalog.CheckStatus {
		f.Text = wording.List(queues, maxNamed) + ": for example " + f.Text
		return f
	}
	own := queues[0]
	f.Text = wording.List(queues, maxNamed) + ": " + wording.Template(strings.TrimPrefix(f.Text, own+": "), own)
	f.Fix = wording.Template(f.Fix, own)
	return f
}
