// Package test checks that the files of the Docker example agree with each other. It is a separate module so
// that situationd does not depend on Compose.
package test
