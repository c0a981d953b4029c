package routing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

// view is the data of one queue manager that decides the route of one name.
type view struct {
	from    string
	manager map[string]string   // DISPLAY QMGR
	members []map[string]string // DISPLAY CLUSQMGR
	path    []string            // the aliases and remote definitions that the name resolves through
	defBind string              // DEFBIND of the first definition in the path
	// The name resolves in one of three ways: puts are disabled, one queue manager gets the message, or the
	// workload algorithm chooses among instances.
	inhibited bool
	target    string
	instances []api.Instance
	// definition is the local instance, or nil. incomplete is set if other instances may exist.
	definition map[string]string
	incomplete bool
}

func (v *view) name() string { return v.manager["QMNAME"] }

func (v *view) isMember(qmgr string) bool {
	return slices.ContainsFunc(v.members, func(m map[string]string) bool { return m["CLUSQMGR"] == qmgr })
}

// display calls q.Display and trims the values, because MQ shows an empty value as a blank.
func (q QueueManager) display(ctx context.Context, noun, name string) ([]map[string]string, error) {
	rows, err := q.Display(ctx, noun, name)
	if err != nil {
		return nil, fmt.Errorf("display %s %s: %w", noun, name, err)
	}
	for _, row := range rows {
		for key, value := range row {
			row[key] = strings.TrimSpace(value)
		}
	}
	return rows, nil
}

// gather reads the definitions that a name resolves through, and the instances at their end.
func (q QueueManager) gather(ctx context.Context, from string, req api.ExplainReq) (*view, error) {
	if strings.ContainsAny(req.Queue, "*'") {
		return nil, mqi.Errorf("EXPLAIN", req.Queue, mqi.MQRC_UNKNOWN_OBJECT_NAME, "this is not the name of a single queue")
	}
	managers, err := q.display(ctx, "QMGR", "")
	if err != nil {
		return nil, err
	}
	if len(managers) == 0 {
		return nil, errors.New("display QMGR: the answer is empty")
	}
	v := &view{from: from, manager: managers[0]}
	if v.members, err = q.display(ctx, "CLUSQMGR", "*"); err != nil {
		return nil, err
	}
	if req.QMgr != "" && req.QMgr != from {
		v.target = req.QMgr
		return v, nil
	}
	queue, err := q.resolve(ctx, v, req.Queue)
	if err != nil || v.inhibited || v.target != "" {
		return v, err
	}
	if err := q.readInstances(ctx, v, queue); err != nil {
		return nil, err
	}
	if req.QMgr != "" { // a sender that names a queue manager gets its instance, or none
		v.instances = slices.DeleteFunc(v.instances, func(in api.Instance) bool { return in.QMgr != from })
	}
	if len(v.instances) == 0 {
		step := "check the spelling, or open the queue there once, so that " + v.name() + " asks the full repositories"
		if lost := v.describeLostRepositories(); lost != "" {
			step = "it cannot ask the full repositories, because " + lost + "; check that repository and its channel"
		}
		return nil, mqi.Errorf("EXPLAIN", req.Queue, mqi.MQRC_UNKNOWN_OBJECT_NAME, "%s knows no instance of %s; %s", v.name(), queue, step)
	}
	if v.keepSendersClusters(); len(v.instances) == 0 {
		return nil, mqi.Errorf("EXPLAIN", req.Queue, mqi.MQRC_UNKNOWN_OBJECT_NAME, "%s knows no instance of %s in a cluster of %s", v.name(), queue, from)
	}
	return v, nil
}

// keepSendersClusters drops the instances in clusters that another sender has not joined, as far as the records show.
func (v *view) keepSendersClusters() {
	if v.from == v.name() || !v.isMember(v.from) {
		return
	}
	v.instances = slices.DeleteFunc(v.instances, func(in api.Instance) bool {
		isJoined := slices.ContainsFunc(v.members, func(m map[string]string) bool { return m["CLUSQMGR"] == v.from && m["CLUSTER"] == in.Cluster })
		return in.Cluster != "" && !isJoined
	})
}

// describeLostRepositories names the clusters in which the queue manager reaches no full repository, or returns "".
func (v *view) describeLostRepositories() string {
	var lost, channels []string
	reaches := map[string]bool{}
	for _, m := range v.members {
		if m["QMTYPE"] == "REPOS" && (m["QMID"] == v.manager["QMID"] || carries(parseChannelStatus(m["STATUS"]))) {
			reaches[m["CLUSTER"]] = true
		}
	}
	for _, m := range v.members {
		if m["QMTYPE"] == "REPOS" && !reaches[m["CLUSTER"]] {
			lost = append(lost, m["CLUSTER"])
			channels = append(channels, m["CHANNEL"]+" is "+m["STATUS"])
		}
	}
	if len(lost) == 0 {
		return ""
	}
	slices.Sort(lost)
	return "no full repository of " + wording.Series(slices.Compact(lost)) + " can be reached (" + wording.List(channels, 4) + ")"
}

// resolve follows the local definitions of a name, and returns the name of the cluster queue at their end.
func (q QueueManager) resolve(ctx context.Context, v *view, name string) (string, error) {
	for range 2 { // an alias cannot name another alias
		rows, err := q.display(ctx, "QUEUE", name)
		if err != nil || len(rows) == 0 {
			return name, err
		}
		def := rows[0]
		clustered := def["CLUSTER"]+def["CLUSNL"] != ""
		if v.from != v.name() {
			if clustered {
				v.definition = def
			}
			return name, nil
		}
		v.defBind = cmp.Or(v.defBind, def["DEFBIND"])
		switch kind := def["TYPE"]; {
		case kind == "QLOCAL" && clustered:
			v.definition = def
			return name, nil
		case kind == "QLOCAL":
			v.path = append(v.path, fmt.Sprintf("QLOCAL(%s) of %s, in no cluster", name, v.from))
			v.target = v.from
		case kind == "QREMOTE":
			v.path = append(v.path, fmt.Sprintf("QREMOTE(%s) RNAME(%s) RQMNAME(%s)", name, def["RNAME"], def["RQMNAME"]))
			name, v.target = def["RNAME"], def["RQMNAME"]
		case kind == "QALIAS" && len(v.path) == 0:
			base := cmp.Or(def["TARGET"], def["TARGQ"])
			v.path = append(v.path, fmt.Sprintf("QALIAS(%s) TARGET(%s)", name, base))
			name = base
		default:
			return "", mqi.Errorf("EXPLAIN", name, mqi.MQRC_Q_TYPE_ERROR, "a message cannot be put to %s(%s) this way", kind, name)
		}
		v.inhibited = def["PUT"] == sample.Disabled
		if v.inhibited || v.target != "" {
			break
		}
	}
	return name, nil
}

// readInstances reads the instances of a cluster queue. The local one comes from its definition, because the
// cluster's record shows a change a moment later.
func (q QueueManager) readInstances(ctx context.Context, v *view, queue string) error {
	rows, err := q.display(ctx, "QCLUSTER", queue)
	if err != nil {
		return err
	}
	qmid := v.manager["QMID"]
	if def := v.definition; def != nil {
		def["CLUSQMGR"], def["QMID"] = v.name(), qmid
		for _, row := range rows { // a definition with a namelist has one record for each cluster
			if row["QMID"] == qmid {
				def["CLUSTER"] = row["CLUSTER"]
				v.addInstance(def)
			}
		}
		if len(v.instances) == 0 {
			v.addInstance(def)
		}
	}
	others := 0
	for _, row := range rows {
		if row["QMID"] != qmid && row["CLUSQT"] != "QMGR" {
			v.addInstance(row)
			others++
		}
	}
	if others > 0 {
		return nil // a partial repository receives all instances at once
	}
	sampled, known := q.Sampled(queue)
	for i := range sampled {
		if in := &sampled[i]; !in.Local {
			v.instances = append(v.instances, SampledInstance(in))
		}
	}
	v.incomplete = !known && v.manager["REPOS"]+v.manager["REPOSNL"] == ""
	return nil
}

func (v *view) addInstance(row map[string]string) {
	v.instances = append(v.instances, RecordedInstance(row, v.manager["QMID"]))
}
