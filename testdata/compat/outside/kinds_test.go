package outside

import "testing"

// mayChange lists the constants that may change between versions, with the reason why that is safe.
var mayChange = map[string]string{
	"channel.ProtocolVersion": "both ends agree on the lower one",
	"local.AllFeatures":       "both ends use the features that they share",
}

// constant fails the test if a constant's value differs from the recorded version.
func constant(t *testing.T, name string, same bool) {
	t.Helper()
	if !same && mayChange[name] == "" {
		t.Errorf("the constant %s has changed its value", name)
	}
}

// Instantiating one of these functions checks that a type still has its recorded underlying type.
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
