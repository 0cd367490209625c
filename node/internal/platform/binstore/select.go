package binstore

import (
	"fmt"
	"log/slog"
	"path/filepath"

	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb/hostfs"
)

// MaxStarts is the number of failed starts after which the previous binary runs.
const MaxStarts = 3

// Select returns the path of the verified stored binary that the installed one should run instead
// of itself, or "". It counts the start as failed until the member resets [State.Starts].
func (s *Store) Select(installedPath, installedVersion string, log *slog.Logger) string {
	state, err := s.State()
	if err == nil && state.Current.SHA256 == "" && !state.Attempt.Pending() {
		return ""
	}
	if err == nil {
		err = s.Usable()
	}
	if err != nil {
		log.Warn("ignoring stored binaries; running the installed binary", "error", err)
		return ""
	}
	unlock, err := datadir.Lock(s.dataDir)
	if err != nil { // the member is already running, which the caller finds out too
		return ""
	}
	defer unlock() //nolint:errcheck // a lock that remains is reported by the next attempt to take it
	state.Installed = installedPath
	_ = hostfs.Remove(filepath.Join(s.dir, startedFile)) // it usually does not exist
	selected := s.choose(&state, installedVersion, log)
	if err := s.Save(state); err != nil {
		log.Warn("cannot count this start", "error", err)
	}
	if selected.SHA256 == "" {
		return ""
	}
	log.Info("starting stored binary", "version", selected.Version, "installed", installedVersion)
	return s.Path(selected.SHA256)
}

// Preview returns the path that [Store.Select] would return, and changes nothing.
func (s *Store) Preview(installedVersion string) string {
	state, err := s.State()
	if err != nil || s.Usable() != nil {
		return ""
	}
	if selected := s.choose(&state, installedVersion, slog.New(slog.DiscardHandler)); selected.SHA256 != "" {
		return s.Path(selected.SHA256)
	}
	return ""
}

// choose returns the stored binary to run, if any, and updates the state.
func (s *Store) choose(state *State, installed string, log *slog.Logger) Binary {
	if state.Attempt.Pending() {
		err := s.checkAttempt(*state, installed)
		if err == nil {
			state.Starts++
			return state.Attempt.To
		}
		log.Warn("abandoning the upgrade on this member", "error", err)
		state.Abandon(err.Error())
	}
	runnable := func(b Binary) bool {
		if b.SHA256 == "" || release.Compare(b.Version, installed) <= 0 {
			return false
		}
		err := s.Verify(b.SHA256)
		if err != nil {
			log.Warn("ignoring stored binary", "version", b.Version, "error", err)
		}
		return err == nil
	}
	if state.Starts >= MaxStarts {
		log.Warn("stored binary failed to start; running the previous binary", "version", state.Current.Version, "starts", state.Starts)
	} else if runnable(state.Current) {
		state.Starts++
		return state.Current
	}
	state.Starts = 0 // the cause may not be the binary, so the next start tries it again
	if runnable(state.Previous) {
		return state.Previous
	}
	return Binary{}
}

// checkAttempt returns an error if the binary of the pending attempt must not be started.
func (s *Store) checkAttempt(state State, installed string) error {
	to := state.Attempt.To
	switch {
	case state.Starts >= MaxStarts:
		return fmt.Errorf("version %s failed to start %d times", to.Version, state.Starts)
	case release.Compare(to.Version, installed) < 0:
		return fmt.Errorf("the installed version %s is newer than %s", installed, to.Version)
	}
	return s.Verify(to.SHA256)
}
