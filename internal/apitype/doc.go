// Package apitype has the data of the daemon's API: the status, the requests and their answers, the kinds of errors,
// and the paths and time limits that a client needs. The stages of the daemon fill these types, package httpapi
// serves them, and the commands and peers read them.
//
// The package is pure. The JSON keys are part of the manual, and the comments become the OpenAPI document.
package apitype
