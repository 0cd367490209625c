package protocols_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// A restored node polls the device again, and can resend a reading that had failed.
func TestReadingsSurviveARestore(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	port, _, _ := counter(t)
	n, r := startNode(t)
	r.failing.Store(true)
	n.Apply(modbusConnection(port, ", ping_every: 0s"))
	n.Apply(modbusChannel(`every: 1h, registers: {n: "input:0"}`, "service: record, attempts: 1"))
	failed := unresolved(t, n, 1)[0]

	n, r = startNodeIn(t, restoreBackup(t, n))
	r.await(t, `{"n":2}`)
	if out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{unresolved(t, n, 1)[0].ID}, OverwriteNewer: true})); err != nil || out.Items[0].Outcome != "done" {
		t.Fatalf("resend of %+v: got %+v, %v", failed, out, err)
	}
	r.await(t, `{"n":1}`)
}

// restoreBackup stops a node and returns a data directory with its backup.
func restoreBackup(t *testing.T, n *nodetest.Node) string {
	t.Helper()
	const passphrase = "a long passphrase"
	var backup bytes.Buffer
	if _, err := n.API.Backup(t.Context(), passphrase, &backup); err != nil {
		t.Fatal(err)
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	file, dir := filepath.Join(t.TempDir(), "backup.sbx"), filepath.Join(testkit.DataDir(t), "node")
	if err := os.WriteFile(file, backup.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	values := map[string]string{"traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
	if _, err := recovery.Restore(t.Context(), recovery.RestoreConfig{File: file, Passphrase: passphrase, Dir: dir, Values: values}); err != nil {
		t.Fatal(err)
	}
	return dir
}
