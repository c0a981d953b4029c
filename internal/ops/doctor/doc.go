// Package doctor checks that a daemon has everything that it needs from its queue manager and
// its host. A finding names the fault and the command that corrects it. If applications depend on
// a setting, the finding explains its effect instead.
//
// Examine gathers the facts, and changes nothing. The files gather*.go do all I/O; Judge and the
// other files are pure. Package protection supplies the findings about single queues.
package doctor
