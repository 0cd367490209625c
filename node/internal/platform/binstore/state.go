package binstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

const stateFile = "state.json"

// Binary identifies a stored binary. An empty SHA256 means one outside the store.
type Binary struct {
	SHA256  string `json:"sha256,omitempty"`
	Version string `json:"version,omitempty"`
}

// State records which binary a member runs. The installed binary of any earlier release reads and
// rewrites it, so its format must not change. Only the holder of the data directory's lock may
// write it.
type State struct {
	Installed string  `json:"installed,omitempty"` // path of the binary that last called Select
	Current   Binary  `json:"current"`             // of the last committed upgrade
	Previous  Binary  `json:"previous"`            // ran before Current
	Starts    int     `json:"starts"`              // consecutive starts that have not proved successful
	Attempt   Attempt `json:"attempt"`             // the latest one
}

// Phase is the progress of an [Attempt].
type Phase string

// In the first three phases, the attempt's binary runs at the next start.
const (
	Testing   Phase = "testing" // it exits as soon as it could serve, and must not migrate the ODB
	Trial     Phase = "trial"   // it serves, but must neither migrate the ODB nor announce new features
	Final     Phase = "final"   // the cluster has committed to it
	Tested    Phase = "tested"
	Committed Phase = "committed"
	Abandoned Phase = "abandoned"
)

// Attempt is a member's switch to another binary.
type Attempt struct {
	Upgrade        string   `json:"upgrade,omitempty"` // ID of the cluster upgrade
	Phase          Phase    `json:"phase,omitempty"`
	To             Binary   `json:"to"`
	From           Binary   `json:"from"`
	FromPath       string   `json:"from_path,omitempty"`
	TimeoutSeconds int64    `json:"timeout_seconds,omitempty"` // for the binary to become healthy
	Known          []string `json:"known,omitempty"`           // problems that the member already had
	Returns        int      `json:"returns,omitempty"`         // switches back to From that were started
	Error          string   `json:"error,omitempty"`           // why it was abandoned, unless by the cluster
}

// Pending reports whether the attempt's binary is meant to run, but is not permanent yet.
func (a Attempt) Pending() bool { return a.Phase == Testing || a.Phase == Trial || a.Phase == Final }

// StartTimeout is how long the binary may take to start. The other half of the timeout remains for
// the health check.
func (a Attempt) StartTimeout() time.Duration {
	return time.Duration(a.TimeoutSeconds) * time.Second / 2
}

// Abandon ends the attempt, so that the earlier binary runs at the next start.
func (s *State) Abandon(why string) { s.Attempt.Phase, s.Attempt.Error, s.Starts = Abandoned, why, 0 }

// Commit makes the attempt's binary permanent.
func (s *State) Commit() {
	if s.Attempt.From.SHA256 != s.Attempt.To.SHA256 {
		s.Previous = s.Attempt.From
	}
	s.Current, s.Attempt.Phase, s.Starts = s.Attempt.To, Committed, 0
}

// State reads the state. It is the zero value if the member was never upgraded remotely.
func (s *Store) State() (State, error) {
	var state State
	path := filepath.Join(s.dir, stateFile)
	text, err := hostfs.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &state)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return State{}, fmt.Errorf("read %s: %w", path, err)
	}
	return state, nil
}

// Save replaces the state.
func (s *Store) Save(state State) error {
	text, err := json.Marshal(state)
	if err == nil {
		err = atomicfile.Write(filepath.Join(s.dir, stateFile), text)
	}
	if err != nil {
		return fmt.Errorf("save the upgrade state: %w", err)
	}
	return nil
}
