// Package selector implements selection strings: the SQL92 conditional expressions with which an MQOPEN for
// input or browse selects messages by their properties and descriptor fields (Root.MQMD.*).
//
// It supports AND, OR and NOT with three-valued logic, comparison, arithmetic, BETWEEN, IN, LIKE with ESCAPE,
// and IS NULL. Literals are strings, numbers (decimal, hexadecimal, approximate), booleans and byte strings
// ("0x0AFC"). As in JMS, a comparison of values of different kinds is false, strings and booleans support
// only = and <>, and a missing property makes a comparison unknown. Selection on message content, extended
// message selection and broker functions are not supported.
//
// The package is pure: no goroutines, no clock, no state. A Selector is immutable and safe for concurrent use.
package selector
