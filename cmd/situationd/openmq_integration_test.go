//go:build integration

package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// The OpenMQ that the tests run, and the plugin with which Maven fetches it.
const (
	openMQArtifact = "org.glassfish.mq:mq-distribution:6.7.0:zip"
	openMQSum      = "6589544812e227878687668225f56f32496c79c06869f1b2602e0be5f0ba4249"
	mavenCopy      = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy"
)

var (
	openMQCluster = flag.Bool("openmq.cluster", false, "run three OpenMQ brokers in a new network namespace")
	openMQHome    = flag.String("openmq.home", "", "set by TestOpenMQCluster for its run inside the namespace")
)

// TestIntegration_OpenMQ watches one real broker with examples/openmq. It needs Maven and a JDK.
// It is not parallel: starting JVMs would starve the scripts that measure times.
func TestIntegration_OpenMQ(t *testing.T) {
	runOpenMQ(t, "broker.txtar", "127.0.0.1", installOpenMQ(t))
}

// TestOpenMQCluster watches three brokers. Clustered brokers refuse 127.* addresses, so the test reruns itself
// in a network namespace whose loopback device has an additional address.
func TestOpenMQCluster(t *testing.T) {
	const address = "10.77.9.1"
	switch {
	case *openMQHome != "":
		runOpenMQ(t, "cluster.txtar", address, *openMQHome)
	case *openMQCluster:
		out, err := exec.Command("unshare", "--map-root-user", "--net", "sh", "-ec",
			"ip link set lo up; ip address add "+address+`/32 dev lo; exec "$@"`, "sh",
			os.Args[0], "-test.run=^"+t.Name()+"$", "-openmq.home="+installOpenMQ(t)).CombinedOutput()
		if err != nil {
			t.Fatalf("in the network namespace: %v\n%s", err, out)
		}
	default:
		t.Skip("make openmq runs it")
	}
}

// installOpenMQ unpacks OpenMQ, compiles the test's client into it, and returns the folder.
func installOpenMQ(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for attempt := 1; ; attempt++ {
		mvn := exec.Command("mvn", "-B", "-q", "-U", mavenCopy, "-Dartifact="+openMQArtifact, "-DoutputDirectory="+dir, "-Dmdep.stripVersion")
		mvn.Dir = dir
		out, err := mvn.CombinedOutput()
		if err == nil {
			break
		}
		if attempt == 3 {
			t.Fatalf("fetch %s with Maven: %v\n%s", openMQArtifact, err, out)
		}
	}
	packed, err := os.ReadFile(filepath.Join(dir, "mq-distribution.zip"))
	if err != nil {
		t.Fatal(err)
	}
	if sum := fmt.Sprintf("%x", sha256.Sum256(packed)); sum != openMQSum {
		t.Fatalf("%s has the checksum %s, want %s", openMQArtifact, sum, openMQSum)
	}
	files, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err == nil {
		err = os.CopyFS(dir, files)
	}
	if err != nil {
		t.Fatal(err)
	}
	home := filepath.Join(dir, "mq")
	if out, err := exec.Command("javac", "-cp", home+"/lib/*", "-d", home, "testdata/openmq/Client.java").CombinedOutput(); err != nil {
		t.Fatalf("javac: %v\n%s", err, out)
	}
	return home
}

// runOpenMQ runs a script of testdata/openmq. It adds mq.sh, which starts brokers, clients and daemons.
func runOpenMQ(t *testing.T, script, address, home string) {
	p := scriptParams("")
	p.Files = []string{filepath.Join("testdata", "openmq", script)}
	setup := p.Setup
	p.Setup = func(e *testscript.Env) error {
		if err := setup(e); err != nil {
			return err
		}
		text, err := os.ReadFile("testdata/openmq/mq.sh")
		if err != nil {
			return err
		}
		text = fmt.Appendf(nil, "host=%q home=%q examples=%q\n%s", address, home, e.Getenv("EXAMPLES"), text)
		return os.WriteFile(filepath.Join(e.WorkDir, "mq.sh"), text, 0o600)
	}
	testscript.Run(t, p)
}
