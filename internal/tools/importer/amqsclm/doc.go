// Package amqsclm turns command lines of AMQSCLM, IBM's sample program for monitoring
// cluster queues, into rules that do the same. It refuses a command line that AMQSCLM
// refuses. Pure: the file of -f comes in through a function.
package amqsclm
