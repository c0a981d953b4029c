// Package sleep has the pause of a loop. Unlike time.Sleep, it ends with its context, so it never delays a shutdown.
package sleep
