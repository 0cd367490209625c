package testkit

import (
	"context"
	"fmt"
	"net"
	"os"
	"runtime"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
)

// Reserved ports lie below the ephemeral ranges of Linux (32768) and of macOS and Windows
// (49152), so the kernel never assigns one to another socket. A listener on port+portCount
// is the lock: it works across processes and users, and ends with its process. Both ranges
// end below 20000, where `signalbox up --nodes` starts to look for free ports.
const (
	firstPort = 12000
	portCount = 4000
)

// portsTried spreads reservations, so that a released port is not reused soon.
var portsTried atomic.Int64

// Port reserves a TCP and UDP port until the test ends. Nothing listens on it: use it for
// a server that restarts on the same address, or as an address that refuses connections.
// A server that can report its own port should listen on port 0 instead.
func Port(tb testing.TB) int {
	tb.Helper()
	port, release, err := ReservePort(tb.Context())
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(release)
	return port
}

// Address is [Port] as a host and port on 127.0.0.1.
func Address(tb testing.TB) string {
	tb.Helper()
	return loopback(Port(tb))
}

// ReservePort is [Port] for programs that are not tests.
func ReservePort(ctx context.Context) (port int, release func(), err error) {
	for range portCount {
		port = firstPort + int((int64(os.Getpid())*61+portsTried.Add(1))%portCount)
		var lock net.Listener
		if lock, err = new(net.ListenConfig).Listen(ctx, "tcp", loopback(port+portCount)); err != nil {
			continue
		}
		if err = unused(ctx, port); err == nil {
			return port, func() { _ = lock.Close() }, nil
		}
		_ = lock.Close()
	}
	return 0, nil, fmt.Errorf("reserve a port from %d to %d: %w", firstPort, firstPort+portCount-1, err)
}

// unused checks that no other program listens on the port. It holds the fork lock because a
// child process would inherit the probe, and keep the port busy until it calls exec.
func unused(ctx context.Context, port int) error {
	if runtime.GOOS == "linux" { // on macOS, net takes this lock itself
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	probe, err := new(net.ListenConfig).Listen(ctx, "tcp", loopback(port))
	if err != nil {
		return err
	}
	return probe.Close()
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
