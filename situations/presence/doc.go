// Package presence tracks the reader of one local queue from pulse to pulse. A pulse is one inquiry between samples
// for the queues without a reader. The package finds that a steady reader has left or returned, and decides when
// that is worth a sample. It is pure; internal/sampler sends the pulses, and rule tests simulate them.
package presence
