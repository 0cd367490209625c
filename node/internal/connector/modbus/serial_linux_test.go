package modbus

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func pseudoTerminal(t *testing.T) (master *os.File, name string) {
	t.Helper()
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { master.Close() })
	unix.IoctlSetPointerInt(int(master.Fd()), unix.TIOCSPTLCK, 0)
	n, err := unix.IoctlGetUint32(int(master.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	return master, fmt.Sprint("/dev/pts/", n)
}

func TestSerialPortIsConfiguredAndExclusive(t *testing.T) {
	master, name := pseudoTerminal(t)
	mode := serialSettings{Baud: 19200, StopBits: 2}.mode()
	device, err := openDevice(name, mode)
	if err != nil {
		t.Fatal(err)
	}
	p := newPort(device)
	defer p.close()
	if got, err := unix.IoctlGetTermios(int(master.Fd()), unix.TCGETS); err != nil || got.Cflag&(unix.CBAUD|unix.CSTOPB) != unix.B19200|unix.CSTOPB || got.Lflag&unix.ICANON != 0 {
		t.Errorf("got %+v, %v; want raw mode with 19,200 baud and two stop bits", got, err)
	}
	if _, err := openDevice(name, mode); !strings.Contains(fmt.Sprint(err), "another process") {
		t.Errorf("got %v, want the port to be locked", err)
	}
	master.Close()
	if _, err := p.next(t.Context(), time.Hour); err == nil || p.usable() {
		t.Errorf("got %v, want the unplugged port to be closed", err)
	}
}

func TestLoginTerminalIsNotOpened(t *testing.T) {
	_, name := pseudoTerminal(t)
	terminal, err := os.OpenFile(name, os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	session := exec.CommandContext(t.Context(), "cat")
	session.Stdin, session.SysProcAttr = terminal, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := session.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { session.Wait() })
	if _, err := openDevice(name, serialSettings{Baud: 9600}.mode()); !strings.Contains(fmt.Sprint(err), "login session") {
		t.Errorf("got %v, want the terminal to be rejected", err)
	}
}
