//go:build unix

package cli_test

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/cli/command"
)

// Under systemd, waiting counts as ready and feeds the watchdog. After init on the host, the
// process exits with the code that the unit does not restart.
func TestSetupModeUnderSystemd(t *testing.T) {
	t.Parallel()
	tmp, err := os.MkdirTemp("", "s") // a socket's path is limited to about 100 characters
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(tmp) })
	socket, dir := filepath.Join(tmp, "notify"), filepath.Join(tmp, "node")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	if err := manager.SetReadDeadline(time.Now().Add(testkit.Patience)); err != nil {
		t.Fatal(err)
	}
	env := map[string]string{"NOTIFY_SOCKET": socket, "WATCHDOG_USEC": "60000000"}
	var journal testkit.Buffer
	exited := make(chan int, 1)
	go func() {
		exited <- cli.Main(t.Context(), cli.Env{
			Args: []string{"run", "--setup", "--dir", dir, "--control", "127.0.0.1:0"}, Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: &journal,
			LookupEnv: func(key string) (string, bool) { v, ok := env[key]; return v, ok },
		})
	}()
	want := map[string]bool{"READY=1": true, "WATCHDOG=1": true, "STATUS=waiting for setup; run signalbox setup --link": true}
	for message := make([]byte, 200); len(want) > 0; {
		n, err := manager.Read(message)
		if err != nil {
			t.Fatalf("%v; not yet reported: %v", err, want)
		}
		delete(want, string(message[:n]))
	}
	if code, _, stderr := run(t, "init", "--dir", dir); code != 0 {
		t.Fatalf("init: exit code %d: %s", code, stderr)
	}
	if code := <-exited; code != command.ExitSetupStopped {
		t.Errorf("exit code %d, want %d", code, command.ExitSetupStopped)
	}
	if strings.Contains(journal.String(), "signalbox://") {
		t.Error("the journal contains the setup link")
	}
}
