// Package clusterfile reads the file that describes a cluster of embedded queue managers, derives each
// member's definitions from it, and compares them with the member's actual objects. The result is a list of
// commands that make the member match the file.
//
// The comparison uses only the current state, so a member that was down while the file changed catches up
// from the file alone, however many changes it missed. Values that the watchdog or a person lowers at run
// time (PUT, GET, CLWLRANK, CLWLPRTY, CLWLUSEQ) are reported but not changed.
//
// The file also says who may open a channel. tls.go has the test of a member's certificate. tls_certificates.go gives
// that test to a running member, and follows the files on the disk.
//
// The package is pure except for tls_certificates.go and the files gather*.go, which read the files, ask the members
// and run the commands.
package clusterfile
