package sampler

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

// entrancePause is the least time between two readings of the entrances while a decision or the status depends on them.
const entrancePause = 5 * time.Second

// entrances reads the aliases and gateway definitions that lead to the watched cluster queues, and the retries of the
// cluster receivers. A healthy queue manager without a rule for PUT reads them once in each definitionsPause. Source.turn
// guards it.
type entrances struct {
	// aliases and gateways are by the name of the queue. The gateways under "" lead to every queue.
	aliases, gateways entranceReading
	shortRetries      []string // see sample.Row; they are read with the aliases
}

type entranceReading struct {
	byQueue map[string][]sample.Entrance
	queues  []string // those that the inquiry has covered
	at      time.Time
	// rest is the least time until the next inquiry.
	rest time.Duration
}

// readEntrances renews the readings that are due.
func (s *Source) readEntrances(ctx context.Context, conn backend.Conn) {
	wants := s.wants.Load()
	needs := wants.needs()
	var queues []string
	for i := range s.rows {
		row := &s.rows[i]
		isWatched := wants.Watch == nil || wants.Watch(row)
		if needs.Clustered && isWatched && mayHaveEntrances(row) {
			queues = append(queues, row.Queue)
		}
	}
	if len(queues) == 0 {
		s.entrances = entrances{}
		return
	}
	if r := &s.entrances.aliases; r.isDue(queues, needs.DisablesPut || needs.Lowered) {
		r.read(ctx, conn, queues, "QALIAS", "TARGET", whereCovers("TARGET", queues))
		s.entrances.readRetries(ctx, conn)
	}
	if r := &s.entrances.gateways; r.isDue(queues, needs.Lowered) {
		r.read(ctx, conn, queues, "QREMOTE", "RNAME", &mqsc.Where{Keyword: "RQMNAME", Op: "EQ", Value: " "})
	}
}

func mayHaveEntrances(row *sample.Row) bool {
	return row.Type == "QLOCAL" && len(row.Clusters) > 0 && !row.System
}

func (r *entranceReading) isDue(queues []string, isNeededNow bool) bool {
	age := time.Since(r.at)
	isOutdated := age >= definitionsPause || !slices.Equal(queues, r.queues)
	return age >= r.rest && (isNeededNow || isOutdated)
}

// read inquires about one type of definition, whose attribute target names the queue. It keeps the last reading if the
// queue manager does not answer.
func (r *entranceReading) read(ctx context.Context, conn backend.Conn, queues []string, noun, target string, where *mqsc.Where) {
	began := time.Now()
	rows, err := backend.QueryFiltered(ctx, conn, backend.InquiryOf(noun, "*", where, target, "PUT", "DEFBIND", "CLUSTER", "CLUSNL"))
	if err != nil && !backend.IsRefusal(err) {
		return
	}
	*r = entranceReading{byQueue: map[string][]sample.Entrance{}, queues: queues, at: began}
	r.rest = max(entrancePause, pauseFactor*time.Since(began))
	if err != nil { // the answer has the definitions that the daemon may display
		r.rest = forbiddenPause
	}
	for _, row := range rows {
		if row["PUT"] != sample.Enabled || strings.TrimSpace(row["RQMNAME"]) != "" {
			continue
		}
		queue := strings.TrimSpace(row[target])
		isClustered := strings.TrimSpace(row["CLUSTER"]+row["CLUSNL"]) != ""
		r.byQueue[queue] = append(r.byQueue[queue], sample.Entrance{Name: row["QUEUE"], Type: noun, Clustered: isClustered, DefBind: row["DEFBIND"]})
	}
}

// readRetries finds the cluster receivers that give a put up quickly. It keeps the last reading after a failure.
func (e *entrances) readRetries(ctx context.Context, conn backend.Conn) {
	qmgr, qmid := conn.QMgr()
	rows, err := backend.Query(ctx, conn, "CLUSQMGR", qmgr, "QMID", "MRRTY", "MRTMR")
	if err != nil {
		return
	}
	e.shortRetries = nil
	for _, row := range rows {
		retry := backend.NumberOrZero(row["MRRTY"]) * backend.NumberOrZero(row["MRTMR"])
		isShort := row["MRRTY"] != "" && retry < int(sample.LeastRetry.Milliseconds())
		if isShort && row["QMID"] == qmid && !slices.Contains(e.shortRetries, row["CHANNEL"]) {
			e.shortRetries = append(e.shortRetries, row["CHANNEL"])
		}
	}
}

// addTo returns the rows with their entrances. It copies the rows before it changes one.
func (e *entrances) addTo(rows []sample.Row) []sample.Row {
	if len(e.aliases.byQueue)+len(e.gateways.byQueue)+len(e.shortRetries) == 0 {
		return rows
	}
	rows = slices.Clone(rows)
	for i := range rows {
		if row := &rows[i]; mayHaveEntrances(row) {
			row.Entrances = slices.Concat(e.aliases.byQueue[row.Queue], e.gateways.byQueue[row.Queue], e.gateways.byQueue[""])
			row.ShortRetries = e.shortRetries
		}
	}
	return rows
}
