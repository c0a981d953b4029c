// Package tivoli turns situations of IBM Tivoli Monitoring into rule files. It reads the
// exports of tacmd (bulkExportSit, viewSit) and private situation files, translates the
// formula, interval, action and alert of each situation, and names everything that rules
// cannot express. A situation whose formula cannot be translated whole is left out,
// because a shorter formula would be true more often.
//
// The steps are those of the files: decode.go makes text of bytes, export.go finds the
// situations, parse.go reads their formulas, translate.go and names.go express them in
// our words, command.go and script.go do the same with actions, print.go writes the
// file. What is printed was read by package situations first, so it is valid.
//
// Pure: files and scripts come in as values.
package tivoli
