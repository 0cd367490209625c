package tests_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

const sizeCode = `import { service, t } from "@signalbox/sdk";
export const size = service({ name: "size", input: t.blob(), handle(ctx, blob) { ctx.conn.file("in").write({ path: "size", text: String(blob.size) }); } });
`

// TestDecryptLargeFile decrypts and verifies 1 GB on a file channel. The target is 70 % of the speed
// of GnuPG, which also writes to a file, and the node's RSS must grow by less than 50 MB.
func TestDecryptLargeFile(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	g := pgptest.New(t)
	g.Generate("us")
	table, _ := writeTable(t, 1e9)
	for name, level := range map[string]string{"compressed": "6", "uncompressed": "0"} {
		t.Run(name, func(t *testing.T) {
			message, output := filepath.Join(t.TempDir(), "prices.csv.pgp"), filepath.Join(t.TempDir(), "prices.csv")
			g.Run("", "-se", "-r", "=us", "-z", level, "-o", message, table)
			var growth float64
			reference, took := testkit.Medians(3, func() time.Duration {
				start := time.Now()
				g.Run("", "-o", output, "--decrypt", message)
				took := time.Since(start)
				if err := os.Remove(output); err != nil {
					t.Fatal(err)
				}
				return took
			}, func() time.Duration {
				took, grown := decryptOnNode(t, message, g.Private("us"))
				growth = max(growth, grown)
				return took
			})
			testkit.Report(t, testkit.Measured("decrypting 1 GB", 1000/took.Seconds(), "MB/s").Against("GnuPG", 1000/reference.Seconds()).AtLeast(0.6).Target(0.7))
			testkit.Report(t, testkit.Measured("RSS growth", growth, "MB").Under(50))
		})
	}
}

// decryptOnNode returns the time until a service has the content, and the growth of the RSS in MB.
func decryptOnNode(t *testing.T, message, key string) (time.Duration, float64) {
	t.Helper()
	dir := t.TempDir()
	p := nodetest.Up(t, kittest.Binary(t), dir)
	defer p.Kill()
	install(t, p.API, sizeCode, pgpDefinition("us", "private_key", key, "")+`- {kind: outgoing, name: in, spec: {type: folder, folder: {root: in}}}
- {kind: channel, name: in, spec: {transport: file, connection: in, service: size, body: blob, attempts: 1, pgp: {decrypt: [us], verify: [us]},
   file: {pattern: "*.pgp", settle: 0s, every: 20ms, after: delete}}}`)
	var info struct{ PID int }
	if text, err := os.ReadFile(filepath.Join(dir, datadir.Info)); err != nil || json.Unmarshal(text, &info) != nil {
		t.Fatalf("read the node's PID from %q: %v", text, err)
	}
	inbox, before, start := filepath.Join(dir, "files", "in"), procMegabytes(t, info.PID, "VmRSS"), time.Now()
	if err := errors.Join(os.MkdirAll(inbox, 0o700), os.Link(message, filepath.Join(inbox, "prices.csv.pgp"))); err != nil {
		t.Fatal(err)
	}
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for range poll.C {
		if reason, err := os.ReadFile(filepath.Join(inbox, "failed", "prices.csv.pgp.error.json")); err == nil {
			t.Fatalf("the file failed: %s", reason)
		}
		if size, err := os.ReadFile(filepath.Join(inbox, "size")); err == nil {
			if len(size) != len("1000000000") {
				t.Fatalf("the service got %s bytes", size)
			}
			break
		}
	}
	return time.Since(start), procMegabytes(t, info.PID, "VmHWM") - before
}
