package tests_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// localToken lets a test in whose accounts are gone.
func localToken(t *testing.T, n *nodetest.Node) {
	t.Helper()
	local, err := os.ReadFile(filepath.Join(n.Dir, "keys", "local.token"))
	if err != nil {
		t.Fatal(err)
	}
	n.API = nodetest.NewClient(t, n.Control, n.CA, strings.TrimSpace(string(local)))
}

// A lost ODB that is made anew by export, accept and apply gets its code back from
// the node, so that a backup and what is restored from it are whole.
func TestRebuiltODBHasItsCode(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	o, file, _ := sqliteNode(t)
	if err := os.Truncate(file, 0); err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, o)
	odbState(t, n, "behind")
	text, err := n.API.Export(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	localToken(t, n)
	if got, err := n.API.Call(t.Context(), placementapi.AcceptODB, wire.None{}); err != nil || strings.Join(got.LostAccounts, " ") != "admin" {
		t.Fatalf("accepted: %+v, %v; the account admin is lost", got, err)
	}
	n.Apply(string(text))
	greet(t, n)
	var saved bytes.Buffer // at once: it does not wait for the cache of the last good configuration
	if _, err := n.API.Backup(t.Context(), phrase, &saved); err != nil {
		t.Fatal(err)
	}
	if s := status(t, n); len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], "(admin)") || !strings.Contains(s.Warnings[0], "signalbox claim") {
		t.Errorf("warnings %q; the lost account and the way back in are wanted", s.Warnings)
	}
	report, err := n.API.Call(t.Context(), placementapi.CheckODB, wire.None{})
	if err != nil || report.Worst() == odb.FindingFault {
		t.Errorf("the check says %+v, %v", report.Findings, err)
	}
	if _, lost, err := recovery.Verify(t.Context(), bytes.NewReader(saved.Bytes()), phrase); err != nil || len(lost) != 0 {
		t.Errorf("the backup lacks %+v, %v", lost, err)
	}
	path := filepath.Join(t.TempDir(), "saved.sbx")
	if err := os.WriteFile(path, saved.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(testkit.DataDir(t), "restored")
	done, err := recovery.Restore(t.Context(), recovery.RestoreConfig{File: path, Passphrase: phrase, Dir: dir, Values: map[string]string{
		"name": "phoenix", "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false",
	}})
	if err != nil || len(done.Missing) != 0 {
		t.Fatalf("restored: %+v, %v", done.Missing, err)
	}
	greet(t, nodetest.Start(t, nodetest.Options{Dir: dir}))
}

// Code that neither the ODB nor a node has is told by all who are asked.
func TestLostCodeIsTold(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply("kind: service\nname: ghost.say\nspec: {package: ghost, hash: " + strings.Repeat("ab", 32) + "}\n")
	const want = "package ghost at abababababab (used by ghost.say)"
	nodetest.Eventually(t, func() error {
		if s := status(t, n); len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], want) {
			return fmt.Errorf("warnings %q", s.Warnings)
		}
		return nil
	})
	report, err := n.API.Call(t.Context(), placementapi.CheckODB, wire.None{})
	if err != nil || report.Worst() != odb.FindingFault {
		t.Errorf("the check finds no fault: %+v, %v", report.Findings, err)
	}
	var saved bytes.Buffer
	if _, err := n.API.Backup(t.Context(), phrase, &saved); err != nil {
		t.Fatal(err)
	}
	seen, err := n.API.InspectBackup(t.Context(), phrase, bytes.NewReader(saved.Bytes()))
	if err != nil || len(seen.Missing) != 1 || seen.Missing[0].Package != "ghost" {
		t.Errorf("the backup lacks %+v, %v; want ghost", seen.Missing, err)
	}
	// Deployed again, all is whole.
	n.Deploy("ghost", strings.ReplaceAll(helloV1, "hello.say", "ghost.say"))
	nodetest.Eventually(t, func() error {
		if s := status(t, n); len(s.Warnings) != 0 {
			return fmt.Errorf("warnings %q", s.Warnings)
		}
		return nil
	})
}
