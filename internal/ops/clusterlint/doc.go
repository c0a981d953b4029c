// Package clusterlint finds cluster definitions that lose, delay or misroute messages, on the embedded engine
// and on IBM MQ. It checks the replies to the DISPLAY commands that gather.go sends. A finding has a reason,
// a consequence, and the MQSC commands that fix it if they are safe to run.
//
// The package changes nothing, and is pure except for gather.go.
package clusterlint
