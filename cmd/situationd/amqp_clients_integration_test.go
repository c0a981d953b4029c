//go:build integration

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// buildAMQPClients returns a folder with testdata/amqp, its compiled classes, and the Spring example's jar and libraries.
func buildAMQPClients(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, from := range []string{"testdata/amqp", "../../examples/amqp"} {
		if err := os.CopyFS(dir, os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC") // for a quick start
	build := exec.CommandContext(t.Context(), "sh", "-ec", `mvn -B -q -f spring package
jar xf spring/target/checkout.jar
javac -encoding UTF-8 -cp 'BOOT-INF/lib/*' *.java`)
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the Java clients, which need Maven and a JDK: %v\n%s", err, out)
	}
	return dir
}

func pythonWithProton(t *testing.T) string {
	t.Helper()
	python := findProton(t)
	if python == "" {
		t.Fatal("python3 cannot import proton; install python3-qpid-proton")
	}
	return python
}

// playAMQP runs a script of testdata/amqp with settings such as "threads=1", and logs its lines that begin with "result:".
func playAMQP(t *testing.T, clients, script string, settings ...string) {
	t.Helper()
	s := newEmbeddedSite(t)
	s.limit = 20 * time.Minute
	s.link(pythonWithProton(t), "python3")
	own := func(name string) string { return s.ports.Replace(readText(t, "testdata/amqp/"+name+".sh")) }
	s.play("clients="+clients, strings.Join(settings, "\n"), pageFunctions(s), own("lib"), own("jobs"), own(script))
	for _, line := range regexp.MustCompile(`(?m)^result: .*`).FindAllString(readText(t, filepath.Join(s.root, "out")), -1) {
		t.Log(line)
	}
}

// pageFunctions defines a shell function page_NAME for each step of the guides.
func pageFunctions(s embeddedSite) string {
	s.t.Helper()
	inTrial := func(row string) string {
		cell := regexp.MustCompile(`\| ` + row + " \\| `(.*?)`").FindStringSubmatch(readText(s.t, applications))
		if cell == nil {
			s.t.Fatalf("the table of restarts has no row %q", row)
		}
		return cell[1]
	}
	addLogin, useLogin, _ := strings.Cut(s.commands("Logins and TLS"), "login=")
	var script strings.Builder
	for name, commands := range map[string]string{
		"trial":           s.tutorial(),
		"services":        s.commands("Build", "Describe the cluster", "Start the services"),
		"protect":         s.commands("Protect the queue"),
		"add_queue":       s.commands("Add a queue"),
		"spring":          s.commands("Spring Boot"),
		"python":          s.commands("Python"),
		"add_login":       addLogin,
		"use_login":       "login=" + useLogin,
		"max_job":         s.commands("Disconnect a hung reader"),
		"idle_timeout":    "echo " + fenced(s.t, applications, "yaml")[0],
		"restart_member":  inTrial("a member's keys"),
		"restart_daemons": inTrial("the daemons' files"),
	} {
		script.WriteString("page_" + name + "() {\n" + commands + "\n}\n")
	}
	return script.String()
}

// Real clients work as docs/applications.md describes. Each script has a site of its own.
func TestAMQPClients(t *testing.T) {
	clients := buildAMQPClients(t)
	for _, script := range []string{
		"examples", "jms", "faults", "proton", "long_job", "recipe_frozen", "recipe_blocked", "recipe_again", "recipe_healthy",
		"returns", "returning", "stop_spring", "stop_python", "silence",
	} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			playAMQP(t, clients, script)
		})
	}
	// A daemon without processor time looks at jobs late, so these two end before the other scripts start their JVMs.
	t.Run("max_job", func(t *testing.T) {
		for _, threads := range []string{"threads=1", "threads=10"} {
			t.Run(threads, func(t *testing.T) {
				t.Parallel()
				playAMQP(t, clients, "max_job", threads)
			})
		}
	})
}

// Ordinary programs survive protect --max-job. The columns of the table play in turn, because each has six JVMs.
func TestAMQPClients_Readers(t *testing.T) {
	clients := buildAMQPClients(t)
	for _, args := range [][]string{
		{"go", "build", "-o", filepath.Join(clients, "go-jobs"), "./testdata/amqp/jobs"},
		{"npm", "install", "--prefix", clients, "--ignore-scripts", "--no-audit", "--no-fund", "rhea@3.0.5"},
	} {
		if out, err := exec.CommandContext(t.Context(), args[0], args[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", args, err, out)
		}
	}
	for _, fault := range []string{"none", "long", "blocked", "frozen"} {
		t.Run(fault, func(t *testing.T) { playAMQP(t, clients, "readers", "fault="+fault) })
	}
	t.Run("pools", func(t *testing.T) { playAMQP(t, clients, "pools") })
}

// No confirmed message is lost, and the Spring example forwards each message once.
func TestAMQPClients_Kills(t *testing.T) {
	playAMQP(t, buildAMQPClients(t), "kills")
}
