// Package nameset searches long lists of exact and generic MQ names. It has no goroutines.
package nameset
