package main

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"gopkg.in/yaml.v3"
)

func packagingFile(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "packaging", name))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// unitSettings returns the words of each setting's last assignment.
func unitSettings(t *testing.T, files ...string) map[string][]string {
	t.Helper()
	settings := map[string][]string{}
	for _, file := range files {
		for line := range strings.Lines(string(packagingFile(t, "systemd/"+file))) {
			if key, value, ok := strings.Cut(line, "="); ok {
				settings[key] = strings.Fields(value)
			}
		}
	}
	return settings
}

func TestUnits_RestartAfterACrashAndHideNoProcess(t *testing.T) {
	t.Parallel()
	for _, unit := range []string{"situationd.service", "situationd-qmgr@.service", "situationd-cluster@.service"} {
		s := unitSettings(t, unit)
		// A Go program exits with status 2 after a panic, and after the SIGABRT from systemd's watchdog.
		if !slices.Equal(s["Restart"], []string{"on-failure"}) || slices.Contains(s["RestartPreventExitStatus"], "2") {
			t.Errorf("%s is not restarted after a crash", unit)
		}
		if s["ProtectProc"] != nil {
			t.Errorf("%s hides the processes of other users", unit)
		}
	}
	if s := unitSettings(t, "situationd.service", "ibm-mq.conf"); !slices.Contains(s["ReadWritePaths"], "/tmp") || s["ProtectHome"][0] == "yes" {
		t.Error("with ibm-mq.conf, programs of rules cannot write /tmp or read /home")
	}
}

// podSpec has the fields of a pod that these tests need. The module packaging/kubernetes
// checks the manifests against all types of Kubernetes.
type podSpec struct {
	Security   map[string]any  `yaml:"securityContext"`
	Init       []containerSpec `yaml:"initContainers"`
	Containers []containerSpec
}

type containerSpec struct {
	Name      string
	Image     string
	Command   []string
	Security  map[string]any `yaml:"securityContext"`
	Startup   any            `yaml:"startupProbe"`
	Readiness any            `yaml:"readinessProbe"`
	Liveness  any            `yaml:"livenessProbe"`
}

var (
	sidecarManifests = []string{"sidecar.yaml", "kustomize/sidecar.yaml"}
	daemonManifests  = append([]string{"deployment.yaml"}, sidecarManifests...)
)

func podOf(t *testing.T, manifest string) podSpec {
	t.Helper()
	documents := yaml.NewDecoder(bytes.NewReader(packagingFile(t, "kubernetes/"+manifest)))
	for {
		var doc struct {
			Spec struct{ Template struct{ Spec podSpec } }
		}
		if err := documents.Decode(&doc); errors.Is(err, io.EOF) {
			t.Fatalf("%s has no pod", manifest)
		} else if err != nil {
			t.Fatalf("%s: %v", manifest, err)
		}
		if pod := doc.Spec.Template.Spec; len(pod.Containers) > 0 {
			return pod
		}
	}
}

func TestManifests_LeaveUserAndGroupToOpenShift(t *testing.T) {
	t.Parallel()
	for _, manifest := range append([]string{"kustomize/queue-manager.yaml"}, daemonManifests...) {
		pod := podOf(t, manifest)
		for _, c := range slices.Concat(pod.Init, pod.Containers) {
			for _, key := range []string{"runAsUser", "runAsGroup", "fsGroup", "supplementalGroups", "seLinuxOptions", "privileged"} {
				if pod.Security[key] != nil || c.Security[key] != nil {
					t.Errorf("%s: container %s has %s", manifest, c.Name, key)
				}
			}
		}
	}
}

// daemon returns the container situationd, which is the last one.
func (p podSpec) daemon() containerSpec { return p.Containers[len(p.Containers)-1] }

func TestManifests_NameThePushedImageAndFSGroup(t *testing.T) {
	t.Parallel()
	page := readText(t, "../../docs/kubernetes.md")
	for _, manifest := range daemonManifests {
		if image := podOf(t, manifest).daemon().Image; !strings.Contains(page, "podman push "+image+"\n") {
			t.Errorf("%s names the image %s, which the manual does not push", manifest, image)
		}
		if !bytes.Contains(packagingFile(t, "kubernetes/"+manifest), []byte("fsGroup: 0")) {
			t.Errorf("%s lacks the line for volumes that only root can write to", manifest)
		}
	}
}

// The next kubectl apply would undo these commands.
func TestManifests_TheManualChangesNoLiveObject(t *testing.T) {
	t.Parallel()
	page := readText(t, "../../docs/kubernetes.md")
	for _, command := range []string{"kubectl patch", "kubectl edit", "kubectl set"} {
		if strings.Contains(page, command) {
			t.Errorf("docs/kubernetes.md has %s", command)
		}
	}
}

// copyLibrary runs the init container's command on folders below root, as a user who
// cannot overwrite read-only files.
func copyLibrary(root string, c containerSpec) ([]byte, error) {
	script := strings.NewReplacer("/opt/mqm", root+"/mqm", "/library", root+"/library").Replace(c.Command[2])
	cmd := exec.Command(c.Command[0], c.Command[1], script)
	cmd.Dir = "/"
	if os.Getuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 1001}}
	}
	return cmd.CombinedOutput()
}

// setModes sets the permissions of everything below root.
func setModes(root string, mode fs.FileMode) error {
	return filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Chmod(path, mode))
	})
}

func TestManifests_CopyTheWholeLibraryTwice(t *testing.T) {
	t.Parallel()
	files := []string{"lib64/libmqm_r.so", "lib/iconv/a.tbl", "msg/en_US/amq.cat", "gskit9/lib64/libgsk9ssl_64.so", "samp/ccsid.tbl", "licenses/status.dat"}
	for _, manifest := range daemonManifests {
		root := t.TempDir()
		t.Cleanup(func() { _ = setModes(root, 0o777) }) // if this fails, removing the folder reports it
		err := os.Mkdir(root+"/library", 0o777)
		for _, file := range files {
			path := filepath.Join(root, "mqm", file)
			err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, nil, 0o666))
		}
		if err = errors.Join(err, setModes(filepath.Dir(root), 0o777), setModes(root+"/mqm", 0o555)); err != nil {
			t.Fatal(err)
		}
		for run := range 2 {
			out, err := copyLibrary(root, podOf(t, manifest).Init[0])
			if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EINVAL) {
				t.Skipf("cannot change the user: %v", err)
			}
			if err != nil || len(out) > 0 {
				t.Errorf("%s: run %d: %v\n%s", manifest, run+1, err, out)
			}
		}
		for _, file := range files {
			if _, err := os.Stat(filepath.Join(root, "library", file)); err != nil {
				t.Errorf("%s: %v", manifest, err)
			}
		}
	}
}

func TestManifests_GrantTheExamplesAuthoritiesForTheLibrary(t *testing.T) {
	t.Parallel()
	want, needed := "", false
	for line := range strings.Lines(string(packagingFile(t, "../examples/ibm-mq-authorities.mqsc"))) {
		if strings.HasPrefix(line, "* [") {
			needed = strings.HasPrefix(line, "* [mqi")
		} else if needed && line[0] != '*' && line != "\n" {
			want += "    " + strings.ReplaceAll(line, "GROUP('sitd')", "PRINCIPAL('sitd')")
		}
	}
	if want == "" || !bytes.Contains(packagingFile(t, "kubernetes/sidecar.yaml"), []byte(want+"---")) {
		t.Errorf("situationd.mqsc in packaging/kubernetes/sidecar.yaml must end with:\n%s", want)
	}
}
