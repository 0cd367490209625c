package winservice

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
	"golang.org/x/sys/windows/svc/mgr"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/backoff"
)

const (
	opInstall = "install the service"
	// stopMargin is how long the service's process may take to exit after the member has.
	stopMargin = 10 * time.Second
)

// Install copies the binary to Program Files, gives the data directory to [Account], and registers
// and starts the service. An installed service is restarted with the new binary.
func Install(ctx context.Context, cfg Config) (Registration, error) {
	m, err := mgr.Connect()
	if err != nil {
		return Registration{}, explain(opInstall, err)
	}
	defer m.Disconnect() //nolint:errcheck // a handle
	r, err := plan(cfg.Dir)
	if err != nil {
		return r, err
	}
	replacement, err := stage(cfg.Source, r.Binary)
	if err != nil {
		return r, explain(opInstall, err)
	}
	if replacement != nil {
		defer replacement.Discard()
	}
	if err := prepareDataDir(r.Dir); err != nil {
		return r, explain(opInstall, err)
	}
	s, err := register(m, r)
	if err != nil {
		return r, explain(opInstall, err)
	}
	defer s.Close() //nolint:errcheck // a handle
	if err := configure(s, cfg.StopTimeout); err != nil {
		return r, explain("configure the service", err)
	}
	if err := stop(ctx, s); err != nil {
		return r, explain("stop the service", err)
	}
	if replacement != nil {
		if err = replacement.Commit(); err != nil { // the previous binary starts again
			err = fmt.Errorf("%w; end the commands that run %s, and install again", err, r.Binary)
		}
	}
	return r, errors.Join(err, explain("start the service", s.Start()))
}

// plan returns the registration for a data directory, or the reason against it.
func plan(dir string) (Registration, error) {
	r, err := Installed()
	switch {
	case odb.KindOf(err) == odb.NotFound:
	case err != nil:
		return r, err
	case !strings.EqualFold(r.Dir, dir) || !strings.EqualFold(r.Account, Account):
		return r, odb.Errorf(odb.Conflict, opInstall, Name, "it is already installed for %s and the account %s; run signalbox winservice uninstall first", r.Dir, r.Account)
	default:
		return r, nil
	}
	if strings.Count(dir, "%") > 1 {
		return r, odb.Errorf(odb.Invalid, opInstall, Name, "Windows would read a part of %s as a variable; choose a directory without %%", dir)
	}
	if _, err := os.Stat(datadir.LockFiles(dir)[0]); err == nil {
		unlock, err := datadir.Lock(dir)
		if err != nil {
			return r, odb.Errorf(odb.Conflict, opInstall, Name, "%w", err)
		}
		defer unlock() //nolint:errcheck // the node reports a lock that remains
	}
	programs, err := windows.KnownFolderPath(windows.FOLDERID_ProgramFiles, 0)
	return Registration{Binary: filepath.Join(programs, folderName, "signalbox.exe"), Dir: dir, Account: Account}, explain(opInstall, err)
}

// stage copies a binary to a temporary file next to its target. It returns nil if they are one file.
func stage(source, target string) (*atomicfile.File, error) {
	if err := makeTrustedDir(filepath.Dir(target), sharedDir); err != nil {
		return nil, err
	}
	if err := checkAccess(filepath.Dir(target), writeRights); err != nil { // Windows loads libraries from there
		return nil, err
	}
	in, err := os.Open(source)
	if err != nil {
		return nil, err
	}
	defer in.Close() //nolint:errcheck // only read
	info, err := in.Stat()
	if err != nil {
		return nil, err
	}
	if installed, err := os.Stat(target); err == nil && os.SameFile(info, installed) {
		return nil, checkAccess(target, writeRights)
	}
	out, err := atomicfile.Create(target)
	if err != nil {
		return nil, err
	}
	if _, err := io.Copy(out, in); err != nil {
		out.Discard()
		return nil, err
	}
	return out, nil
}

// Uninstall stops the service and removes its registration. The binary and the data remain.
func Uninstall(ctx context.Context) (Registration, error) {
	const op = "uninstall the service"
	r, err := Installed()
	if err != nil {
		return r, err
	}
	m, err := mgr.Connect()
	if err != nil {
		return r, explain(op, err)
	}
	defer m.Disconnect() //nolint:errcheck // a handle
	s, err := m.OpenService(Name)
	if err != nil {
		return r, explain(op, err)
	}
	defer s.Close() //nolint:errcheck // a handle
	if err := stop(ctx, s); err != nil {
		return r, explain(op, err)
	}
	return r, explain(op, s.Delete())
}

// stop stops the service and waits for its process, which locks the binary until it has exited.
func stop(ctx context.Context, s *mgr.Service) error {
	status, err := s.Query()
	if err != nil || status.State == svc.Stopped {
		return err
	}
	process, openErr := windows.OpenProcess(windows.SYNCHRONIZE, false, status.ProcessId)
	if openErr == nil {
		defer windows.CloseHandle(process) //nolint:errcheck // a handle
	}
	for ; err == nil && status.State != svc.Stopped; status, err = s.Query() {
		if status.State == svc.Running {
			_, err := s.Control(svc.Stop)
			if err != nil && !errors.Is(err, windows.ERROR_SERVICE_NOT_ACTIVE) && !errors.Is(err, windows.ERROR_SERVICE_CANNOT_ACCEPT_CTRL) {
				return err
			}
		}
		if !backoff.Sleep(ctx, 100*time.Millisecond) {
			return ctx.Err()
		}
	}
	if err == nil && openErr == nil {
		_, err = windows.WaitForSingleObject(process, uint32(stopMargin.Milliseconds()))
	}
	return err
}

// explain adds the operation and a remedy to an error, unless it is nil.
func explain(op string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, windows.ERROR_ACCESS_DENIED):
		return odb.Errorf(odb.Denied, op, Name, "%w; open the terminal with Run as administrator", err)
	case errors.Is(err, windows.ERROR_SERVICE_MARKED_FOR_DELETE):
		return odb.Errorf(odb.Conflict, op, Name, "Windows is still removing it; close the Services window and Task Manager, and try again")
	case errors.Is(err, windows.ERROR_SERVICE_LOGON_FAILED):
		return odb.Errorf(odb.Denied, op, Name, `%w; give %s the right "Log on as a service" in the group policy`, err, Account)
	}
	return fmt.Errorf("%s %s: %w", op, Name, err)
}
