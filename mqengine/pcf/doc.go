// Package pcf implements MQ's programmable command format, the messages of numbered parameters with which
// programs administer a queue manager. It consists of a codec (Decode, Message.Append) and a table that maps
// every MQSC attribute to its number, its type and the numbers of its values.
//
// The table converts a DISPLAY command to an inquiry (Inquiry) and back (Command), and MQSC results to response
// messages (Responses) and back (Answer). The embedded command server and a client of a real queue manager
// therefore both work with MQSC words: PUT(DISABLED), never parameter 10 with value 1.
//
// Commands that are not in the table are sent as text in an Escape message. Parameters of unknown type or
// number are skipped by their length, because every release of MQ adds some. The package does not cover
// authority records, publish/subscribe, or the binary identifiers of units of work (QMURID, URID), whose
// layout MQ does not document.
//
// The package is pure. A decoded message uses memory in proportion to its length.
package pcf
