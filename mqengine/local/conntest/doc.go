// Package conntest has the tests that every Conn must pass, whether it is in-process, uses the socket or uses
// an MQI library. All of them must behave identically. The package also has helpers for writing such tests.
//
// Only tests import it.
package conntest
