// Package decide decides what to do with an action: act, change nothing, or wait because a guard holds it.
//
// The package is pure. It has no goroutines, clock, I/O or logger: the caller passes the newest sample, the
// time and the daemon's state as [Facts], and carries out the [Decision].
//
// Begin reading at [Action]. A lowering passes these steps:
//
//   - lower_raise.go compares the wanted value with the sample and the claims, and lists the changes.
//   - guards.go lists the reasons why the changes must wait.
//   - steering.go and room.go find the lowerings that would refuse messages, or overfill another instance.
//   - witnesses.go decides on the peers' answers whether enough other instances will remain.
//   - shortage.go decides, on every later sample, whether the lowering must be undone. pauses.go does so for a
//     channel that has paused.
//   - revert.go lists the changes that restore the previous values.
//
// claims.go and lowered_values.go track the values that the daemon has changed. move_targets.go decides whether
// another instance may get a queue's messages.
//
// room.go compares how full the instances are, as a share of MAXDEPTH:
//
//   - A lowering waits if all instances that would take over are fuller than the local one, and filled to 50 %. They count
//     as fuller unless they are emptier by 5 %, so that equal instances do not take turns.
//   - It also waits if one of them is fuller, and filled to 75 %.
//   - A lowering in force ends at 55 % and 80 %. A rule's move stops at 50 %, so moved messages alone end none.
//
// The package knows MQ's attribute names and values (PUT, CLWLRANK, CLWLPRTY, CLWLUSEQ), and which
// instances the workload algorithm could choose. It does not contain that algorithm.
//
// The JSON form of [Claim], [Out] (a lowered value), [Change], [PersonHold] and [Target] is stored in state.db.
package decide
