package modbus

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"go.bug.st/serial"
	"golang.org/x/sys/unix"
)

// SerialPorts lists the serial ports of this host without opening them. Stable names come first.
func SerialPorts() ([]string, error) {
	stable, errStable := filepath.Glob("/dev/serial/by-id/*")
	numbered, err := filepath.Glob("/dev/tty?*")
	return slices.DeleteFunc(append(stable, numbered...), func(name string) bool {
		number, err := serialNumber(name)
		uart, _ := os.ReadFile(sysfsPath(number, "type"))
		return err != nil || string(uart) == "0\n" // a placeholder without hardware
	}), cmp.Or(errStable, err)
}

func resolveDevice(name string) (string, error) { return filepath.EvalSymlinks(name) }

func sysfsPath(number uint64, file string) string {
	return fmt.Sprintf("/sys/dev/char/%d:%d/%s", unix.Major(number), unix.Minor(number), file)
}

// serialNumber returns the device number of a serial port or pseudo-terminal. It does not open the
// file, because that alone starts some devices, such as a watchdog.
func serialNumber(name string) (uint64, error) {
	var stat unix.Stat_t
	if err := unix.Stat(name, &stat); err != nil {
		return 0, err
	}
	major := unix.Major(stat.Rdev)
	subsystem, _ := os.Readlink(sysfsPath(stat.Rdev, "subsystem"))
	console := major == 5 || major == 4 && unix.Minor(stat.Rdev) < 64
	pseudo := major >= 136 && major <= 143
	if stat.Mode&unix.S_IFMT != unix.S_IFCHR || console || !pseudo && filepath.Base(subsystem) != "tty" {
		return 0, errNotSerial
	}
	return stat.Rdev, nil
}

// hasSession reports whether a device is the controlling terminal of a visible process.
func hasSession(number uint64) bool {
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	return slices.ContainsFunc(files, func(file string) bool {
		stat, _ := os.ReadFile(file) // the process may have exited
		fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
		return len(fields) > 4 && string(fields[4]) == strconv.FormatUint(number, 10)
	})
}

// openDevice uses the library only to configure the port. Its descriptor would be inherited by child
// processes, and its Read panics if the descriptor is above 1023.
func openDevice(name string, mode *serial.Mode) (io.ReadWriteCloser, error) {
	number, err := serialNumber(name)
	if err != nil {
		return nil, err
	}
	if hasSession(number) {
		return nil, errors.New("it is the terminal of a login session; disable the console on this port")
	}
	fd, err := unix.Open(name, unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	if err := configureDevice(fd, name, mode); err != nil {
		_ = unix.Close(fd)
		return nil, err
	}
	return lockedDevice{os.NewFile(uintptr(fd), name), fd}, nil
}

func configureDevice(fd int, name string, mode *serial.Mode) error {
	if err := unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return fmt.Errorf("another process is using it: %w", err)
	}
	configured, err := serial.Open(name, mode)
	if err != nil {
		return err
	}
	return errors.Join(configured.ResetInputBuffer(), configured.Close())
}

type lockedDevice struct {
	*os.File
	fd int
}

// Close must be called once. It unlocks first, because a child process that is starting shares the
// lock, and drops unsent bytes, for which closing would wait.
func (d lockedDevice) Close() error {
	_ = unix.IoctlSetInt(d.fd, unix.TCFLSH, unix.TCOFLUSH)
	_ = unix.Flock(d.fd, unix.LOCK_UN)
	return d.File.Close()
}
