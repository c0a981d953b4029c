// Package lease decides which of a queue manager's daemons acts. The lease lives in the queue
// manager, so it survives a failover. It has two parts. "Renewal" below means the renewal interval.
//
//   - The entry names the holder. A holder without the lock rewrites it once per renewal, to
//     show that it is alive.
//   - The lock is an exclusive open, which only the MQI offers. The queue manager frees it when
//     the connection ends. A daemon with the lock writes the entry once, and again only when
//     another daemon has overwritten it.
//
// Invariants:
//
//  1. A daemon that overwrites an entry waits one renewal, and then reads its own entry back
//     before it acts. So a holder that has read its own entry can act alone for one renewal. After
//     that time Confirm reads the entry again.
//  2. The wait is skipped only if the previous holder is known to be gone: it deleted the entry,
//     it lost the lock, or it ran in the very folder that this daemon has locked. Creating the entry
//     and taking the lock are atomic.
//  3. The wait is a sixth of a renewal if the entry is older than the start of the queue
//     manager. This short wait applies only if the daemon wrote within that time of reading the
//     old entry. Every competing daemon has then written before the first one reads back.
//  4. A daemon acts only after a sample that began during its term. An earlier sample may lack
//     the last records of the previous holder.
//  5. A daemon whose samples fail neither writes the entry nor keeps the lock.
//  6. Clocks of different hosts are never compared.
//  7. An entry belongs to one run of a daemon, because a copied folder copies every stored identity.
//
// A daemon without the authority to write the entry acts as long as no other daemon writes it or
// holds the lock.
//
// state.go makes the decisions, and lease.go makes the calls to the queue manager.
package lease
