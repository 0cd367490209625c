package tests_test

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

const uploadCode = `import { service, t } from "@signalbox/sdk";
export const store = service({ name: "store", input: t.blob(), timeout: "10m",
  handle: (ctx, blob) => ctx.conn.file("out").write({ path: "upload.bin", blob, replace: true }).size });
`

const uploadDefinitions = `kind: outgoing
name: out
spec: {type: folder, folder: {root: out}}
---
kind: channel
name: upload
spec: {method: POST, path: /upload, service: store, body: blob, max_body: 2GiB, timeout: 10m}
`

// procMegabytes returns a memory field of /proc/PID/status.
func procMegabytes(t *testing.T, pid int, field string) float64 {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), field+":")
	var kB float64
	if _, scanErr := fmt.Sscan(rest, &kB); scanErr != nil {
		t.Fatalf("read %s: %v, %v", field, err, scanErr)
	}
	return kB * 1024 / 1e6
}

// TestUploadMemory stores a 1 GB upload as a file. The node's peak RSS must grow by less than 50 MB.
func TestUploadMemory(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const size = 1_000_000_000
	dir := t.TempDir()
	p := nodetest.Up(t, kittest.Binary(t), dir)
	pkg := api.NewPackage("upload", map[string][]byte{"main.ts": []byte(uploadCode)})
	if _, err := p.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	if _, err := p.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "upload.yaml", Text: uploadDefinitions}}})); err != nil {
		t.Fatal(err)
	}
	if a := nodetest.Do(t, "POST", p.Traffic+"/upload", "warm-up"); a.Status != 200 {
		t.Fatalf("got %d %s", a.Status, a.Body)
	}
	var info struct{ PID int }
	if text, err := os.ReadFile(filepath.Join(dir, datadir.Info)); err != nil || json.Unmarshal(text, &info) != nil {
		t.Fatalf("read the node's PID from %q: %v", text, err)
	}
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", info.PID), []byte("5"), 0o600); err != nil { // resets VmHWM
		t.Logf("the peak includes the node's start: %v", err)
	}
	before, start := procMegabytes(t, info.PID, "VmRSS"), time.Now()
	req, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, p.Traffic+"/upload", io.LimitReader(rand.NewChaCha8([32]byte{}), size))
	req.ContentLength, req.Header["Expect"] = size, []string{"100-continue"}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	took, peak := time.Since(start), procMegabytes(t, info.PID, "VmHWM")
	if file, err := os.Stat(filepath.Join(dir, "files", "out", "upload.bin")); resp.StatusCode != 200 || err != nil || file.Size() != size {
		t.Fatalf("got status %d and the file %v, %v", resp.StatusCode, file, err)
	}
	testkit.Report(t, testkit.Took("storing a 1 GB upload", took))
	testkit.Report(t, testkit.Measured("RSS growth", peak-before, "MB").Under(50))
}
