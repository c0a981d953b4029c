// Package codec reads and writes the types and frames of AMQP 1.0 (OASIS Standard, October 2012). It is pure.
//
// A Value stays in its encoded form. Next checks it once without allocating, and its methods read it in place. So
// no input can take more memory than its own length, and a value that is only passed on keeps its exact bytes.
package codec
