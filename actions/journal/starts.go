package journal

import (
	"maps"
	"os"
	"slices"
)

// FileID identifies the current file, for Unstarted. It is "" if the file is empty or cannot be read.
func (j *Journal) FileID() string {
	id, err := fileID(j.path)
	if err != nil {
		return ""
	}
	return id
}

// Unstarted returns the attempts that certainly have no start line. fileIDs maps the AttemptKey of each attempt to
// the FileID from before it began. A journal that was rotated, replaced or damaged since then proves nothing.
func (j *Journal) Unstarted(fileIDs map[string]string) []string {
	f, err := os.Open(j.path)
	if err != nil {
		return nil
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil
	}
	current, err := hashFirstLine(f)
	if err != nil {
		return nil
	}
	missing := maps.Clone(fileIDs)
	maps.DeleteFunc(missing, func(_, id string) bool { return id != current })
	readAll, err := scanBackward(f, info.Size(), func(line []byte, _ int64) bool {
		attempt, result, ok := parseResult(line)
		if result == Started {
			delete(missing, attempt)
		}
		return ok && len(missing) > 0
	})
	if err != nil || !readAll {
		return nil
	}
	return slices.Sorted(maps.Keys(missing))
}
