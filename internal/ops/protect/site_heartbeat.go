package protect

import (
	"slices"

	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// NoteHeartbeats reports one note for all channels whose heartbeat is too slow for the plans.
func (s *Site) NoteHeartbeats(plans []*setup.Plan) {
	var note string
	var qmgrs []string
	for _, p := range plans {
		maxWait, _ := yamlfile.ParseDuration(p.Rule.MaxWait) // setup.Make has checked it
		for _, in := range p.Instances {
			i := slices.IndexFunc(in.Receivers, func(r setup.Receiver) bool { return r.IsSlow(maxWait) })
			if i < 0 || slices.Contains(qmgrs, in.QMgr) {
				continue
			}
			if note == "" {
				note = in.Receivers[i].Effect(in.QMgr) + ". Run " + in.Receivers[i].AlterHeartbeat(maxWait) + " there"
			}
			qmgrs = append(qmgrs, in.QMgr)
		}
	}
	if len(qmgrs) > 1 {
		note += ", and likewise on " + wording.List(qmgrs[1:], maxNamed)
	}
	if note != "" {
		s.cmd.Reporter.Note("Note: " + note + ". Then restart the channel on each sending queue manager, with STOP CHANNEL and START CHANNEL.")
	}
}
