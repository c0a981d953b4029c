// Package outside is a program of somebody else, written for version 6e43e69 of situationd.
// .ci/api copies it, and generates a subfolder for each release that uses every exported name.
package outside
