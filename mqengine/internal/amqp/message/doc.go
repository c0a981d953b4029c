// Package message converts between AMQP messages and those of the queue manager. It is pure.
//
// A text or bytes become the plain body, and ids and properties get their places in MQ's terms, so that other
// programs and selectors can read them. The sections around the body are also kept in one property, from which an
// AMQP reader gets them with their exact types. That property is a stored format: one byte with the form of the body,
// followed by the encoded sections.
package message
