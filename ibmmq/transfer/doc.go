// Package transfer is the loop of gets and puts that moves messages on IBM MQ, one unit of work
// at a time. The helper program situationd-mqi runs it over IBM's library, so message bodies
// never reach the daemon. The game day runs it over an embedded queue manager.
package transfer
