// Package tivoli turns situations of IBM Tivoli Monitoring into rule files. It reads the exports of tacmd
// (bulkExportSit, viewSit) and private situation files, translates the formula, interval, action and alert of
// each situation, and reports everything that rules cannot express. A situation whose formula cannot be
// translated completely is left out, because a partial formula would be true more often.
//
// Each step has its own file: decode.go converts bytes to text, export.go finds the situations, parse.go
// parses their formulas, translate.go and names.go translate the formulas, command.go and script.go translate
// the actions, and print.go writes the rule file. settle.go loads the result with package situations, so the
// output is always valid.
//
// The package does no I/O: the caller supplies the contents of files and scripts.
package tivoli
