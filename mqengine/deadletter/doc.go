// Package deadletter inspects and redelivers dead letters. [Parse] decodes the dead-letter header, which holds
// the reason and the original destination. [ParseRules] reads a rules table in the format of IBM MQ's
// runmqdlq, and [Handler] applies it. [Survey] summarizes the messages on a queue.
package deadletter
