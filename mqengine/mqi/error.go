package mqi

import (
	"errors"
	"fmt"
	"strings"
)

// CompCode is an MQCC completion code.
type CompCode int32

// Completion codes.
const (
	MQCC_OK      CompCode = 0
	MQCC_WARNING CompCode = 1
	MQCC_FAILED  CompCode = 2
)

// Reason is an MQRC reason code. It is an error, so errors.Is(err, mqi.MQRC_Q_FULL) works.
type Reason int32

// Error returns the name and the number, such as "MQRC_Q_FULL (2053)".
func (r Reason) Error() string { return fmt.Sprintf("%s (%d)", r.String(), int32(r)) }

// Error is the failure or warning of an MQI call, with the operation, the object and the
// reason.
type Error struct {
	CompCode CompCode
	Reason   Reason
	Op       string // MQOPEN, MQPUT, MQSC ...
	Object   string // the object's name, if the call had one
	Detail   string // optional explanation
}

// Errorf returns the error for a failed call, with a formatted Detail.
func Errorf(op, object string, r Reason, format string, args ...any) *Error {
	return &Error{CompCode: MQCC_FAILED, Reason: r, Op: op, Object: object, Detail: fmt.Sprintf(format, args...)}
}

func (e *Error) Error() string {
	var b strings.Builder
	b.WriteString(e.Op)
	if e.Object != "" {
		b.WriteString(" " + e.Object)
	}
	b.WriteString(": " + e.Reason.Error())
	if e.Detail != "" {
		b.WriteString(": " + e.Detail)
	}
	return b.String()
}

// Unwrap returns the reason code, for errors.Is.
func (e *Error) Unwrap() error { return e.Reason }

// ReasonOf returns the reason code in an error chain: MQRC_NONE for nil, and
// MQRC_UNEXPECTED_ERROR if the chain has none.
func ReasonOf(err error) Reason {
	if err == nil {
		return MQRC_NONE
	}
	if r, ok := errors.AsType[Reason](err); ok {
		return r
	}
	return MQRC_UNEXPECTED_ERROR
}
