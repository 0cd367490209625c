package binstore

import (
	"errors"
	"os"
	"path/filepath"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// startedFile exists once the selected binary runs its member. It is not part of [State], whose
// format is fixed.
const startedFile = "started"

// finalFile identifies the last attempt that has reached [Final]. It is separate for the same reason.
const finalFile = "final"

// MarkFinal records that the cluster has committed to an attempt, which outlasts its abandonment.
func (s *Store) MarkFinal(a Attempt) error {
	return atomicfile.Write(filepath.Join(s.dir, finalFile), []byte(a.Upgrade+" "+a.To.SHA256))
}

// WasFinal reports whether the last call of [Store.MarkFinal] was for an attempt.
func (s *Store) WasFinal(a Attempt) bool {
	text, err := hostfs.ReadFile(filepath.Join(s.dir, finalFile))
	return err == nil && string(text) == a.Upgrade+" "+a.To.SHA256
}

// PendingAt returns the pending attempt if its binary is the one at a path.
func (s *Store) PendingAt(path string) (Attempt, bool) {
	state, err := s.State()
	return state.Attempt, err == nil && state.Attempt.Pending() && s.HashAt(path) == state.Attempt.To.SHA256
}

// MarkStarted records that the member runs, and can therefore roll back on its own.
func (s *Store) MarkStarted() error {
	return os.WriteFile(filepath.Join(s.dir, startedFile), nil, 0o600)
}

// Started reports whether [Store.MarkStarted] was called since the last [Store.Select].
func (s *Store) Started() bool {
	_, err := os.Stat(filepath.Join(s.dir, startedFile))
	return err == nil
}

// Abandon ends the pending attempt of a member that is not running.
func (s *Store) Abandon(why string) error {
	unlock, err := datadir.Lock(s.dataDir)
	if err != nil {
		return err
	}
	state, err := s.State()
	if err == nil && state.Attempt.Pending() {
		state.Abandon(why)
		err = s.Save(state)
	}
	return errors.Join(err, unlock())
}
