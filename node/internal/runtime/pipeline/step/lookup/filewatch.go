package lookup

import (
	"time"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const pollInterval = time.Second

var (
	fileMissing = reject.Reason{
		Code: "lookup_file_missing",
		Text: `the lookup "{field}" needs the file {file} in {connection}, which is missing or empty; deliver it, or correct its name`,
	}
	fileGrowing = reject.Reason{
		Code: "lookup_file_growing",
		Text: `the lookup "{field}" needs the file {file} in {connection}, which is still being written; wait until it is complete, or raise max_wait`,
	}
)

// fileVersion identifies the content of a file. The zero value stands for one that is missing or empty.
type fileVersion struct {
	name, modified string
	size           int
}

// fileWatch waits for a file. It observes changes itself, because the clock of a remote system can be wrong.
type fileWatch struct {
	*step
	run      *pipeline.Run
	path     string
	deadline time.Time

	version fileVersion
	since   time.Time // when that was first seen
}

func newFileWatch(s *step, run *pipeline.Run, path string) *fileWatch {
	w := &fileWatch{step: s, run: run, path: path, deadline: time.Now()}
	if w.waits() {
		w.deadline = w.deadline.Add(s.File.MaxWait)
	}
	return w
}

// waits reports false for a run that takes the file as it is.
func (w *fileWatch) waits() bool { return !w.run.Preview && !w.run.Rehearsal }

// refresh reports whether the file has changed since it was last examined. After the deadline, that is an error.
func (w *fileWatch) refresh() (isChanged bool, _ error) {
	info, err := w.run.Do("file.stat", value.Of("connection", w.File.Connection, "path", w.path))
	if err != nil {
		return false, err
	}
	var version fileVersion
	if size := value.AsInt(value.Get(info, "size")); size > 0 {
		version = fileVersion{name: w.path, modified: value.AsString(value.Get(info, "modified")), size: size}
	}
	isChanged = version != w.version
	wasPresent := w.version.size > 0
	if isChanged {
		w.version, w.since = version, time.Now()
	}
	switch {
	case time.Now().Before(w.deadline):
	case version.size == 0:
		return false, w.rejection(fileMissing)
	case isChanged && wasPresent:
		return false, w.rejection(fileGrowing)
	}
	return isChanged, nil
}

func (w *fileWatch) rejection(reason reject.Reason) error {
	return reason.New("field", w.name(), "file", reject.Content(w.path), "connection", w.File.Connection)
}

// awaitStable returns once the file has been unchanged for the settle time, in this run or an earlier one.
func (w *fileWatch) awaitStable() error {
	for {
		if _, err := w.refresh(); err != nil {
			return err
		}
		pause := pollInterval
		if w.version.size > 0 {
			pause = min(pause, w.File.Settle-time.Since(w.since))
			if pause <= 0 || w.version == w.settled || !w.waits() {
				w.settled = w.version
				return nil
			}
		}
		if err := w.sleep(pause); err != nil {
			return err
		}
	}
}

// sleep ends with a checkpoint, which stops the run if its channel is paused or its node drains.
func (w *fileWatch) sleep(pause time.Duration) error {
	select {
	case <-time.After(pause):
		return w.run.Store.Commit(store.Commit{})
	case <-w.run.Context.Done():
		return w.run.Context.Err()
	}
}
