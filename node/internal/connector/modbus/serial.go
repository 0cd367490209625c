package modbus

import (
	"errors"
	"fmt"
	"io/fs"
	"runtime"

	"go.bug.st/serial"
)

var errNotSerial = errors.New("it is not a serial device")

func (s serialSettings) mode() *serial.Mode {
	mode := &serial.Mode{BaudRate: s.Baud, DataBits: 8}
	switch s.Parity {
	case "even":
		mode.Parity = serial.EvenParity
	case "odd":
		mode.Parity = serial.OddParity
	}
	if s.StopBits == 2 {
		mode.StopBits = serial.TwoStopBits
	}
	return mode
}

func (l *link) deviceError(err error) error {
	advice := ""
	if errors.Is(err, fs.ErrNotExist) {
		advice = "; check that the adapter is plugged in"
	}
	if runtime.GOOS == "linux" && (advice != "" || errors.Is(err, fs.ErrPermission)) {
		advice += `; to give the node access, see "Access to serial ports" in the Modbus guide`
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	return fmt.Errorf("cannot open the serial port %s on node %s: %w%s", l.Serial.Device, l.host.Node(), err, advice)
}
