// Package redact hides the secrets in URLs before a text reaches a page, an API response or a log.
//
// The address of a chat webhook is its password, and a token can appear anywhere after the host. So an
// address keeps only its scheme, its host, and the start of its path while that consists of plain words.
//
// The package is pure.
package redact
