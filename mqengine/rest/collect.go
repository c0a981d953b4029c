package rest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// collect converts the members of a JSON object, including nested ones, to parameters of cmd.
func collect(cmd *mqsc.Command, object string, body map[string]any) error {
	for _, key := range slices.Sorted(maps.Keys(body)) {
		path := key
		if object != "" {
			path = object + "." + key
		}
		if inner, ok := body[key].(map[string]any); ok {
			if err := collect(cmd, path, inner); err != nil {
				return err
			}
			continue
		}
		at := slices.IndexFunc(queueMembers, func(m member) bool { return m.path() == path })
		if at < 0 {
			return fmt.Errorf("%s is no attribute of a queue", path)
		}
		p, err := queueMembers[at].param(body[key])
		if err != nil {
			return err
		}
		cmd.Params = append(cmd.Params, p)
	}
	return nil
}
