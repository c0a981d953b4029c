package doctor

import (
	"path/filepath"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/mover/trail"
	"github.com/situationd/situationd/mqengine"
)

// PlacesOf returns the files and folders that the daemon of a file writes.
func PlacesOf(cfg *config.Config, data string) datadir.Places {
	name, _ := mqengine.FolderName(cfg.QueueManager.Name) // the loader has checked the name
	places := datadir.Places{{data, "daemon", name}}
	if cfg.QueueManager.Connect == config.Hosted {
		places = append(places, []string{data, "qmgrs", name})
	}
	if journal := cfg.Journal.Path; filepath.IsAbs(journal) {
		for _, file := range []string{journal, trail.Path(journal)} {
			places = append(places, []string{filepath.Dir(file), filepath.Base(file)}, []string{filepath.Dir(file), filepath.Base(file) + ".[0-9]*"})
		}
	}
	return places
}
