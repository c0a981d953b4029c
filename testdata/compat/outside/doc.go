// Package outside is a third-party program, written for version 6e43e69 of situationd.
// .ci/api copies it, and generates a subfolder for each release that uses every exported name.
package outside
