package siteinit

import (
	"bytes"
	"fmt"
	"path/filepath"
)

// maxCopies limits the copies of one file.
const maxCopies = 1000

// nameCopies chooses the paths that keep the replaced files.
func (p *Plan) nameCopies() (err error) {
	h := p.host
	for i := range p.Writes {
		w := &p.Writes[i]
		if !w.needsForce && !w.needsCopy {
			continue
		}
		if w.Backup, err = h.copyPath(w.Path, w.old); err != nil {
			return err
		}
	}
	if p.losesAuthority() {
		p.stateCopy, err = h.copyPath(filepath.Join(h.Dir, stateFile), h.stored[stateFile])
	}
	return err
}

// copyPath returns the first of PATH.bak, PATH.bak.2 and so on that is free, or that has this content already.
func (h *Host) copyPath(path string, content []byte) (string, error) {
	for n := 1; n <= maxCopies; n++ {
		candidate := path + ".bak"
		if n > 1 {
			candidate = fmt.Sprintf("%s.%d", candidate, n)
		}
		if old, err := h.Read(candidate); err == nil && (old == nil || bytes.Equal(old, content)) {
			return candidate, nil
		}
	}
	return "", fmt.Errorf("%s has %d copies, and nothing was changed; delete some of %[1]s.bak.*", path, maxCopies)
}

func (h *Host) hasContent(path string, content []byte) bool {
	old, err := h.Read(path)
	return err == nil && old != nil && bytes.Equal(old, content)
}
