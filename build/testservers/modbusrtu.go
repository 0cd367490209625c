package testservers

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

const modbusLine = `
import sys
from pymodbus.datastore import ModbusSequentialDataBlock as Block, ModbusServerContext, ModbusSlaveContext
from pymodbus.framer.rtu_framer import ModbusRtuFramer
from pymodbus.server import StartTcpServer
units = {unit: ModbusSlaveContext(
    co=Block(0, [False] * 200), hr=Block(0, [0] * 200), ir=Block(0, [1000 * unit + n for n in range(200)]), zero_mode=True) for unit in (1, 2)}
StartTcpServer(context=ModbusServerContext(slaves=units, single=False), framer=ModbusRtuFramer, ignore_missing_slaves=True,
    address=("127.0.0.1", int(sys.argv[1])), allow_reuse_address=True)
`

// ModbusRTU starts pymodbus with RTU over TCP. Units 1 and 2 have 200 addresses, and others are
// silent. An input register contains its address plus 1,000 times the unit.
func ModbusRTU(t testing.TB) *Server {
	t.Helper()
	return pymodbus(t, modbusLine)
}

// SerialAdapter starts socat with a pseudo-terminal that leads to a server, and makes device a
// symbolic link to it. Stop unplugs the adapter, and Start plugs it in again.
func SerialAdapter(t testing.TB, device string, to *Server) *Server {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	s := &Server{t: t, program: Program(t, "socat", "socat"), soft: syscall.SIGTERM, hard: syscall.SIGKILL}
	s.args = []string{"-d", "-d", "pty,raw,echo=0,link=" + strconv.Quote(device), "tcp:" + to.Address()}
	s.ready = func() error {
		if !strings.Contains(s.output.String(), "starting data transfer") {
			return errors.New("socat is not connected")
		}
		_, err := os.Stat(device)
		return err
	}
	t.Cleanup(s.Stop)
	s.Start()
	return s
}
