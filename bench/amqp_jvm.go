package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// answerMax limits the time for a JVM's start, and for each of its commands.
const answerMax = 3 * time.Minute

// jvm is a Java program of jms/. It prints one line when it is ready, and one for each line of input.
type jvm struct {
	*process
	name     string
	commands io.Writer
	answers  *bufio.Scanner
}

// startJVM runs java with the class path of a Maven module, and waits until the program is ready.
func (s *site) startJVM(ctx context.Context, name, module string, args ...string) (*jvm, error) {
	target := filepath.Join(s.jms, module, "target")
	libraries, err := os.ReadFile(filepath.Join(target, "classpath"))
	if err != nil {
		return nil, fmt.Errorf("%w; amqp.sh compiles the Java programs", err)
	}
	// By default, the JVM's own warnings would appear among the answers.
	options := []string{"-Xlog:disable", "-Xlog:all=warning:stderr", "-Dorg.slf4j.simpleLogger.showDateTime=true",
		"-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS"}
	cmd := exec.Command("java", append(options, args...)...)
	cmd.Env = append(os.Environ(), "CLASSPATH="+filepath.Join(target, "classes")+":"+string(libraries))
	answers, stdout, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	s.pipes = append(s.pipes, answers, stdout)
	cmd.Stdout = stdout
	j := &jvm{name: name, answers: bufio.NewScanner(answers)}
	if j.commands, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if j.process, err = startCommand(cmd); err != nil {
		return nil, err
	}
	s.processes[name] = j.process
	stdout.Close() // so that the child's exit ends the answers
	_, err = j.readAnswer(ctx, "start")
	return j, err
}

// ask sends a command and returns its answer.
func (j *jvm) ask(ctx context.Context, words ...any) (string, error) {
	command := strings.TrimSpace(fmt.Sprintln(words...))
	if _, err := fmt.Fprintln(j.commands, command); err != nil {
		return "", fmt.Errorf("%s: %s: %w\n%s", j.name, command, err, j.out)
	}
	return j.readAnswer(ctx, command)
}

// do sends a command and waits for its end.
func (j *jvm) do(ctx context.Context, words ...any) error {
	_, err := j.ask(ctx, words...)
	return err
}

// readAnswer returns the next line. It kills the JVM if answerMax passes or ctx ends first.
func (j *jvm) readAnswer(ctx context.Context, command string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	disarm := context.AfterFunc(ctx, j.kill)
	defer disarm()
	if j.answers.Scan() {
		return j.answers.Text(), nil
	}
	j.kill()
	if ctx.Err() != nil {
		return "", fmt.Errorf("%s: %s: %w", j.name, command, ctx.Err())
	}
	return "", fmt.Errorf("%s: %s: the program ended\n%s", j.name, command, j.out)
}
