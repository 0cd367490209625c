package setup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/config"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// The state of setup mode in the data directory.
const (
	stateDir    = "setup"                  // also holds the temporary CA
	stateFile   = stateDir + "/state.json" // see state
	backupFile  = stateDir + "/backup.sbx" // the uploaded backup
	attemptFile = stateDir + "/attempt"    // the action of the last attempt, see beginAttempt
	stopFile    = stateDir + "/stop"       // asks the waiting process to exit
	lockFile    = "setup.lock"             // locked by the waiting process
)

// pollInterval is how often the waiting process and a command that stops it check on each other.
const pollInterval = 100 * time.Millisecond

// stopTimeout is how long a command waits for the waiting process to exit.
const stopTimeout = time.Minute

// state is what a link is built from. It is stored so that the link survives a restart.
type state struct {
	Code      string `json:"code"`
	CA        string `json:"ca"`
	Listen    string `json:"listen"` // bound address of the control port
	Advertise string `json:"advertise,omitempty"`
}

func readState(dir string) (state, error) {
	var s state
	text, err := hostfs.ReadFile(filepath.Join(dir, stateFile))
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

func (s state) write(dir string) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, stateFile), text)
}

// link uses the host's current addresses, which may have changed since the process started.
func (s state) link() client.SetupLink {
	return client.SetupLink{URLs: urls(addresses(s.Listen, s.Advertise)), CA: s.CA, Code: s.Code}
}

// Link returns the link of the process that is waiting for setup in dir. It returns an
// [odb.NotFound] error if there is none.
func Link(dir string) (client.SetupLink, error) {
	const op = "read the setup link in"
	if config.Exists(dir) {
		return client.SetupLink{}, odb.Errorf(odb.Conflict, op, dir, "the host is already set up")
	}
	waiting, err := isWaiting(dir)
	if err != nil {
		return client.SetupLink{}, fmt.Errorf("%s %s: %w", op, dir, err)
	}
	s, err := readState(dir)
	if !waiting || errors.Is(err, fs.ErrNotExist) {
		return client.SetupLink{}, odb.Errorf(odb.NotFound, op, dir, "no process is waiting for setup")
	}
	if err != nil {
		return client.SetupLink{}, fmt.Errorf("%s %s: %w", op, dir, err)
	}
	return s.link(), nil
}

// isWaiting reports whether a process holds the lock. It creates no file, because it may
// run as root in the service user's directory.
func isWaiting(dir string) (bool, error) {
	lock := flock.New(filepath.Join(dir, lockFile), flock.SetFlag(os.O_RDONLY))
	free, err := lock.TryRLock()
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return !free, lock.Unlock()
}

// Stop prepares dir for an init, join or restore on the host. It stops the process that is
// waiting for setup, reports whether there was one, and removes what setup mode has left.
func Stop(ctx context.Context, dir string, next hostapi.SetupAction) (stopped bool, err error) {
	if _, err := os.Stat(filepath.Join(dir, stateDir)); err != nil || config.Exists(dir) {
		return false, nil // the caller's own operation reports an unusable directory
	}
	if stopped, err = requestStop(ctx, dir); err != nil {
		return false, fmt.Errorf("stop the process that is waiting for setup in %s: %w", dir, err)
	}
	if err := discardAttempt(dir, next); err != nil {
		return stopped, err
	}
	return stopped, RemoveState(dir)
}

// requestStop uses a file, because a signal or a request would not reach a process on Windows
// or in another namespace.
func requestStop(ctx context.Context, dir string) (stopped bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		waiting, err := isWaiting(dir)
		if err != nil || !waiting {
			return stopped, err
		}
		if err := createStopFile(dir); err != nil {
			return false, err
		}
		stopped = true
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-tick.C:
		}
	}
}

func createStopFile(dir string) error {
	root, err := os.OpenRoot(dir) // root must not follow a link out of the service user's directory
	if err != nil {
		return err
	}
	defer root.Close() //nolint:errcheck // a directory handle
	if err := root.WriteFile(stopFile, nil, 0o600); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil // the setup has just completed
}

// RemoveState removes the code, the temporary CA and the uploaded backup from dir. No process
// may be waiting there.
func RemoveState(dir string) error {
	if err := removeAll(dir, stateDir); err != nil {
		return fmt.Errorf("remove the setup state in %s: %w", dir, err)
	}
	return nil
}

// removeAll removes files and directories without following links out of dir.
func removeAll(dir string, names ...string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close() //nolint:errcheck // a directory handle
	var errs []error
	for _, name := range names {
		errs = append(errs, hostfs.Retry(func() error { return root.RemoveAll(name) }))
	}
	return errors.Join(errs...)
}
