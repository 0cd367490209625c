package winservice

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/registry"
	"golang.org/x/sys/windows/svc/mgr"

	"signalbox.internal/odb"
)

// folderName is the service's folder in Program Files and in ProgramData.
const folderName = "Signalbox"

func arguments(dir string) []string { return []string{"winservice", "run", "--dir", dir} }

// Installed describes the service, and needs no privileges. The error is NotFound if there is none,
// and a Conflict if something other than [Install] has registered its name.
func Installed() (Registration, error) {
	const op = "find the service"
	key, err := registry.OpenKey(registry.LOCAL_MACHINE, `SYSTEM\CurrentControlSet\Services\`+Name, registry.QUERY_VALUE)
	if errors.Is(err, registry.ErrNotExist) {
		return Registration{}, odb.Errorf(odb.NotFound, op, Name, "it is not installed")
	}
	if err != nil {
		return Registration{}, fmt.Errorf("%s %s: %w", op, Name, err)
	}
	defer key.Close() //nolint:errcheck // only read
	line, _, err := key.GetStringValue("ImagePath")
	if errors.Is(err, registry.ErrNotExist) { // the key has only settings, such as Environment
		return Registration{}, odb.Errorf(odb.NotFound, op, Name, "it is not installed")
	}
	words, err := windows.DecomposeCommandLine(line)
	if err != nil || len(words) == 0 || !slices.Equal(words[1:], arguments(words[len(words)-1])) {
		return Registration{}, odb.Errorf(odb.Conflict, op, Name, "it was not registered by signalbox winservice; stop it and remove it with sc.exe delete %s", Name)
	}
	account, _, _ := key.GetStringValue("ObjectName") // missing means LocalSystem
	return Registration{Binary: words[0], Dir: words[len(words)-1], Account: account}, nil
}

// DefaultDir returns the data directory of the installed service, or else the one in ProgramData.
func DefaultDir() (string, error) {
	if r, err := Installed(); err == nil {
		return r.Dir, nil
	}
	dir, err := windows.KnownFolderPath(windows.FOLDERID_ProgramData, 0)
	if err != nil {
		return "", fmt.Errorf("find ProgramData: %w", err)
	}
	return filepath.Join(dir, folderName), nil
}

// register opens the service, and creates it if necessary.
func register(m *mgr.Mgr, r Registration) (*mgr.Service, error) {
	s, err := m.OpenService(Name)
	if !errors.Is(err, windows.ERROR_SERVICE_DOES_NOT_EXIST) {
		return s, err
	}
	return m.CreateService(Name, r.Binary, mgr.Config{
		DisplayName: "Signalbox", Description: "Signalbox integration server. Its log is " + LogPath(r.Dir),
		StartType: mgr.StartAutomatic, ErrorControl: mgr.ErrorNormal, ServiceStartName: r.Account,
	}, arguments(r.Dir)...)
}

// configure sets the recovery from a crash, the time to stop at shutdown, and the privileges.
func configure(s *mgr.Service, stopTimeout time.Duration) error {
	const day = 24 * 60 * 60
	restart := []mgr.RecoveryAction{{Type: mgr.ServiceRestart, Delay: 5 * time.Second}} // Windows repeats the last action
	milliseconds := uint32((stopTimeout + stopMargin).Milliseconds())
	// Services have SeImpersonatePrivilege by default, with which deployed code could become SYSTEM.
	privileges := &append(windows.StringToUTF16("SeChangeNotifyPrivilege"), 0)[0]
	return errors.Join(
		s.SetRecoveryActions(restart, day),
		windows.ChangeServiceConfig2(s.Handle, windows.SERVICE_CONFIG_PRESHUTDOWN_INFO, (*byte)(unsafe.Pointer(&milliseconds))),
		windows.ChangeServiceConfig2(s.Handle, windows.SERVICE_CONFIG_REQUIRED_PRIVILEGES_INFO, (*byte)(unsafe.Pointer(&privileges))),
	)
}
