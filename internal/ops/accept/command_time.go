package accept

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"
)

const (
	// The game day, from which the manual has its figures, assumes these times.
	assumedCommand = 10 * time.Millisecond
	assumedReply   = 4 * time.Millisecond
	// slowFactor times the assumed values is too slow even for a pulse over a few queues.
	slowFactor = 25

	timedQueues   = 21
	timedCommands = 9 // their median counts
)

// commandTime derives the time of a command and of a reply from inquiries with one reply and with many.
func (r monitoring) commandTime(ctx context.Context) (string, error) {
	for i := range timedQueues {
		if err := r.create(ctx, object{r.Site, "QLOCAL", timedPrefix + strconv.Itoa(i)}, ""); err != nil {
			return "", err
		}
	}
	one, err := r.timeInquiry(ctx, timedPrefix+"0", 1)
	if err != nil {
		return "", err
	}
	all, err := r.timeInquiry(ctx, timedPrefix+"*", timedQueues)
	if err != nil {
		return "", err
	}
	reply := max(all-one, 0) / (timedQueues - 1)
	command := max(one-reply, 0)
	r.measured = map[string]float64{
		"command_seconds": command.Seconds(), "assumed_command_seconds": assumedCommand.Seconds(),
		"reply_seconds": reply.Seconds(), "assumed_reply_seconds": assumedReply.Seconds(),
	}
	text := fmt.Sprintf("a command takes %.1f ms, and each reply another %.2f ms; the manual's figures assume %d ms and %d ms",
		1000*command.Seconds(), 1000*reply.Seconds(), assumedCommand.Milliseconds(), assumedReply.Milliseconds())
	exceeds := func(factor time.Duration) bool { return command > factor*assumedCommand || reply > factor*assumedReply }
	switch {
	case r.Pulses && exceeds(slowFactor): // the other ways to connect may log in for each command
		return r.tooSlow(fmt.Sprintf("%s, and the limit is %d times as much", text, slowFactor))
	case exceeds(1):
		text += ", so an outage of many queues can take longer here"
	}
	return text, nil
}

// timeInquiry returns the median time of an inquiry for the status of queues.
func (r monitoring) timeInquiry(ctx context.Context, name string, replies int) (time.Duration, error) {
	command := "DISPLAY QSTATUS('" + name + "') CURDEPTH IPPROCS"
	times := make([]time.Duration, timedCommands)
	for i := range times {
		began := time.Now()
		rows, err := r.Site.Command(ctx, command)
		if err != nil {
			return 0, err
		}
		times[i] = time.Since(began)
		if len(rows) != replies {
			return 0, fmt.Errorf("%s has %d replies instead of %d", command, len(rows), replies)
		}
	}
	slices.Sort(times)
	return times[timedCommands/2], nil
}
