// Package xmitq models the messages that wait on a queue manager's cluster transmission queues.
//
// A Look is the result of one inspection, which package sampler takes. It shows which destination queues wait for
// which channel, and since when. A Tracker follows the looks: it selects the queues whose headers must be read, and
// corrects the waits that a single look cannot know. Package judgement decides which waits are too long.
//
// The package leaves out ordinary sender channels, and headers in EBCDIC. It is pure.
package xmitq
