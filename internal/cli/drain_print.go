package cli

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxDrainNotes limits each list of notes about queues. -o json has all.
const maxDrainNotes = 20

// drainReport is the output of drain.
type drainReport struct {
	*apitype.DrainState
	DryRun bool `json:"dry_run"`

	wantsEmpty bool
}

// print prints the state. With plan, it adds what a drain would do.
func (r *drainReport) print(w io.Writer, format string, plan bool) error {
	if format == "json" {
		return writeJSON(w, r)
	}
	var b bytes.Buffer
	if len(r.Remaining) > 0 {
		t := cmdutil.NewTable(cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "CURDEPTH"}, cmdutil.Column{Head: "WHY", Wrap: true})
		for _, q := range r.Remaining {
			t.Add(q.Queue, count(q.Depth), q.Why)
		}
		width, _ := cmdutil.TerminalSize(w)
		_ = t.Write(&b, width) // writing to a buffer cannot fail
	}
	if len(r.Overridden) == 0 {
		writeDrainNotes(&b, "at risk", r.Risks)
	}
	writeDrainNotes(&b, "overridden by --force", r.Overridden)
	writeDrainNotes(&b, "waiting", r.Waiting)
	writeDrainNotes(&b, "note", slices.Concat(r.Notes, r.Senders))
	writeDrainNotes(&b, "unchecked", groupUnchecked(r.Unchecked))
	awaited := "its cluster queues and transmission queues"
	if r.wantsEmpty {
		awaited = "all its queues"
	}
	switch {
	case r.Safe:
		fmt.Fprintf(&b, "%s is drained, and safe to stop. Afterwards: %s\n", r.QMgr, cmdline.For(r.QMgr, "drain", "--undo"))
	case plan && len(r.Active) > 0:
		fmt.Fprintf(&b, "drain will suspend %s in %s, and wait until %s are empty.\n", r.QMgr, wording.Series(r.Active), awaited)
	case plan:
		fmt.Fprintf(&b, "%s is suspended already. drain will wait until %s are empty.\n", r.QMgr, awaited)
	}
	_, err := b.WriteTo(w)
	return err
}

func writeDrainNotes(b *bytes.Buffer, label string, notes []apitype.DrainNote) {
	for _, n := range notes[:min(len(notes), maxDrainNotes)] {
		fmt.Fprintf(b, "%s: %s\n", label, cmdutil.OneLine(n.String()))
	}
	if more := len(notes) - maxDrainNotes; more > 0 {
		fmt.Fprintf(b, "%s: %d more; -o json has all\n", label, more)
	}
}

// groupUnchecked returns one note for each reason.
func groupUnchecked(members []apitype.DrainUnchecked) (notes []apitype.DrainNote) {
	byReason := map[string][]string{}
	for _, m := range members {
		byReason[m.Why] = append(byReason[m.Why], m.QMgr)
	}
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		names := wording.List(byReason[why], maxDrainNotes)
		if len(byReason[why]) > 1 {
			names = "each of " + names
		}
		notes = append(notes, apitype.DrainNote{Text: names + " " + why})
	}
	return notes
}

// undoPlan is the output of drain --undo --dry-run.
type undoPlan struct {
	QMgr    string           `json:"qmgr"`
	DryRun  bool             `json:"dry_run"`
	Drained *apitype.Drained `json:"drained"`
}

func (p *undoPlan) print(w io.Writer, format string) error {
	if format == "json" {
		return writeJSON(w, p)
	}
	text := "is not drained."
	if d := p.Drained; d != nil && len(d.Clusters) > 0 {
		text = "is " + d.Summary() + ". --undo will resume it in " + wording.Series(d.Clusters) + "."
	} else if d != nil {
		text = "is " + d.Summary() + ". --undo will end the drain, which has suspended nothing."
	}
	_, err := fmt.Fprintln(w, p.QMgr, cmdutil.OneLine(text))
	return err
}

func printUndone(w io.Writer, format string, u *apitype.DrainUndone) error {
	if format == "json" {
		return writeJSON(w, u)
	}
	text := u.QMgr + " is not drained; nothing was changed\n"
	if len(u.Resumed) > 0 {
		text = u.QMgr + " is resumed in " + wording.Series(u.Resumed) + "\n" +
			"Until their next sample, the other members may still report its queues as unprotected.\n"
	} else if u.WasDrained {
		text = "the drain of " + u.QMgr + " has ended\n"
	}
	if n := len(u.Lowered); n > 0 {
		text += wording.List(u.Lowered, maxDrainNotes) + wording.Agree(n, " stays lowered until its rule finds a working reader\n", " stay lowered until their rules find working readers\n")
	}
	if len(u.Suspended) > 0 {
		text += fmt.Sprintf("%s stays suspended in %s, where a person or a rule has suspended it\n", u.QMgr, wording.Series(u.Suspended))
	}
	_, err := io.WriteString(w, text)
	return err
}
