package outside

import "testing"

// mayChange are constants whose value says something of the version.
var mayChange = map[string]string{
	"channel.ProtocolVersion": "both ends agree on the lower one",
	"local.AllFeatures":       "both ends use the features that they share",
}

// constant reports a constant that has another value than in the recorded version.
func constant(t *testing.T, name string, same bool) {
	t.Helper()
	if !same && mayChange[name] == "" {
		t.Errorf("the constant %s has changed its value", name)
	}
}

// A type stands for its kind in the recorded version if it fits one of these.
func isBool[T ~bool]()       {}
func isString[T ~string]()   {}
func isInt[T ~int]()         {}
func isInt8[T ~int8]()       {}
func isInt16[T ~int16]()     {}
func isInt32[T ~int32]()     {}
func isInt64[T ~int64]()     {}
func isUint[T ~uint]()       {}
func isUint8[T ~uint8]()     {}
func isByte[T ~byte]()       {}
func isUint16[T ~uint16]()   {}
func isUint32[T ~uint32]()   {}
func isUint64[T ~uint64]()   {}
func isFloat64[T ~float64]() {}
