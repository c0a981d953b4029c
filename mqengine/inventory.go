package mqengine

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

// States of a queue manager, as IBM MQ names them.
const (
	StatusStarting          = "Starting"
	StatusRunning           = "Running"
	StatusQuiescing         = "Quiescing"
	StatusEnded             = "Ended normally"
	StatusEndedUnexpectedly = "Ended unexpectedly"
)

// Info is one line of dspmq.
type Info struct {
	Name   string
	Status string
	PID    int // of the hosting process; 0 if the queue manager has ended
	Folder string
}

// List returns the queue managers under data, sorted by folder name.
func List(data string) ([]Info, error) {
	entries, err := os.ReadDir(qmgrsDir(data))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list queue managers: %w", err)
	}
	var list []Info
	for _, e := range entries {
		name, ok := qmgrOfFolder(e.Name())
		if !ok || !e.IsDir() || strings.HasPrefix(e.Name(), workPrefix) {
			continue
		}
		info, err := look(name, filepath.Join(qmgrsDir(data), e.Name()))
		if err != nil {
			return nil, err
		}
		list = append(list, info)
	}
	return list, nil
}

// Look returns one queue manager; the error is 2058 if none has that name.
func Look(data, name string) (Info, error) {
	folder, err := Folder(data, name)
	if err != nil {
		return Info{}, err
	}
	there, err := exists(folder)
	if err != nil {
		return Info{}, err
	}
	if !there {
		return Info{}, errNoQMgr("MQCONN", data, name)
	}
	return look(name, folder)
}

func look(name, folder string) (Info, error) {
	info := Info{Name: name, Folder: folder, Status: StatusEndedUnexpectedly}
	running, h, err := inspectLock(folder)
	switch {
	case err != nil:
		return info, fmt.Errorf("queue manager %s: %w", name, err)
	case running && h.starting:
		info.Status, info.PID = StatusStarting, h.pid
	case running && h.isQuiescing:
		info.Status, info.PID = StatusQuiescing, h.pid
	case running:
		info.Status, info.PID = StatusRunning, h.pid
	case h.ended:
		info.Status = StatusEnded
	}
	return info, nil
}

func errNoQMgr(op, data, name string) error {
	return mqi.Errorf(op, name, mqi.MQRC_Q_MGR_NAME_ERROR, "there is no queue manager of that name under %s", data)
}

// workPrefix starts the names of folders that are being created or deleted. MQ names cannot contain it.
const workPrefix = "#"

// Delete removes a queue manager and all its data. It fails if the queue manager is running.
func Delete(data, name string) error {
	folder, err := Folder(data, name)
	if err != nil {
		return err
	}
	there, err := exists(folder)
	if err != nil {
		return err
	}
	if !there {
		return errNoQMgr("dltmqm", data, name)
	}
	lock, err := lockFolder(folder, name)
	if err != nil {
		return err
	}
	// Rename the folder first, so that an interrupted removal leaves no partial queue manager.
	trash, release, err := workFolder(data, "deleted-")
	if err == nil {
		if err = os.Rename(folder, filepath.Join(trash, "qm")); err != nil {
			err = errors.Join(err, release(), os.Remove(trash))
		}
	}
	if err != nil {
		return errors.Join(fmt.Errorf("delete queue manager %s: %w", name, err), lock.release(true))
	}
	err = errors.Join(lock.release(true), os.RemoveAll(trash), release())
	if err != nil {
		return fmt.Errorf("delete queue manager %s: %w", name, err)
	}
	return nil
}
