package testservers

import (
	"net"
	"strconv"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

const modbusDevice = `
import sys
from pymodbus.datastore import ModbusSequentialDataBlock as Block, ModbusServerContext, ModbusSlaveContext
from pymodbus.server import StartTcpServer
device = ModbusSlaveContext(
    co=Block(0, [False] * 2000), di=Block(0, [n % 3 == 0 for n in range(2000)]),
    hr=Block(0, [0] * 2000), ir=Block(0, list(range(2000))), zero_mode=True)
StartTcpServer(context=ModbusServerContext(slaves=device, single=True), address=("127.0.0.1", int(sys.argv[1])), allow_reuse_address=True)
`

// Modbus starts pymodbus's TCP server. Each table has 2,000 addresses. Coils and holding registers
// start as 0, an input register contains its address, and every third discrete input is set.
func Modbus(t testing.TB) *Server {
	t.Helper()
	return pymodbus(t, modbusDevice)
}

func pymodbus(t testing.TB, script string) *Server {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	s := &Server{Host: "127.0.0.1", Port: testkit.Port(t), t: t, program: testkit.PythonWith(t, "pymodbus", "serial_asyncio"), soft: syscall.SIGTERM, hard: syscall.SIGKILL}
	s.args = []string{"-c", script, strconv.Itoa(s.Port)}
	s.ready = s.accepts
	t.Cleanup(s.Kill)
	s.Start()
	return s
}

// accepts checks that the server's port is open.
func (s *Server) accepts() error {
	c, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", s.Address())
	if err != nil {
		return err
	}
	return c.Close()
}
