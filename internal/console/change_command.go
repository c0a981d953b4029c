package console

import (
	"cmp"
	"net/url"

	"github.com/situationd/situationd/internal/apitype"
)

func holdCommand(_ url.Values, item string) []string { return []string{"hold", cmp.Or(item, "QUEUE")} }

func releaseCommand(form url.Values, item string) []string {
	switch {
	case form.Get("situation") != "":
		return []string{"release", "--situation", form.Get("situation")}
	case form.Get("reason") != "":
		return []string{"release", item, "--reason", form.Get("reason")}
	case item == "*":
		return []string{"release", "--all"}
	}
	return []string{"release", item}
}

func revertCommand(_ url.Values, item string) []string {
	return []string{"revert", cmp.Or(item, "--all")}
}

func moveCommand(form url.Values, _ string) []string {
	request, _ := apitype.MoveOfQuery(form) // confirmMove has rejected a bad form
	return request.Command()
}

func cancelCommand(_ url.Values, item string) []string {
	return []string{"redistribute", item, "--cancel"}
}

// commandNote names the flags that the fields of the form add to the command.
func (q *Question) commandNote() string {
	return textIf(q.For, ", with --for, --allow-restore and --reason as you choose below")
}
