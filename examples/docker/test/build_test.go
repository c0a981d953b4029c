package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const repository = "../../.."

func TestAllServicesBuildFromTheRepository(t *testing.T) {
	root, err := filepath.Abs(repository)
	if err != nil {
		t.Fatal(err)
	}
	for name, s := range services(t, "") {
		if s.Build == nil || s.Build.Context != root || s.Build.Dockerfile != "examples/docker/Dockerfile" {
			t.Errorf("%s builds %+v", name, s.Build)
		}
		// No bind mounts: IBM's user may be unable to read a host file with its mode and owner.
		for _, v := range s.Volumes {
			if v.Type != "volume" {
				t.Errorf("%s mounts %s of the host", name, v.Source)
			}
		}
	}
}

// The golang image does not download a newer toolchain, so it must match go.mod.
func TestGoImageHasTheReleaseOfTheModule(t *testing.T) {
	contains(t, "Dockerfile", "/golang:%s AS build", find(t, "../../go.mod", `\ngo (\d+\.\d+)`)[0])
}

func TestDockerfileCopiesAllSourcesOfThePrograms(t *testing.T) {
	var copied []string
	for _, line := range regexp.MustCompile(`(?m)^COPY (?:--chown=\S+ )?([^-].*) (\S+)$`).FindAllStringSubmatch(read(t, "Dockerfile"), -1) {
		for source := range strings.FieldsSeq(line[1]) {
			files, err := filepath.Glob(filepath.Join(repository, source))
			if err != nil || len(files) == 0 {
				t.Errorf("the repository has no %s", source)
			}
			// Count only sources that keep their relative path. The example's own files have an absolute target.
			if filepath.Dir(source) == filepath.Clean(line[2]) {
				copied = append(copied, files...)
			}
		}
	}
	const format = `{{if and .Module .Module.Main}}{{$dir := slice .ImportPath (len .Module.Path)}}
		{{range .GoFiles}} {{$dir}}/{{.}}{{end}} {{range .EmbedFiles}} {{$dir}}/{{.}}{{end}}{{end}}`
	programs := strings.Fields(find(t, "Dockerfile", `RUN CGO_ENABLED=0 go build .* -o \S+ (.*)`)[0])
	list := exec.CommandContext(t.Context(), "go", append([]string{"list", "-deps", "-f", format}, programs...)...)
	list.Dir, list.Env, list.Stderr = repository, append(os.Environ(), "CGO_ENABLED=0"), t.Output()
	out, err := list.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list: %v", err)
	}
	for name := range strings.FieldsSeq(string(out)) {
		file := repository + name
		if !slices.ContainsFunc(copied, func(c string) bool { return file == c || strings.HasPrefix(file, c+"/") }) {
			t.Errorf("the build lacks %s", file)
		}
	}
}
