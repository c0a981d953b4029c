// Package packaging holds the files that the packages install. situationd init uses them to recognize a file that
// nobody has edited, and to write one that is missing.
package packaging
