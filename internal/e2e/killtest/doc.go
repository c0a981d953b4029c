// Package killtest checks on the built program that no persistent message is lost or duplicated. Its tests kill
// queue managers with SIGKILL at random moments, break the connections between them, and count every message.
// They also kill a daemon before each of its side effects in turn, and measure waiting times on the real clock.
//
// Short forms run with every go test. `make kill` runs the long ones; -kill.rounds sets the number of kills.
package killtest
