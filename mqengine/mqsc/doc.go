// Package mqsc implements the command language of queue managers: a reader for command files, the lexer,
// parser and printer, WHERE filters, and code to write and parse the reply layout of runmqsc. It needs no
// running queue manager: it turns text into a Command, and a Result into text. Help describes
// the commands and attributes for people.
//
// Grammar, synonyms and layout are those of distributed MQ. The parser accepts more where
// that is harmless: CLUSTER() means CLUSTER(' '), characters such as - and : need no
// apostrophes, and another command may follow a semicolon on the same line. Every error
// names the token and the correct form. Commands for topics, authority records, CHLAUTH and
// services are parsed, and Absent gives the reason why they have no effect. Commands for z/OS
// are unknown.
//
// The package has no goroutines and no state.
package mqsc
