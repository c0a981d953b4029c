package main

import (
	"fmt"
	"os"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
)

// standIn is the stand-in for IBM's library, with the helper program that loads it.
var standIn mqitest.Build

// cleanupRunner runs the tests and then deletes the stand-in that they built.
type cleanupRunner struct{ m *testing.M }

func (r cleanupRunner) Run() int {
	defer standIn.Remove()
	if err := selectSlowTests(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return r.m.Run()
}

// library is the script command that builds the stand-in for IBM's library. It sets LIBRARY to its path and HELPER
// to that of situationd-mqi. The stand-in connects to the queue managers in SITUATIOND_DATA.
func library(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: library")
	}
	path, helper, err := standIn.Make()
	ts.Check(err)
	ts.Setenv("LIBRARY", path)
	ts.Setenv("HELPER", helper)
}
