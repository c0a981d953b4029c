package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// withHelper lists the architectures that get situationd-mqi. On these, Go can call IBM's library without a
// C compiler.
var withHelper = []string{"amd64", "arm64", "ppc64le"}

const (
	maintainer = "situationd maintainers <maintainers@situationd.invalid>"

	docs     = "usr/share/doc/situationd"
	examples = docs + "/examples"
	schemas  = "usr/share/situationd/schema"
	defaults = "usr/share/situationd/defaults"
	libexec  = "usr/libexec/situationd"
)

// stage is the staging directory with the files to package for one architecture.
type stage struct {
	*release
	dir string // contains root/ and changelog.Debian.gz
	// staged maps the copied files and folders of the checkout to their paths below root/.
	staged map[string]string
	// pages maps the Markdown files below root/ to their paths in the checkout.
	pages map[string]string
}

func (r *release) newStage(arch string) *stage {
	return &stage{release: r, dir: filepath.Join(r.work, arch), staged: map[string]string{}, pages: map[string]string{}}
}

func (r *release) stage(arch string) (*stage, error) {
	s := r.newStage(arch)
	steps := []func() error{
		func() error { return r.compile(arch, s.path("usr/bin/situationd"), "./cmd/situationd") },
		func() error {
			if !slices.Contains(withHelper, arch) {
				return nil
			}
			return r.compile(arch, s.path(libexec+"/situationd-mqi"), "./cmd/situationd-mqi")
		},
		s.manuals, s.completions, s.documents, s.template, func() error { return s.notices(arch) },
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// documents stages the manual, the examples and the other files that need no compiler.
func (s *stage) documents() error {
	for _, step := range []func() error{s.copies, s.news, s.links} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (s *stage) path(name string) string {
	return filepath.Join(s.dir, "root", filepath.FromSlash(name))
}

func (s *stage) write(name string, mode fs.FileMode, text []byte) error {
	file := s.path(name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(file, text, mode); err != nil {
		return err
	}
	return os.Chtimes(file, s.time, s.time)
}

// zipped writes a gzipped file, as is usual for man pages and long documents.
func (s *stage) zipped(name string, text []byte) error {
	data, err := compress(text)
	if err != nil {
		return err
	}
	return s.write(name+".gz", 0o644, data)
}

func compress(text []byte) ([]byte, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(text); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

func (s *stage) manuals() error {
	dir, err := os.MkdirTemp(s.work, "man")
	if err != nil {
		return err
	}
	if err := run(exec.Command(s.native, "man", "--to", dir)); err != nil {
		return err
	}
	pages, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(dir, page.Name()))
		if err != nil {
			return err
		}
		section := strings.TrimPrefix(filepath.Ext(page.Name()), ".")
		if err := s.zipped("usr/share/man/man"+section+"/"+page.Name(), text); err != nil {
			return err
		}
	}
	return nil
}

func (s *stage) completions() error {
	for shell, name := range map[string]string{
		"bash": "usr/share/bash-completion/completions/situationd",
		"zsh":  "usr/share/zsh/vendor-completions/_situationd",
		"fish": "usr/share/fish/vendor_completions.d/situationd.fish",
	} {
		text, err := exec.Command(s.native, "completion", shell).Output()
		if err != nil {
			return fmt.Errorf("completion %s: %w", shell, err)
		}
		if err := s.write(name, 0o644, text); err != nil {
			return err
		}
	}
	return nil
}

// copies lists the files that are copied from the checkout: the source folder, a pattern within it, and the
// destination folder.
var copies = []struct{ from, pattern, to string }{
	{"packaging/etc", "*", defaults},
	{"packaging/schema", "*.json", schemas},
	{"packaging/systemd", "*.service", "usr/lib/systemd/system"},
	{"packaging/systemd", "*.conf", examples + "/systemd"},
	{"packaging/grafana", "*.json", "usr/share/situationd/grafana"},
	{"packaging/kubernetes", "*.yaml", examples + "/kubernetes"},
	{"packaging/kubernetes", "*/*.yaml", examples + "/kubernetes"},
	{"packaging/doc", "copyright", docs},
	{"examples", "*.yaml", examples},
	{"examples", "*.yml", examples},
	{"examples", "*.mqsc", examples},
	{"examples", "*.sh", examples},
	{"examples", "amqp/*.*", examples},
	{"examples", "amqp/spring/pom.xml", examples},
	{"examples", "amqp/spring/src/main/java/shop/*", examples},
	{"examples", "client/*", examples},
	{"examples", "exec/*", examples},
	{"examples", "ibm-mq/*", examples},
	{"examples", "kubernetes/*.yaml", examples},
	{"examples", "kubernetes/*.sh", examples},
	{"examples", "openmq/*", examples},
	{"docs", "*.md", docs},
	{"docs", "*/*.md", docs},
}

// schemaLine is the comment that names a file's schema for editors.
var schemaLine = regexp.MustCompile(`(?m)^(# yaml-language-server: \$schema=)\S*/(\w+\.schema\.json)$`)

func (s *stage) copies() error {
	for _, c := range copies {
		files, err := filepath.Glob(filepath.Join(c.from, filepath.FromSlash(c.pattern)))
		if err != nil {
			return err
		}
		if len(files) == 0 {
			return fmt.Errorf("there is no %s/%s", c.from, c.pattern)
		}
		for _, file := range files {
			source := filepath.ToSlash(file)
			name := c.to + strings.TrimPrefix(source, c.from)
			if err := s.copy(source, name); err != nil {
				return err
			}
			s.staged[path.Dir(source)] = path.Dir(name) + "/"
		}
	}
	return nil
}

// copy stages one file of the checkout.
func (s *stage) copy(source, name string) error {
	text, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(source); err == nil && info.Mode()&0o100 != 0 {
		mode = 0o755
	}
	s.staged[source] = name
	if path.Ext(source) == ".md" {
		s.pages[name] = source
	}
	return s.write(name, mode, schemaLine.ReplaceAll(text, []byte("${1}/"+schemas+"/$2")))
}

// template writes the systemd template unit for hosts with several queue managers: situationd@QM2 reads
// QM2.yaml. It is derived from situationd.service, so that both units have the same restrictions.
func (s *stage) template() error {
	unit, err := os.ReadFile("packaging/systemd/situationd.service")
	if err != nil {
		return err
	}
	text := string(unit)
	for _, change := range [][2]string{
		{"queues\nDocumentation", "queues, beside %i\nDocumentation"},
		{"run --config /etc/situationd/situationd.yaml", "run --config /etc/situationd/%i.yaml"},
		{"reload --config /etc/situationd/situationd.yaml", "reload --config /etc/situationd/%i.yaml"},
	} {
		if strings.Count(text, change[0]) != 1 {
			return fmt.Errorf("situationd.service has %q not once", change[0])
		}
		text = strings.Replace(text, change[0], change[1], 1)
	}
	return s.write("usr/lib/systemd/system/situationd@.service", 0o644, []byte(text))
}

// notices writes the licences of the libraries that are linked into the programs.
func (s *stage) notices(arch string) error {
	cmd := exec.Command("go", "list", "-deps", "-f", "{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}", "./cmd/situationd", "./cmd/situationd-mqi")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	cmd.Stderr = os.Stderr
	list, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("list the libraries: %w", err)
	}
	goroot, err := output("go", "env", "GOROOT")
	if err != nil {
		return err
	}
	version, err := output("go", "env", "GOVERSION")
	if err != nil {
		return err
	}
	modules := strings.Fields(strings.ReplaceAll(strings.TrimSpace(string(list)), " ", "\t"))
	var lines []string
	for i := 0; i+2 < len(modules); i += 3 {
		lines = append(lines, strings.Join(modules[i:i+3], "\t"))
	}
	slices.Sort(lines)
	lines = append([]string{"Go\t" + version + "\t" + goroot}, slices.Compact(lines)...)
	var out bytes.Buffer
	fmt.Fprintln(&out, "The programs situationd and situationd-mqi contain these libraries.")
	for _, line := range lines {
		part := strings.Split(line, "\t")
		fmt.Fprintf(&out, "\n%s\n%s %s\n%[1]s\n", strings.Repeat("=", 80), part[0], part[1])
		if err := licences(&out, part[2]); err != nil {
			return fmt.Errorf("%s: %w", part[0], err)
		}
	}
	return s.zipped(docs+"/THIRD-PARTY-NOTICES", out.Bytes())
}

var licenceFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)([.-].*)?$`)

func licences(w io.Writer, dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	found := false
	for _, entry := range entries {
		if entry.IsDir() || !licenceFile.MatchString(entry.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return err
		}
		found = true
		fmt.Fprintf(w, "\n%s\n", bytes.TrimSpace(text))
	}
	if !found {
		return fmt.Errorf("there is no licence in %s", dir)
	}
	return nil
}

// news writes the licence, the project's changelog, and the changelog that Debian requires for each version of
// a package.
func (s *stage) news() error {
	licence, err := os.ReadFile("LICENSE")
	if err != nil {
		return err
	}
	if err := s.write("usr/share/licenses/situationd/LICENSE", 0o644, licence); err != nil {
		return err
	}
	s.pages[docs+"/changelog.gz"] = "CHANGELOG.md" // links writes it
	debian := fmt.Sprintf("situationd (%s-1) unstable; urgency=medium\n\n"+
		"  * Features, and changes that require action, are in changelog.gz.\n\n"+
		" -- %s  %s\n", s.version, maintainer, s.time.Format(time.RFC1123Z))
	return s.zipped("../changelog.Debian", []byte(debian))
}
