package actions

import "github.com/situationd/situationd/actions/program"

// The names in this file have moved to package program. These aliases keep older programs compiling.

// Ended is program.Ended.
//
// Deprecated: use program.Ended.
type Ended = program.Ended

// Exec is program.Runner.
//
// Deprecated: use program.Runner.
type Exec = program.Runner

// ExecOptions is program.Options.
//
// Deprecated: use program.Options.
type ExecOptions = program.Options

// Process is program.Process.
//
// Deprecated: use program.Process.
type Process = program.Process

// Program is program.Program.
//
// Deprecated: use program.Program.
type Program = program.Program

// ErrNotAllowed is program.ErrNotAllowed.
//
// Deprecated: use program.ErrNotAllowed.
var ErrNotAllowed = program.ErrNotAllowed

// NewExec calls program.New.
//
// Deprecated: use program.New.
func NewExec(opt ExecOptions) *Exec { return program.New(opt) }
