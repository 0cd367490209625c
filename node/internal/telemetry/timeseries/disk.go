package timeseries

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// spillFileExt is the extension of the files in which a stopping node saves the per-minute statistics that
// it could not write to Redis.
const spillFileExt = ".minutes"

// savePending saves the unwritten per-minute statistics to disk, so that the node's next process can write them
// to Redis. It includes those that were unwritten when Run returned but have been written since, because Redis
// may have stopped right after accepting them.
func (a *Archive) savePending() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, m := range a.pending {
		if !slices.ContainsFunc(a.saved, func(o Minute) bool { return o.ID == m.ID }) {
			a.saved = append(a.saved, m)
		}
	}
	if a.cfg.Dir == "" || len(a.saved) == 0 {
		return
	}
	text, err := json.Marshal(a.saved)
	path := filepath.Join(a.cfg.Dir, a.processID+spillFileExt)
	if err == nil {
		err = atomicfile.MkdirAll(a.cfg.Dir)
	}
	if err == nil {
		err = atomicfile.Write(path, text)
	}
	if err != nil {
		a.log.Error("cannot save statistics to disk; the last minutes may be lost", "error", err)
	}
}

// Close saves to disk the statistics that were recorded after Run returned.
func (a *Archive) Close() error {
	a.EndMinute()
	a.savePending()
	return nil
}

// recoverFiles queues for Redis the per-minute statistics that earlier processes of this node saved to disk.
// The files remain until the whole queue has been written.
func (a *Archive) recoverFiles() {
	if a.cfg.Dir == "" {
		return
	}
	list, err := os.ReadDir(a.cfg.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		a.log.Warn("cannot read statistics saved by previous process", "error", err)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, file := range list {
		path := filepath.Join(a.cfg.Dir, file.Name())
		if !strings.HasSuffix(path, spillFileExt) || strings.HasPrefix(file.Name(), a.processID) || a.recovered[path] {
			continue
		}
		a.recovered[path] = true
		var minutes []Minute
		text, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(text, &minutes)
		}
		if err != nil {
			a.log.Warn("cannot read statistics saved by previous process", "file", path, "error", err)
		}
		for _, m := range minutes {
			a.enqueue(m)
		}
	}
}

// removeRecovered deletes the recovered files once their minutes are written. The caller holds mu.
func (a *Archive) removeRecovered() {
	for path := range a.recovered {
		if err := hostfs.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			a.log.Warn("cannot remove statistics file after writing it to Redis", "file", path, "error", err)
			continue
		}
		delete(a.recovered, path)
	}
}
