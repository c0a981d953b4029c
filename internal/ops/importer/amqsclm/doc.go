// Package amqsclm turns command lines of AMQSCLM, IBM's sample program for monitoring cluster queues, into
// equivalent rules. It rejects the command lines that AMQSCLM rejects. The package does no I/O: the caller
// supplies a function that reads the file named by -f.
package amqsclm
