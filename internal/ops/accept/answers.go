package accept

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// The steps in this file check that the configured connect mode returns command responses correctly.

// failingCommands checks that a failed command is reported neither as a success nor as a lost connection, and
// that displaying a missing object is not an error.
func (r *run) failingCommands(ctx context.Context) (string, error) {
	if rows, err := r.Site.Command(ctx, "DISPLAY QLOCAL('SITD.TEST.NONE') DESCR"); err != nil || len(rows) > 0 {
		return "", fmt.Errorf("the DISPLAY of a missing queue gives %d objects and the error: %w", len(rows), err)
	}
	var ids []string
	for _, text := range []string{"DEFINE QLOCAL('" + lowerQueue + "')", "ALTER QALIAS('" + lowerQueue + "') DESCR('" + mark + "')"} {
		_, err := r.Site.Command(ctx, text)
		switch {
		case err == nil && strings.HasPrefix(text, "DEFINE"):
			return "", fmt.Errorf("%s was reported as a success, but should have failed because the local queue exists", text)
		case err == nil: // some releases report a queue of another type as missing
		case !messageID.MatchString(err.Error()):
			return "", fmt.Errorf("%s failed without an AMQ message from the queue manager: %w", text, err)
		default:
			ids = append(ids, messageID.FindString(err.Error()))
		}
	}
	return "recognized " + strings.Join(ids, " and "), nil
}

var messageID = regexp.MustCompile(`\b(AMQ\d{4}|CSQ[A-Z0-9]\d{3})[IWEST]?\b`)

// longList writes a list that runmqsc wraps over many lines, and reads it back. The records of
// lowered values are such lists.
func (r *run) longList(ctx context.Context) (string, error) {
	names := make([]string, 40)
	for i := range names {
		names[i] = fmt.Sprintf("SITD.TEST.%038d", i)
	}
	list := strings.Join(names, ",")
	if err := r.create(ctx, object{r.Site, "NAMELIST", listName}, "NAMES("+list+")"); err != nil {
		return "", err
	}
	rows, err := r.Site.Command(ctx, "DISPLAY NAMELIST('"+listName+"') NAMES")
	if err != nil {
		return "", err
	}
	if len(rows) != 1 || rows[0]["NAMES"] != list {
		return "", fmt.Errorf("a list of %d names comes back changed: %.200v", len(names), rows)
	}
	return fmt.Sprintf("%d names of %d characters", len(names), len(names[0])), nil
}

// text writes brackets, quotes and letters outside ASCII to an attribute. A code page may change
// the letters, but must not disturb other attributes.
func (r *run) text(ctx context.Context) (string, error) {
	const text = "a) PUT(NO) 'b' \u00e4\u00df\u00e9"
	if _, err := r.Site.Command(ctx, "ALTER QLOCAL('"+lowerQueue+"') TRIGDATA('"+strings.ReplaceAll(text, "'", "''")+"')"); err != nil {
		return "", err
	}
	row, err := attributes(ctx, r.Site, lowerQueue, "TRIGDATA", "PUT", "CLWLPRTY")
	switch {
	case err != nil:
		return "", err
	case row["PUT"] != "ENABLED" || row["CLWLPRTY"] != "5":
		return "", fmt.Errorf("the text %q is read as attributes: PUT(%s) CLWLPRTY(%s)", text, row["PUT"], row["CLWLPRTY"])
	case row["TRIGDATA"] != text:
		return fmt.Sprintf("other attributes are read correctly, but %q comes back as %q", text, row["TRIGDATA"]), nil
	}
	return "brackets, quotes and letters outside ASCII come back unchanged", nil
}

// manyQueues measures a sample of many queues.
func (r *run) manyQueues(ctx context.Context) (string, error) {
	if r.Queues <= 0 {
		return "", skip("to run this step, give a number of queues, such as --queues 5000")
	}
	for i := range r.Queues {
		if err := r.create(ctx, object{r.Site, "QLOCAL", manyPrefix + strconv.Itoa(i)}, ""); err != nil {
			return "", err
		}
	}
	err := r.until(ctx, "a sample of all queues", func() (bool, string) {
		seen := 0
		for i := range r.Queues {
			if _, ok := r.Daemon.Queue(manyPrefix + strconv.Itoa(i)); ok {
				seen++
			}
		}
		return seen == r.Queues, fmt.Sprintf("the daemon sees %d of %d queues %s", seen, r.Queues, r.Daemon.Trouble(lowerQueue))
	})
	return fmt.Sprintf("a sample of %d queues takes %s", r.Queues, r.Daemon.SampleTime().Round(time.Millisecond)), err
}

// authorities checks that the steps ran with the authorities of an ordinary user, and that doctor finds all
// of them.
func (r *run) authorities(ctx context.Context) (string, error) {
	switch found := r.Daemon.Authorities(ctx); {
	case len(found.Lacking) > 0:
		return "", errors.New(strings.Join(found.Lacking, "; "))
	case found.Untested != "":
		return "", skip(found.Untested)
	}
	return "the user is no administrator, and doctor finds every authority that the steps need", nil
}
