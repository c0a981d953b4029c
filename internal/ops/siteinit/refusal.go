package siteinit

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// RefusedError means that a run would replace what a person has written. It names every file, however many there are.
type RefusedError struct {
	// Paths are the files that only --force replaces, and Others the existing files that the run changes anyway.
	Paths, Others []string
	// Conflicts names the values that both init and a person have changed.
	Conflicts []string
	// Invalid has the Paths that init cannot edit.
	Invalid []string
	// Foreign is the path of another site's bundle, if a host without a site would replace one.
	Foreign string
	// Later is the path of a bundle with changes of the site that this host lacks.
	Later string
}

func (e *RefusedError) Error() string {
	if e.Foreign != "" {
		return fmt.Sprintf("%s is the bundle of an existing site, and nothing was changed; to join that site, run %s; --force starts a new site instead, and replaces %s",
			e.Foreign, cmdline.Own("init", "--from", e.Foreign), e.all())
	}
	if e.Later != "" {
		return fmt.Sprintf("%s has changes of the site that this host lacks, and nothing was changed; to get them, first run %s; --force drops them, and replaces %s",
			e.Later, cmdline.Own("init", "--from", e.Later), e.all())
	}
	n := len(e.Paths)
	text := fmt.Sprintf("%s %s edited, or not written by init, and nothing was changed; --force replaces %s and keeps a copy as .bak",
		strings.Join(e.Paths, ", "), wording.Agree(n, "was", "were"), wording.Agree(n, "it", "them"))
	if len(e.Invalid) > 0 {
		text += "; init cannot edit the YAML in " + strings.Join(e.Invalid, ", ")
	}
	if len(e.Conflicts) > 0 {
		text += "; with --force, your edits are kept, except those of " + strings.Join(e.Conflicts, ", ")
	}
	if len(e.Others) > 0 {
		text += "; the run also updates " + strings.Join(e.Others, ", ")
	}
	return text
}

func (e *RefusedError) all() string { return strings.Join(slices.Concat(e.Paths, e.Others), ", ") }

// refusal returns why the plan needs --force, or nil.
func (p *Plan) refusal(objection string) error {
	refused := &RefusedError{}
	startsSite := p.host.State == nil && p.restored == nil
	if startsSite && p.replacesForeignBundle() {
		refused.Foreign = p.Bundle
	}
	if p.replacesLaterBundle() {
		refused.Later = p.Bundle
	}
	for _, w := range p.Writes {
		switch {
		case w.needsForce:
			refused.Paths = append(refused.Paths, w.Path)
			refused.Conflicts = append(refused.Conflicts, w.conflicts...)
			if w.invalid {
				refused.Invalid = append(refused.Invalid, w.Path)
			}
		case w.old != nil:
			refused.Others = append(refused.Others, w.Path)
		}
	}
	if objection == "" && len(refused.Paths) == 0 {
		return nil
	}
	refused.Paths = append(refused.Paths, p.damaged...)
	refused.Invalid = append(refused.Invalid, p.damaged...)
	for _, name := range StateFiles() {
		if p.host.stored[name] != nil { // a run that changes anything writes both
			refused.Others = append(refused.Others, filepath.Join(p.host.Dir, name))
		}
	}
	if p.losesAuthority() && objection != "" {
		objection += "; this host would give up its site's certificate authority, and keep a copy in " + p.stateCopy
	}
	switch {
	case objection == "":
		return refused
	case refused.all() == "":
		return fmt.Errorf("%s; nothing was changed", objection)
	}
	return fmt.Errorf("%s; nothing was changed; --force replaces %s", objection, refused.all())
}
