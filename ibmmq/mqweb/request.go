package mqweb

import (
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// jsonCommand is a DISPLAY command as the body of a runCommandJSON request.
func jsonCommand(cmd *mqsc.Command) map[string]any {
	body := map[string]any{"type": "runCommandJSON", "command": "display", "qualifier": strings.ToLower(cmd.Noun)}
	if cmd.Name != "" {
		body["name"] = cmd.Name
	}
	parameters := map[string]any{}
	for _, p := range cmd.Params {
		var value any = "yes"
		if len(p.Values) > 0 {
			value = strings.Join(p.Values, ",")
		}
		parameters[strings.ToLower(p.Keyword)] = value
	}
	if w := cmd.Where; w != nil {
		value := w.Value
		if strings.TrimSpace(value) == "" {
			value = mqsc.Quote("")
		}
		parameters["where"] = strings.ToLower(w.Keyword) + " " + strings.ToLower(w.Op) + " " + value
	}
	if len(parameters) > 0 {
		body["parameters"] = parameters
	}
	show := make([]string, 0, len(cmd.Show)+1)
	for _, s := range cmd.Show {
		show = append(show, strings.ToLower(s))
	}
	if cmd.All || (len(show) == 0 && !cmd.Generic()) {
		show = append(show[:0], "all")
	}
	if len(show) > 0 {
		body["responseParameters"] = show
	}
	return body
}
