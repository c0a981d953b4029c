// Package textfile turns the bytes of a file into text: UTF-8, or UTF-16 with its byte order mark. It guesses
// no encoding, because a wrong guess garbles the text without an error. Both the watchdog and the engine
// use it. It opens no files and has no goroutines.
package textfile
