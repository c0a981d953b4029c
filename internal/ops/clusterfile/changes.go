package clusterfile

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// Logged is a change in the change log of a repository.
type Logged struct {
	Seq        uint64    `json:"seq"`
	Time       time.Time `json:"time"`
	QMgr       string    `json:"qmgr"`
	Object     string    `json:"object"` // QUEUE(DCQ1) or CHANNEL(TO.QM1)
	Change     string    `json:"change"` // defined, altered, deleted or removed
	Attributes string    `json:"attributes"`
	Snapshot   bool      `json:"snapshot"` // in the compacted part of the log
	SeenBy     []string  `json:"seen_by"`
	UnseenBy   []string  `json:"unseen_by"`
}

// ReadChanges reads the answer to DISPLAY CLUSLOG.
func ReadChanges(result *mqsc.Result) ([]Logged, error) {
	if result.Failed {
		return nil, errors.New("it has no change log of this cluster, because it is not a member")
	}
	out := []Logged{}
	for i := range result.Responses {
		r := &result.Responses[i]
		seq, seqErr := strconv.ParseUint(r.Value("CHGNO"), 10, 64)
		at, timeErr := time.Parse(time.RFC3339, r.Value("CHGTIME"))
		if err := errors.Join(seqErr, timeErr); err != nil {
			return nil, fmt.Errorf("record %d of the change log cannot be read: %w", i+1, err)
		}
		out = append(out, Logged{
			Seq: seq, Time: at, QMgr: r.Value("CHGQMGR"), Object: r.Value("CHGTYPE") + "(" + r.Value("CHGNAME") + ")",
			Change: strings.ToLower(r.Value("CHANGE")), Attributes: r.Value("CHGATTRS"), Snapshot: r.Value("SNAPSHOT") == "YES",
			SeenBy: namesIn(r, "SEENBY"), UnseenBy: namesIn(r, "UNSEENBY"),
		})
	}
	return out, nil
}

func namesIn(r *mqsc.Response, keyword string) []string {
	for _, f := range r.Fields {
		if f.Key == keyword {
			return strings.Fields(strings.Join(f.Values, " "))
		}
	}
	return []string{}
}
