package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// releaseName is the contender that runs the binary of -release.
const releaseName = "release"

// amqpRun holds the settings that the two AMQP benchmarks share.
type amqpRun struct {
	situationd, jms, dir string
	release              string // the binary of the last release, or empty
	hasChosenContenders  bool
	rounds               int
	keep                 bool
	out, progress        io.Writer
}

func newAMQPRun(name string) (*amqpRun, *flag.FlagSet) {
	r := &amqpRun{out: os.Stdout, progress: os.Stderr}
	flags := flag.NewFlagSet("bench "+name, flag.ExitOnError)
	flags.StringVar(&r.situationd, "situationd", "situationd", "the binary to measure")
	flags.StringVar(&r.release, "release", "", "the binary of the last release, which adds the contender "+releaseName)
	flags.StringVar(&r.jms, "jms", "jms", "folder of the compiled Maven project")
	flags.StringVar(&r.dir, "dir", os.TempDir(), "folder on the disk to measure")
	flags.IntVar(&r.rounds, "rounds", 3, "measurements of each cell")
	flags.BoolVar(&r.keep, "keep", false, "keep the data and the logs; a failed run always keeps them")
	return r, flags
}

// selectFlag defines a flag that reduces a list to the named items.
func selectFlag[T fmt.Stringer](flags *flag.FlagSet, name string, list *[]T) {
	all := *list
	known := namesOf(all)
	usage := "some of " + strings.Join(known, ",")
	flags.Func(name, usage, func(value string) error {
		wanted := strings.Split(value, ",")
		for _, w := range wanted {
			if !slices.Contains(known, w) {
				return errors.New("want " + usage)
			}
		}
		*list = slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !slices.Contains(wanted, item.String()) })
		return nil
	})
}

// dropAbsentRelease removes the last release from the contenders if -release is not given. It fails if -contenders names it.
func dropAbsentRelease[T fmt.Stringer](r *amqpRun, contenders *[]T) error {
	i := slices.Index(namesOf(*contenders), releaseName)
	if i < 0 || r.release != "" {
		return nil
	}
	if r.hasChosenContenders {
		return errors.New("the contender " + releaseName + " needs -release with the path of its binary")
	}
	*contenders = slices.Delete(*contenders, i, i+1)
	return nil
}

func namesOf[T fmt.Stringer](list []T) (names []string) {
	for _, item := range list {
		names = append(names, item.String())
	}
	return names
}

// execute parses the flags, and calls measure with a new folder in r.dir.
func (r *amqpRun) execute(flags *flag.FlagSet, args []string, measure func(context.Context) error) error {
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q; -h lists the flags", flags.Arg(0))
	}
	if r.rounds < 1 {
		return errors.New("-rounds must be positive")
	}
	flags.Visit(func(f *flag.Flag) { r.hasChosenContenders = r.hasChosenContenders || f.Name == "contenders" })
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := r.printHeading(ctx); err != nil {
		return err
	}
	if err := r.preparePaths(); err != nil {
		return err
	}
	err := measure(ctx)
	if err != nil || r.keep {
		r.logf("the data and the logs are in %s", r.dir)
		return err
	}
	return os.RemoveAll(r.dir)
}

// preparePaths creates the run's folder. The paths become absolute, because commands run in a site's folder.
func (r *amqpRun) preparePaths() (err error) {
	if r.situationd, err = findBinary(r.situationd); err != nil {
		return err
	}
	if r.release != "" {
		if r.release, err = findBinary(r.release); err != nil {
			return err
		}
	}
	parent, err := filepath.Abs(r.dir)
	if err != nil {
		return err
	}
	r.dir, err = os.MkdirTemp(parent, "bench")
	return err
}

func findBinary(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return "", err
	}
	return filepath.Abs(path)
}

func readVersion(ctx context.Context, binary string) (string, error) {
	text, err := exec.CommandContext(ctx, binary, "version").Output()
	if err != nil {
		return "", fmt.Errorf("%s version: %w", binary, err)
	}
	version, _, _ := strings.Cut(string(text), "\n")
	return version, nil
}

func (r *amqpRun) printHeading(ctx context.Context) error {
	version, err := readVersion(ctx, r.situationd)
	if err != nil {
		return err
	}
	if r.release != "" {
		released, err := readVersion(ctx, r.release)
		if err != nil {
			return err
		}
		version += "; the release is " + released
	}
	fmt.Fprintf(r.out, "%s, %d cores; %s\n", time.Now().UTC().Format("2006-01-02 15:04 UTC"), runtime.NumCPU(), version)
	busy, err := machineBusy(ctx)
	if busy {
		fmt.Fprintln(r.out, "\nOther processes were using the machine at the start.")
	}
	return err
}

func (r *amqpRun) logf(format string, args ...any) {
	fmt.Fprintln(r.progress, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func printTableHead(w io.Writer, title, first string, others ...string) {
	fmt.Fprintf(w, "\n### %s\n\n", title)
	printTableRow(w, first, others...)
	fmt.Fprintln(w, "|---|"+strings.Repeat("---|", len(others)))
}

func printTableRow(w io.Writer, first string, others ...string) {
	fmt.Fprintf(w, "| %s | %s |\n", first, strings.Join(others, " | "))
}
