// Command client is a producer and a consumer for an embedded queue manager on this host. client.py does the same
// over REST.
//
//	client put QMGR QUEUE         sends each line of the standard input
//	client get QMGR QUEUE [NEXT]  prints each message, and puts it to the queue NEXT in the same transaction
//
// The program exits at the first error, so run the consumer under a service manager that restarts it.
package main
