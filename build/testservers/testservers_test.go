package testservers

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func TestServersStopAndStart(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	for name, start := range map[string]func(testing.TB) *Server{"postgres": Postgres, "mariadb": MariaDB, "mysql": MySQL} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := start(t)
			for _, end := range []func(){s.Stop, s.Kill} {
				end()
				if err := s.answers(); err == nil {
					t.Fatal("the server answers after its end")
				}
				s.Start()
			}
		})
	}
}

// needsPostgres does for a test what [Outside] cannot: it checks the tier and the prerequisite.
func needsPostgres(t *testing.T) {
	t.Helper()
	integration(t)
	findInitdb(t)
}

// TestOutsideFatal: Fatal ends the work, and the cleanups run in reverse order.
func TestOutsideFatal(t *testing.T) {
	t.Parallel()
	var cleaned []int
	err := Outside(t.Context(), func(tb testing.TB) error {
		for i := range 2 {
			tb.Cleanup(func() { cleaned = append(cleaned, i) })
		}
		tb.Fatal("no server")
		return errors.New("the work continued")
	})
	if err == nil || err.Error() != "no server" || !slices.Equal(cleaned, []int{1, 0}) {
		t.Errorf("Outside() = %v after the cleanups %v, want the fatal error after [1 0]", err, cleaned)
	}
}

// TestOutsideMissingProgram: a missing program is an error that names its package, in any tier.
func TestOutsideMissingProgram(t *testing.T) {
	t.Parallel()
	err := Outside(t.Context(), func(tb testing.TB) error {
		Program(tb, "signalbox-no-such-program", "some-package")
		return nil
	})
	if err == nil || !strings.Contains(err.Error(), "install the Debian package some-package") {
		t.Errorf("Outside() = %v, want the name of the package", err)
	}
}

func TestOutside(t *testing.T) {
	needsPostgres(t)
	t.Parallel()
	var s *Server
	theirs := errors.New("of the work")
	err := Outside(t.Context(), func(tb testing.TB) error {
		s = Postgres(tb)
		if s.PID() == 0 {
			t.Error("the server has no process")
		}
		return errors.Join(s.answers(), theirs)
	})
	if !errors.Is(err, theirs) || err.Error() != theirs.Error() {
		t.Errorf("Outside() = %v, want the error of the work alone", err)
	}
	if s.PID() != 0 || s.answers() == nil {
		t.Error("the server is still there")
	}
	if _, err := os.Stat(s.args[slices.Index(s.args, "-D")+1]); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("its folder is still there: %v", err)
	}
}

func TestOutsideWithoutServer(t *testing.T) {
	needsPostgres(t)
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := Outside(ctx, func(tb testing.TB) error {
		Postgres(tb)
		return errors.New("the work went on without a server")
	})
	if err == nil || !strings.Contains(err.Error(), "canceled") || strings.Contains(err.Error(), "went on") {
		t.Errorf("Outside() = %v, want that there is no server", err)
	}
}

// The bridge takes connections while the test runs, and is gone after it.
func TestH2EndsWithItsTest(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	// The test holds a connection: after the bridge exits, another process can get its port.
	var conn net.Conn
	t.Run("while the test runs", func(t *testing.T) {
		var err error
		if conn, err = new(net.Dialer).DialContext(t.Context(), "tcp", H2(t)); err != nil {
			t.Error(err)
		}
	})
	if conn == nil {
		return // the subtest has reported why
	}
	defer conn.Close() //nolint:errcheck // nothing was written
	if err := conn.SetReadDeadline(time.Now().Add(testkit.Patience)); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 1)); err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("Read() = %v, want a connection closed by the bridge's exit", err)
	}
}
