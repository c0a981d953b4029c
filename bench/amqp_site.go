package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// site owns the folder and the processes of one contender. The caller must call stop.
type site struct {
	situationd, release, jms, dir string
	processes                     map[string]*process
	pipes                         []*os.File
}

func (r *amqpRun) newSite(name string) (*site, error) {
	s := &site{situationd: r.situationd, release: r.release, jms: r.jms, dir: filepath.Join(r.dir, name), processes: make(map[string]*process)}
	return s, os.Mkdir(s.dir, 0o700)
}

// withRelease returns a view of the site whose commands run the last release. Both have the same folder and processes.
func (s *site) withRelease() *site {
	view := *s
	view.situationd = s.release
	return &view
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

// stop kills the processes, and saves the output of each as NAME.log.
func (s *site) stop() error {
	var errs []error
	for name, p := range s.processes {
		if !p.hasEnded() {
			p.kill()
		}
		errs = append(errs, os.WriteFile(s.path(name+".log"), []byte(p.out.String()), 0o600))
	}
	for _, pipe := range s.pipes {
		pipe.Close()
	}
	return errors.Join(errs...)
}

func (s *site) env() []string {
	return []string{"SITUATIOND_DATA=" + s.path("data"), "SITUATIOND_CONFIG_DIR=" + s.path("etc")}
}

// startVerb starts a command of situationd that runs until the site stops.
func (s *site) startVerb(name string, args ...string) (*process, error) {
	p, err := startProcess(s.env(), s.situationd, args...)
	if err == nil {
		s.processes[name] = p
	}
	return p, err
}

// runVerb runs a command of situationd to its end.
func (s *site) runVerb(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, readyMax)
	defer cancel()
	cmd := exec.CommandContext(ctx, s.situationd, args...)
	cmd.Dir = s.dir // init writes site.tar there
	cmd.Env = append(os.Environ(), s.env()...)
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("situationd %s: %w\n%s", strings.Join(args, " "), err, text)
	}
	return nil
}

// retryVerb repeats a command until it succeeds or readyMax has passed.
func (s *site) retryVerb(ctx context.Context, args ...string) error {
	deadline := time.Now().Add(readyMax)
	for {
		err := s.runVerb(ctx, args...)
		if err == nil || time.Now().After(deadline) {
			return err
		}
		if err := pause(ctx, time.Second); err != nil {
			return err
		}
	}
}

func (s *site) startQueueManager(ctx context.Context, name, amqp string, mqsc ...string) (*process, error) {
	script := s.path(name + ".mqsc")
	if err := os.WriteFile(script, []byte(strings.Join(mqsc, "\n")+"\n"), 0o600); err != nil {
		return nil, err
	}
	p, err := s.startVerb(name, "strmqm", name, "--create", "--mqsc", script, "--listen", "none", "--amqp", amqp)
	if err != nil {
		return nil, err
	}
	return p, p.until(ctx, name, func() bool { return p.out.contains("ready " + name) })
}

// startArtemis starts the broker for addresses[member] in its own JVM. Several addresses form a cluster.
func (s *site) startArtemis(ctx context.Context, member int, queues, addresses, jvmOptions []string) (*jvm, error) {
	name := fmt.Sprintf("artemis%d", member+1)
	args := append([]string{"-Xmx2g", "-Dorg.slf4j.simpleLogger.log.org.apache.activemq.audit=off"}, jvmOptions...)
	args = append(args, "bench.Artemis", s.path(name), strings.Join(queues, ","), addresses[member], strings.Join(addresses, ","))
	return s.startJVM(ctx, name, "artemis", args...)
}
