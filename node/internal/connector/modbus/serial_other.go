//go:build !linux

package modbus

import (
	"io"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"go.bug.st/serial"
)

// SerialPorts lists the serial ports of this host without opening them.
func SerialPorts() ([]string, error) { return serial.GetPortsList() }

func resolveDevice(name string) (string, error) {
	if runtime.GOOS == "windows" {
		return strings.ToUpper(name), nil
	}
	if !filepath.IsAbs(name) {
		return "", errNotSerial
	}
	return filepath.EvalSymlinks(name)
}

var serialName = regexp.MustCompile(`^(COM\d+|/dev/(cu|tty)\.[^/]+)$`)

func openDevice(name string, mode *serial.Mode) (io.ReadWriteCloser, error) {
	if !serialName.MatchString(name) {
		return nil, errNotSerial
	}
	return serial.Open(name, mode)
}
