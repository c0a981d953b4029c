package apitype

import (
	"errors"
	"strings"
)

// An Operator wraps these errors to select the HTTP status. Any other error is an internal failure.
var (
	ErrBadRequest = errors.New("bad request")
	ErrNotFound   = errors.New("not found")
	ErrRefused    = errors.New("refused")
)

// KindOf returns the error of this package that err wraps, or nil.
func KindOf(err error) error {
	for _, kind := range []error{ErrBadRequest, ErrNotFound, ErrRefused, ErrBusy, ErrUnavailable} {
		if errors.Is(err, kind) {
			return kind
		}
	}
	return nil
}

// Text returns the text of an error without its kind, which the status code shows.
func Text(err error) string {
	if kind := KindOf(err); kind != nil {
		return strings.TrimPrefix(err.Error(), kind.Error()+": ")
	}
	return err.Error()
}

// A Redistributor wraps these errors, in addition to those of an Operator.
var (
	ErrBusy        = errors.New("busy")
	ErrUnavailable = errors.New("not available")
)
