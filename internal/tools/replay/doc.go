// Package replay keeps the samples of a daemon, so that new rules can be tried on them, and
// compares what the rules decide with what was decided then.
//
// A sample log is a folder of files. A file begins with a line of text that names the format,
// the queue manager and the columns; compressed records follow, one for each sample. The first
// record of a file has every row, the next ones have what changed. Each file can be read alone.
//
// Encoder, Decoder and Comparison are pure. Log, Read and Scan, in the files that begin with file,
// do the input and output.
package replay
