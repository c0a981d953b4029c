package codec

import "fmt"

// Condition is the code of an AMQP error.
type Condition string

// The conditions that the listener uses.
const (
	InternalError       Condition = "amqp:internal-error"
	NotFound            Condition = "amqp:not-found"
	Unauthorized        Condition = "amqp:unauthorized-access"
	DecodeError         Condition = "amqp:decode-error"
	LimitExceeded       Condition = "amqp:resource-limit-exceeded"
	NotAllowed          Condition = "amqp:not-allowed"
	InvalidField        Condition = "amqp:invalid-field"
	Unsupported         Condition = "amqp:not-implemented"
	ResourceLocked      Condition = "amqp:resource-locked"
	ResourceDeleted     Condition = "amqp:resource-deleted"
	IllegalState        Condition = "amqp:illegal-state"
	FrameSizeTooSmall   Condition = "amqp:frame-size-too-small"
	ConnectionForced    Condition = "amqp:connection:forced"
	FramingError        Condition = "amqp:connection:framing-error"
	HandleInUse         Condition = "amqp:session:handle-in-use"
	UnattachedHandle    Condition = "amqp:session:unattached-handle"
	DetachForced        Condition = "amqp:link:detach-forced"
	MessageSizeExceeded Condition = "amqp:link:message-size-exceeded"
	UnknownTransaction  Condition = "amqp:transaction:unknown-id"
	RolledBack          Condition = "amqp:transaction:rollback"
)

// maxDescription makes every error fit into the smallest frame.
const maxDescription = 320

// Error is an error as AMQP reports it to the peer.
type Error struct {
	Condition   Condition
	Description string
}

// Errorf returns an Error with a formatted description.
func Errorf(c Condition, format string, args ...any) *Error {
	text := fmt.Sprintf(format, args...)
	return &Error{c, text[:min(len(text), maxDescription)]}
}

func (e *Error) Error() string { return e.Description + " (" + string(e.Condition) + ")" }

// Value returns the encoded error, or null for nil.
func (e *Error) Value() Value {
	if e == nil {
		return nil
	}
	return Composite(TypeError, Symbol(string(e.Condition)), String(e.Description))
}
