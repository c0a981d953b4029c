package main

import (
	"cmp"
	"context"
	"os"
	"os/signal"
	"syscall"
	_ "time/tzdata" // a host or container may have no time zone files

	"github.com/situationd/situationd/internal/cli"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine/api"
)

// buildVersion is set by the linker in a release.
var buildVersion string

func main() {
	api.Release = cmp.Or(buildVersion, api.Release)
	env := processEnv()
	if len(os.Args) > 1 && os.Args[1] == "run" {
		if os.Getpid() == 1 {
			os.Exit(runAsFirst(env.Stderr))
		}
		// Catch SIGHUP for the whole life of the process, because an uncaught SIGHUP would terminate it.
		hangup := make(chan os.Signal, 1)
		signal.Notify(hangup, syscall.SIGHUP)
		env.Hangup = hangup
		cmdutil.Outlive(syscall.SIGPIPE) // a closed log must end neither the daemon nor a queue manager that it hosts
	}
	os.Exit(cli.Run(context.Background(), os.Args, env))
}

// processEnv returns the environment of the real process.
func processEnv() *cmdutil.Env {
	return &cmdutil.Env{
		Stdin:   os.Stdin,
		Stdout:  os.Stdout,
		Stderr:  os.Stderr,
		Environ: os.Environ(),
		UID:     os.Getuid(),
		Version: buildVersion,
	}
}
