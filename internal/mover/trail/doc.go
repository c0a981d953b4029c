// Package trail records which messages the mover sent where, and finds them again.
//
// The file is next to the journal and rotates as the journal does. Each unit of work has two lines of
// JSON. The first lists the ids, put time and target of each message, and is synced before the commit.
// The second has the outcome. A unit without the second line is in doubt. The file has no message
// content and no properties.
//
// The package has no goroutines.
package trail
