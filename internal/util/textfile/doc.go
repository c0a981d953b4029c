// Package textfile decodes text files as editors and shells save them: with a byte order mark,
// in UTF-16 or in Windows-1252. Both the watchdog and the engine use it. It does no I/O and has
// no goroutines.
package textfile
