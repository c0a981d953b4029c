// Package atomicfile replaces files so that a crash or a power failure leaves either the old
// content or the new content, never a mixture.
package atomicfile
