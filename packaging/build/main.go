// Command build creates the packages of situationd: deb, rpm and tar.gz for each architecture, with all files
// that a host needs. Run it in the checkout:
//
//	make packages
//
// It is a separate module, so that situationd does not depend on nfpm.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// targets lists the Linux architectures that IBM MQ runs on.
const targets = "amd64,arm64,ppc64le,s390x"

// release contains the settings that all packages of one run share.
type release struct {
	root    string // the root of the checkout
	out     string
	version string
	time    time.Time // the commit time, so that the same sources give the same packages
	native  string    // situationd built for this machine, to generate man pages and completions
	work    string
}

func main() {
	root := flag.String("root", "../..", "the checkout")
	out := flag.String("out", "dist", "folder for the packages, relative to the checkout")
	archs := flag.String("arch", targets, "architectures, separated by commas")
	formats := flag.String("format", "deb,rpm,tar.gz", "formats, separated by commas; image is the folder that the Containerfiles build from")
	version := flag.String("version", "", "version (default: the number in CHANGELOG.md, as situationd version prints it)")
	flag.Parse()
	if err := build(*root, *out, *version, strings.Split(*archs, ","), strings.Split(*formats, ",")); err != nil {
		fmt.Fprintln(os.Stderr, "packages:", err)
		os.Exit(1)
	}
}

func build(root, out, version string, archs, formats []string) (err error) {
	r := release{version: strings.TrimPrefix(version, "v")}
	if r.root, err = filepath.Abs(root); err != nil {
		return err
	}
	if err = os.Chdir(r.root); err != nil { // paths in nfpm.yaml are relative to the root
		return err
	}
	if r.out, err = filepath.Abs(out); err != nil {
		return err
	}
	if err = os.MkdirAll(r.out, 0o755); err != nil {
		return err
	}
	if err = r.date(); err != nil {
		return err
	}
	if r.work, err = os.MkdirTemp("", "situationd-packages"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.work)) }()
	r.native = filepath.Join(r.work, "situationd")
	if err = r.compile("", r.native, "./cmd/situationd"); err != nil {
		return err
	}
	if err = r.number(); err != nil {
		return err
	}
	for _, arch := range archs {
		if err := r.pack(arch, formats); err != nil {
			return fmt.Errorf("%s: %w", arch, err)
		}
	}
	return r.sums()
}

// date sets the time of the release from the last commit.
func (r *release) date() error {
	seconds, err := output("git", "log", "-1", "--format=%ct")
	if err != nil {
		return fmt.Errorf("the checkout has no commit: %w", err)
	}
	if epoch := os.Getenv("SOURCE_DATE_EPOCH"); epoch != "" {
		seconds = epoch
	}
	unix, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return fmt.Errorf("time of the sources: %w", err)
	}
	r.time = time.Unix(unix, 0).UTC()
	return nil
}

// number sets the version to the one that the program prints, as deb and rpm write it. There, a tilde sorts before
// the release.
func (r *release) number() error {
	text, err := output(r.native, "version", "-o", "json")
	if err != nil {
		return fmt.Errorf("situationd version: %w", err)
	}
	var printed struct{ Version string }
	if err := json.Unmarshal([]byte(text), &printed); err != nil {
		return fmt.Errorf("situationd version: %w", err)
	}
	if strings.HasSuffix(printed.Version, "-dev") { // in a linked worktree, Go does not record the commit
		commit, err := output("git", "rev-parse", "--short=8", "HEAD")
		if err != nil {
			return fmt.Errorf("read the commit: %w", err)
		}
		printed.Version += "." + r.time.Format("20060102150405") + ".g" + commit
	}
	r.version = strings.Replace(printed.Version, "-", "~", 1)
	if r.version[0] < '0' || r.version[0] > '9' || strings.ContainsAny(r.version, "- /") {
		return fmt.Errorf("%s is not a version; write for example 1.2.0 or 1.2.0-rc1", r.version)
	}
	return nil
}

func output(name string, args ...string) (string, error) {
	text, err := exec.Command(name, args...).Output()
	return strings.TrimSpace(string(text)), err
}

func run(cmd *exec.Cmd) error {
	cmd.Stderr = os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", strings.Join(cmd.Args, " "), err)
	}
	return nil
}

// compile builds a Go program, for this machine if arch is empty.
func (r *release) compile(arch, to, what string) error {
	cmd := exec.Command("go", "build", "-trimpath", "-buildvcs=true", "-ldflags", "-s -w -X main.buildVersion="+r.version, "-o", to, what)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	if arch != "" {
		cmd.Env = append(cmd.Env, "GOOS=linux", "GOARCH="+arch)
	}
	return run(cmd)
}
