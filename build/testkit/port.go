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

// ClusterFlags returns the address flags for `signalbox up --nodes` with up to five nodes,
// and reserves the ports that it derives from them: ten higher for each further node. With
// port 0 that command probes ports first and binds them later.
func ClusterFlags(tb testing.TB) []string {
	tb.Helper()
	var flags []string
	for _, name := range []string{"--traffic", "--control", "--gossip"} {
		port, release, err := reserve(tb.Context(), 0, 10, 20, 30, 40)
		if err != nil {
			tb.Fatal(err)
		}
		tb.Cleanup(release)
		flags = append(flags, name, loopback(port))
	}
	return flags
}

// ReservePort is [Port] for programs that are not tests.
func ReservePort(ctx context.Context) (port int, release func(), err error) { return reserve(ctx, 0) }

// reserve finds a port for which port+offset can be reserved for each of the ascending offsets.
func reserve(ctx context.Context, offsets ...int) (port int, release func(), err error) {
	choices := int64(portCount - offsets[len(offsets)-1])
	for range choices {
		port = firstPort + int((int64(os.Getpid())*61+portsTried.Add(1))%choices)
		if release, err = lock(ctx, port, offsets); err == nil {
			return port, release, nil
		}
	}
	return 0, nil, fmt.Errorf("reserve a port from %d to %d: %w", firstPort, firstPort+portCount-1, err)
}

// lock reserves all of the ports or none.
func lock(ctx context.Context, port int, offsets []int) (release func(), err error) {
	var locks []net.Listener
	release = func() {
		for _, l := range locks {
			_ = l.Close()
		}
	}
	for _, offset := range offsets {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", loopback(port+offset+portCount))
		if err == nil {
			locks = append(locks, l)
			err = unused(ctx, port+offset)
		}
		if err != nil {
			release()
			return nil, err
		}
	}
	return release, nil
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
