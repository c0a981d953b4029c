// Package testdir creates temporary folders that can contain sockets. Only tests import the package.
package testdir
