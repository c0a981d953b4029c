// Package replay records the samples of a daemon, so that new rules can be tried on them. It compares the
// decisions of these rules with the recorded decisions.
//
// A sample log is a folder of files. A file begins with a line of text that names the format, the queue
// manager and the columns. Compressed records follow, one for each sample. The first record of a file has
// every row, and later records have only the changes. Each file can be read on its own.
//
// Encoder, Decoder and Comparison are pure. Log, Read and Scan, in file.go and file_scan.go, do the I/O.
package replay
