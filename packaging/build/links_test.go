package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	// anyLink also matches the forms that the build does not adapt: link definitions and HTML.
	anyLink       = regexp.MustCompile(`(?m)(?:\]\(|^\[[^\]]+\]: +|(?:src|href)=")([^)"\s]+)`)
	schemaLink    = regexp.MustCompile(`\$schema=(\.\S+)`)
	installedPath = regexp.MustCompile(`/(usr/share/(?:doc/)?situationd[\w/.-]*\w)`)
	fencedCode    = regexp.MustCompile("(?ms)^```.*?^```")
	heading       = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchors  = regexp.MustCompile(`[^a-z0-9_ -]`)
)

func TestManual_HasNoDeadLinks(t *testing.T) {
	t.Chdir("../..")
	r := &release{work: t.TempDir(), out: t.TempDir(), version: "1.0.0"}
	s := r.newStage("amd64")
	must(t, s.documents())
	t.Run("deb and rpm", func(t *testing.T) { // nfpm.yaml packs this tree unchanged
		files := os.DirFS(s.path(""))
		checkLinks(t, files, docs)
		for name, text := range texts(t, files, ".md", ".yaml") {
			for _, m := range installedPath.FindAllStringSubmatch(text, -1) {
				if _, err := fs.Stat(files, m[1]); err != nil {
					t.Errorf("%s names %s, which is not packaged", name, m[0])
				}
			}
		}
	})
	t.Run("tar", func(t *testing.T) {
		name, err := s.tarball("amd64")
		must(t, err)
		checkLinks(t, untar(t, read(t, os.DirFS(r.out), name)), "situationd-1.0.0-linux-amd64/docs")
	})
}

// Sites keep the alerts and example files of the last release, so the pages and sections that those name must stay.
func TestManual_HasTheLinksOfTheLastRelease(t *testing.T) {
	_, links, _ := strings.Cut(string(read(t, os.DirFS("testdata"), "released-links.txt")), "\n")
	t.Chdir("../..")
	s := (&release{work: t.TempDir(), version: "1.0.0"}).newStage("amd64")
	must(t, s.documents())
	pages := texts(t, os.DirFS(s.path(docs)), ".md")
	for link := range strings.FieldsSeq(links) {
		name, anchor, _ := strings.Cut(link, "#")
		if pages[name] == "" {
			t.Errorf("the last release names %s, but there is no such page", name)
		} else if anchor != "" && !hasAnchor(pages[name], anchor) {
			t.Errorf("the last release links to %s, but there is no such heading", link)
		}
	}
}

// checkLinks checks that the folder manual has every page, and that all relative links and their anchors exist.
func checkLinks(t *testing.T, files fs.FS, manual string) {
	t.Helper()
	pages := texts(t, files, ".md", ".gz")
	for name := range texts(t, os.DirFS("docs"), ".md") {
		if pages[path.Join(manual, name)] == "" {
			t.Errorf("docs/%s is not packaged", name)
		}
	}
	check := func(name, link string) {
		file, anchor, _ := strings.Cut(link, "#")
		target := name
		if file != "" {
			target = path.Join(path.Dir(name), file)
		}
		if _, err := fs.Stat(files, target); err != nil {
			t.Errorf("%s links to %s, which is not packaged", name, link)
		} else if anchor != "" && !hasAnchor(pages[target], anchor) {
			t.Errorf("%s links to %s, but there is no such heading", name, link)
		}
	}
	for name, text := range pages {
		for _, m := range anyLink.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(m[1], ":") {
				check(name, m[1])
			}
		}
	}
	for name, text := range texts(t, files, ".yaml", ".yml") {
		if m := schemaLink.FindStringSubmatch(text); m != nil {
			check(name, m[1])
		}
	}
}

func hasAnchor(page, anchor string) bool {
	for _, m := range heading.FindAllStringSubmatch(fencedCode.ReplaceAllString(page, ""), -1) {
		words := notInAnchors.ReplaceAllString(strings.ToLower(m[1]), "")
		if strings.ReplaceAll(words, " ", "-") == anchor {
			return true
		}
	}
	return false
}

// texts returns the files with these extensions, by path.
func texts(t *testing.T, files fs.FS, extensions ...string) map[string]string {
	t.Helper()
	found := map[string]string{}
	must(t, fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if slices.Contains(extensions, path.Ext(name)) {
			found[name] = string(read(t, files, name))
		}
		return err
	}))
	return found
}

// read returns the uncompressed content of a file.
func read(t *testing.T, files fs.FS, name string) []byte {
	t.Helper()
	data, err := fs.ReadFile(files, name)
	must(t, err)
	if path.Ext(name) != ".gz" {
		return data
	}
	zipped, err := gzip.NewReader(bytes.NewReader(data))
	must(t, err)
	data, err = io.ReadAll(zipped)
	must(t, err)
	return data
}

func untar(t *testing.T, data []byte) fs.FS {
	t.Helper()
	files, archive := fstest.MapFS{}, tar.NewReader(bytes.NewReader(data))
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		must(t, err)
		content, err := io.ReadAll(archive)
		must(t, err)
		files[header.Name] = &fstest.MapFile{Data: content}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
