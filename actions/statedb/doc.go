// Package statedb reads and writes state.db, the file with the data that must survive a restart of the daemon.
//
// Two callers write most of it, each change in one transaction:
//
//   - The runner of package situations stores the items and new intents of a tick with [DB.Commit] (ticks.go).
//   - The engine of package actions stores progress, claims, lowerings and holds with [DB.SaveActions]
//     (actions.go). stored.go has the types of that data.
//
// The file is a bbolt database. file_write.go and page_checks.go detect a file that was damaged, removed or
// replaced. After the file was lost, rebuild.go recovers the lowerings from the journal.
package statedb
