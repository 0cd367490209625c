package syserr

import (
	"errors"
	"io"
	"io/fs"
	"net"
	"runtime"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

func wantOnly(t *testing.T, err error, want Class) {
	t.Helper()
	for _, c := range []Class{AddressInUse, ConnectionRefused, ConnectionReset, DiskFull, QuotaExceeded, ReadOnly, DeviceFailure, InvalidArgument} {
		if got := Is(err, c); got != (c == want) {
			t.Errorf("Is(%v, %v) = %t", err, c.Err(), got)
		}
	}
}

func TestSocketErrors(t *testing.T) {
	address := testkit.Address(t)
	_, err := net.Dial("tcp", address)
	wantOnly(t, err, ConnectionRefused)

	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, err = net.Listen("tcp", address)
	wantOnly(t, err, AddressInUse)

	client, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	server.(*net.TCPConn).SetLinger(0)
	server.Close()
	if runtime.GOOS == "windows" { // Wine reports a reset to readers as EOF
		testkit.Eventually(t, "a write fails", func() bool { _, err = client.Write([]byte("a")); return err != nil })
	} else {
		_, err = client.Read(make([]byte, 1))
	}
	wantOnly(t, err, ConnectionReset)
}

func TestDiskErrors(t *testing.T) {
	codes := map[syscall.Errno]Class{syscall.ENOSPC: DiskFull, syscall.EDQUOT: QuotaExceeded, syscall.EROFS: ReadOnly, syscall.EIO: DeviceFailure}
	if runtime.GOOS == "windows" {
		codes = map[syscall.Errno]Class{39: DiskFull, 112: DiskFull, 1295: QuotaExceeded, 19: ReadOnly, 1117: DeviceFailure}
	}
	for code, class := range codes {
		wantOnly(t, errors.Join(syscall.ENOENT, &fs.PathError{Op: "write", Path: "a", Err: code}), class)
		wantOnly(t, class.Err(), class)
	}
	wantOnly(t, nil, 0)
	wantOnly(t, io.EOF, 0)
}
