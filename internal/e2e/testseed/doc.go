// Package testseed gives all tests one seed, so that a commit passes or fails the same way in
// every run. The seed is 1 unless SITUATIOND_SEED names another. Only tests import the package.
package testseed
