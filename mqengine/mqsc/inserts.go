package mqsc

import (
	"maps"
	"regexp"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Insertions are the values for +NAME+ placeholders in commands, so that one file can serve several queue
// managers. MQ uses them in automatic configuration files.
type Insertions map[string]string

// Inserts returns the values for one queue manager. QMNAME is its name. CONNAME and AUTOCL are blank unless
// given: a CLUSRCVR without CONNAME uses the queue manager's own address, and there is no automatic cluster.
func Inserts(qmgr string, given map[string]string) Insertions {
	values := Insertions{"QMNAME": qmgr, "CONNAME": "", "AUTOCL": ""}
	maps.Copy(values, given)
	return values
}

var insertion = regexp.MustCompile(`\+[A-Za-z][A-Za-z0-9_]*\+`)

// Expand replaces the placeholders in text, and also returns the names whose value is blank. It does not
// replace unknown names, or any name in a service definition, whose placeholders are expanded when the service
// starts. It also leaves +QMNAME+ in the name of a CLUSSDR, where it stands for the partner.
func (v Insertions) Expand(text string) (expanded string, blank []string) {
	if !strings.Contains(text, "+") || service.MatchString(text) {
		return text, nil
	}
	split := 0
	if clusterSender.MatchString(text) {
		split = len(channelHead.FindString(text))
	}
	head, blank := v.replace(text[:split], "QMNAME")
	rest, more := v.replace(text[split:], "")
	return head + rest, append(blank, more...)
}

// replace expands all names other than except.
func (v Insertions) replace(text, except string) (expanded string, blank []string) {
	expanded = insertion.ReplaceAllStringFunc(text, func(found string) string {
		name := strings.Trim(found, "+")
		value, ok := v[name]
		if !ok || name == except {
			return found
		}
		if value == "" {
			blank = append(blank, name)
		}
		return value
	})
	return expanded, blank
}

// BlankInserts returns a warning for each blank name that Expand reported.
func BlankInserts(blank []string) []Response {
	var out []Response
	for _, name := range blank {
		out = append(out, Reply(mqi.BlankInsert, name))
	}
	return out
}

var (
	service = regexp.MustCompile(`(?i)^\s*[a-z]+\s+service\b`)
	// clusterSender matches commands that may name a CLUSSDR. It matches every DELETE, which has no CHLTYPE.
	clusterSender = regexp.MustCompile(`(?i)^\s*delete\s|\bchltype\s*\(\s*clussdr\s*\)`)
	// channelHead matches a command about a channel up to the end of its name.
	channelHead = regexp.MustCompile(`(?i)^\s*[a-z]+\s+(channel|chl)\s*\([^)]*\)`)
)

// Remarks returns the responses that warn that something has no effect.
func Remarks(responses []Response) []Response {
	var out []Response
	for _, r := range responses {
		if strings.HasPrefix(r.ID, "SIT") && strings.HasSuffix(r.ID, "W") {
			out = append(out, r)
		}
	}
	return out
}
