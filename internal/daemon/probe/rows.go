package probe

import (
	"maps"
	"os"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// hostRow returns the row for the daemon's host.
func hostRow(qmgr string, use *sample.Host) sample.Row {
	name, err := os.Hostname()
	if err != nil || name == "" {
		name = "localhost"
	}
	values := map[string]any{"HOST": name, "QMGR": qmgr}
	if use != nil {
		values["CPU"] = use.CPU
		values["MEMORY"] = use.Memory
		values["DISK"] = use.Disk
	}
	return sample.NewRow(sample.GroupHost, name, values)
}

// processRow returns one row for all processes that match a name or pattern.
func processRow(qmgr, name string, all []sample.Process, now time.Time) sample.Row {
	values := map[string]any{"PROCESS": name, "QMGR": qmgr}
	if all == nil {
		return sample.NewRow(sample.GroupProcess, name, values)
	}
	count := 0
	var memory int64
	var youngest time.Time
	for i := range all {
		if p := &all[i]; p.Matches(name) {
			count++
			memory += p.Memory
			if p.Started.After(youngest) {
				youngest = p.Started
			}
		}
	}
	values["COUNT"], values["MEMORY"] = count, int(memory>>20)
	if count > 0 {
		values["UPTIME"] = max(0, int(now.Sub(youngest).Seconds()))
	}
	return sample.NewRow(sample.GroupProcess, name, values)
}

// probeRows returns a row for each item of a probe, or a single row for a probe without items.
func (m *Meter) probeRows(p *rule.Probe, r *result) []sample.Row {
	own := map[string]any{"PROBE": p.Name, "QMGR": m.opt.QMgr, "ITEM": "", "RESULT": "FAILED", "TIME": int(r.took.Milliseconds())}
	if r.OK {
		own["RESULT"] = "OK"
	}
	isUnknown := r.Unknown || p.Items != "" && !r.OK
	if isUnknown && len(r.items) == 0 { // without a row, no rule would miss a value
		return []sample.Row{unknownRow(p, "")}
	}
	if p.Items == "" {
		return []sample.Row{p.Row("", own)}
	}
	rows := make([]sample.Row, 0, len(r.items))
	for _, it := range r.items {
		if !r.OK { // the last printed values are out of date
			rows = append(rows, unknownRow(p, it.name))
			continue
		}
		values := maps.Clone(it.values)
		maps.Copy(values, own)
		values["ITEM"] = it.name
		rows = append(rows, p.Row(it.name, values))
	}
	return rows
}

func unknownRow(p *rule.Probe, item string) sample.Row {
	row := p.Row(item, nil)
	row.Env = nil
	return row
}
