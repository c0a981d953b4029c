package siteinit

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/textfile"
)

// Write is the change of one file.
type Write struct {
	Path string `json:"path"`
	// Backup is the path that gets the content of an edited file.
	Backup string `json:"backup,omitempty"`
	Remove bool   `json:"remove,omitempty"`
	// Merged marks an edited file in which init changes single values. It keeps its owner and mode.
	Merged bool `json:"merged,omitempty"`

	data, old []byte
	access    access
	// needsForce marks a write that loses an edit. conflicts names the values, unless it is the whole file.
	needsForce bool
	conflicts  []string
	// needsCopy marks a write that keeps the old content although it needs no --force.
	needsCopy bool
	// invalid marks a file that init cannot edit.
	invalid bool
}

const (
	// unfinished marks an entry of Written whose run has not ended. A daemon with such a file still needs its restart.
	unfinished = "unfinished"
	// seedSum stands for the checksum of a seed. Its text may change with the release, which is no reason for a restart.
	seedSum = "seed"
)

// addFiles decides what happens to each file.
func (p *Plan) addFiles(force bool) error {
	earlier := p.earlierTexts()
	for _, f := range p.next.files(&p.host.Place) {
		if err := p.addFile(f, earlier[f.name], force); err != nil {
			return err
		}
	}
	// A purge removes the files in Written, so those of a former daemon stay in it.
	for _, name := range slices.Sorted(maps.Keys(p.during)) {
		if p.next.Written[name] != nil {
			continue
		}
		if err := p.addFormerFile(name); err != nil {
			return err
		}
	}
	return nil
}

// earlierTexts returns what init may have written into each file before. The history is the best source. Without one
// of this host, as after a restore, the stored site gives the texts.
func (p *Plan) earlierTexts() map[string][]string {
	h, texts := p.host, map[string][]string{}
	add := func(s *State) {
		for _, f := range s.files(&h.Place) {
			texts[f.name] = append(texts[f.name], f.text)
		}
	}
	if h.History != nil {
		add(h.History)
	}
	if stored := cmp.Or(h.History, h.State, p.restored); stored != nil {
		unknown := func(d Daemon) bool { return stored.Site.Member(d.QMgr) == nil }
		site := stored.Site
		if h.State != nil && h.State.Site.ID == site.ID {
			site.Keys = h.State.Site.Keys
		}
		add(&State{Site: site, Daemons: slices.DeleteFunc(slices.Clone(p.Daemons), unknown)})
	}
	return texts
}

func (p *Plan) addFile(f file, earlier []string, force bool) error {
	path, sum := filepath.Join(p.host.Dir, f.name), checksum([]byte(f.text))
	if f.seed {
		sum = seedSum
	}
	if p.next.Written[f.name] != nil {
		return fmt.Errorf("a queue manager's configuration file would be %s, which has another use; name only the other queue managers with --qmgr, and set this one up by hand", path)
	}
	old, err := p.host.Read(path)
	if err != nil {
		return err
	}
	p.next.Written[f.name] = []string{sum}
	p.contents[f.name] = old
	written := p.during[f.name]
	absent := old == nil || (!f.seed && isDefault(f.name, old))
	isText := func(text string) bool {
		if filepath.Ext(f.name) == ".pem" && samePEM(old, []byte(text)) {
			return servedCertificate(old).Equal(servedCertificate([]byte(text)))
		}
		return string(old) == text
	}
	w := &Write{Path: path, data: []byte(f.text), old: old, access: f.access}
	switch {
	case absent:
		written = nil // the history may be that of a host which was rebuilt since
	case isText(f.text), f.seed && !f.given:
		w = nil
	case slices.Contains(written, checksum(old)), slices.ContainsFunc(earlier, isText):
	case f.given:
		w.needsCopy = true
	case len(written) == 0 && (len(earlier) == 0 || !hasHeading(old, f.text)):
		w.needsForce = true
	default:
		if _, err := textfile.Decode(old); err != nil && !force && filepath.Ext(f.name) == ".yaml" {
			return fmt.Errorf("read %s: %w", path, err)
		}
		w = p.changeEdited(w, f, earlier, force)
	}
	if w != nil {
		p.Writes = append(p.Writes, *w)
		p.contents[f.name] = w.data
	}
	if w != nil || len(written) == 0 {
		p.during[f.name] = append(slices.Clone(written), sum, unfinished)
	}
	return nil
}

// hasHeading reports whether a file still has the first comments of init's text.
func hasHeading(old []byte, text string) bool {
	heading := ""
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, "#") {
			break
		}
		heading += line
	}
	return heading != "" && bytes.HasPrefix(old, []byte(heading))
}

// changeEdited returns the write for a file of init that a person has edited, or nil if the file stays.
func (p *Plan) changeEdited(w *Write, f file, earlier []string, force bool) *Write {
	base := f.text
	if len(earlier) > 0 {
		base = earlier[0]
	} else if sums := p.during[f.name]; !slices.Contains(sums, checksum(w.data)) || slices.Contains(sums, unfinished) {
		w.needsForce = true // the text is new, and the earlier one is unknown
		return w
	}
	hasNews := base != f.text
	if filepath.Ext(f.name) != ".yaml" {
		if hasNews {
			w.needsForce = true
			return w
		}
		p.notef("%s was edited, and stays as it is.", w.Path)
		return nil
	}
	merged, conflicts, err := mergeText(base, f.text, w.old)
	switch {
	case err != nil && !hasNews && !force:
		p.notef("%s is empty or not valid YAML, and stays as it is. --force replaces it.", w.Path)
		p.damaged = append(p.damaged, w.Path)
		return nil
	case err != nil:
		w.needsForce = true
		w.invalid = true
	case merged == nil:
		p.notef("%s was edited, and stays as it is.", w.Path)
		return nil
	default:
		w.data = merged
		w.Merged = true
		w.conflicts = conflicts
		w.needsForce = len(conflicts) > 0
	}
	return w
}

// addFormerFile handles a file that init wrote and that the host no longer needs.
func (p *Plan) addFormerFile(name string) error {
	path := filepath.Join(p.host.Dir, name)
	old, err := p.host.Read(path)
	if err != nil || old == nil {
		return err
	}
	obsolete := filepath.Base(name) == foldersDropIn || (slices.Contains(authorityFiles(), name) && p.givesUpAuthority())
	isUnedited := slices.Contains(p.during[name], checksum(old))
	if p.host.clients != nil && filepath.IsLocal(name) {
		obsolete = true
		isUnedited = isUnedited || isDefault(filepath.Base(name), old)
	}
	if obsolete && isUnedited {
		p.Writes = append(p.Writes, Write{Path: path, Remove: true, old: old})
		return nil
	}
	if p.host.clients != nil {
		p.notef("%s is no longer used. init does not delete it, because it has content of your own.", path)
	}
	p.next.Written[name] = slices.DeleteFunc(slices.Clone(p.during[name]), func(sum string) bool { return sum == unfinished })
	return nil
}

// givesUpAuthority reports whether this was a first host, and now joins another one. A first host that has only lost
// init.json keeps the operator's login.
func (p *Plan) givesUpAuthority() bool {
	h, site := p.host, &p.next.Site
	if p.next.Authority != nil {
		return false
	}
	if p.losesAuthority() {
		return true
	}
	return h.History != nil && (h.History.Site.ID != site.ID || h.History.Site.FirstHost != site.FirstHost)
}

// addBundle adds the bundle on the first host.
func (p *Plan) addBundle(path string) error {
	h, name := p.host, filepath.Base(path)
	p.Bundle = path
	inUse := p.next.Written[name] != nil || name == stateFile || name == historyFile
	if filepath.Dir(path) == h.Dir && inUse {
		return fmt.Errorf("%s is a configuration file; name another file with --bundle", path)
	}
	data, err := p.next.Site.bundle()
	if err != nil {
		return err
	}
	old, err := h.Read(path)
	if err != nil || bytes.Equal(old, data) {
		return err
	}
	w := Write{Path: path, data: data, old: old, access: rootOnly}
	if old != nil {
		site, err := parseBundle(old)
		if err == nil {
			p.replacedBundle = site
		}
		w.needsForce = err != nil || p.replacesForeignBundle() || p.replacesLaterBundle()
	}
	p.Writes = append(p.Writes, w)
	return nil
}

func (p *Plan) replacesForeignBundle() bool {
	return p.replacedBundle != nil && p.replacedBundle.ID != p.next.Site.ID
}

// replacesLaterBundle reports whether the old bundle has changes of this site that the new one lacks.
func (p *Plan) replacesLaterBundle() bool {
	old, site := p.replacedBundle, &p.next.Site
	if old == nil || old.ID != site.ID {
		return false
	}
	return old.Serial > site.Serial || haveForked(old, site)
}

// daemonSettings returns a configuration file as it will be, or nil if it is not valid YAML.
func (p *Plan) daemonSettings(d *Daemon) *yaml.Node {
	text, _ := textfile.Decode(p.contents[d.File()])
	return parseYAML(text)
}
