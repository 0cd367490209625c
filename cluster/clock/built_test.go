package clock_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/cluster/clock"
)

// Reproducible images set the time of every file to 1970. The system clock must remain plausible.
func TestBinaryFrom1970(t *testing.T) {
	const child = "SIGNALBOX_TEST_OLD_BINARY"
	if os.Getenv(child) != "" {
		fmt.Println("built", clock.Built().Year() >= 2026, "off", time.Since(clock.Open(clock.Config{}).Now()).Abs() > time.Hour)
		return
	}
	binary, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), filepath.Base(os.Args[0]))
	if err := os.WriteFile(path, binary, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes(path, time.Time{}, time.Unix(0, 0)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), path, "-test.run=^TestBinaryFrom1970$")
	cmd.Env = append(os.Environ(), child+"=1")
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "built true off false") {
		t.Errorf("got %s (%v), want a build time since 2026 and the system's time", out, err)
	}
}
