package tests_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
)

// pausingCode writes a file for each batch. The second batch fails until the file "open" exists.
const pausingCode = `import { service } from "@signalbox/sdk";
export const load = service({ name: "load", handle(ctx) {
  const server = ctx.conn.file("server"), { index } = ctx.message!.batch!;
  if (index === 1 && !server.stat({ path: "out/open" })) throw new Error("not yet");
  server.write({ path: "out/" + index, text: "" });
} });
`

// A node is killed between two batches. It leaves neither plaintext nor the key on its disk, and the
// node that takes over verifies the file again before it continues.
func TestPGPFileIsVerifiedAgainAfterTakeover(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	const secret = "confidential-salary"
	g, server := pgptest.New(t), testservers.OpenSSH(t)
	for _, name := range []string{"us", "bank", "stranger"} {
		g.Generate(name)
	}
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 2})
	s, private := pgpSite{t: t, gpg: g, files: server.Root}, g.Private("us")
	trust := func(b *nodetest.Box, name string) {
		document := projectapi.Document{Name: "bank.yaml", Text: pgpDefinition("bank", "public_key", g.Public(name), "")}
		if _, err := b.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{document}})); err != nil {
			t.Fatal(err)
		}
	}
	trust(f.Boxes[0], "bank")
	install(t, f.Boxes[0].API, pausingCode, pgpDefinition("us", "private_key", private, "")+fmt.Sprintf(`
- {kind: outgoing, name: server, spec: {type: sftp, host: %s, port: %d, username: %s, allow: [127.0.0.0/8], sftp: {private_key: %q, host_key: %q}}}
- {kind: channel, name: in, spec: {transport: file, connection: server, service: load, attempts: 1000, backoff: 1m, pgp: {decrypt: [us], verify: [bank]},
   file: {pattern: "*.pgp", after: keep, batch: 2000, settle: 0s, every: 100ms}}}`, server.Host, server.Port, server.User, server.Key, server.Fingerprints["ed25519"]))
	s.put("a.csv.pgp", s.sealed("note\n"+strings.Repeat(strings.Repeat(secret, 20)+"\n", 6000), "bank"))

	killed, other := f.Boxes[0], f.Boxes[1]
	testkit.Succeeds(t, func() error {
		page, err := killed.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "in"})
		if err != nil || len(page.Items) == 0 || page.Items[0].State != "retrying" {
			return fmt.Errorf("the messages are %+v, %w", page.Items, err)
		}
		if page.Items[0].Node == other.Name {
			killed, other = other, killed
		}
		return nil
	})
	trust(other, "stranger")
	killed.Kill()
	s.put("out/open", "")
	wantNowhere(t, killed.Dir, secret, strings.Split(private, "\n")[3])

	var failed messageapi.Message
	testkit.Succeeds(t, func() error {
		page, err := other.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		for _, failed = range page.Items {
			if strings.Contains(failed.Error, "unknown key") {
				return nil
			}
		}
		return fmt.Errorf("the unresolved messages are %+v, %w", page.Items, err)
	})
	s.wantOutput("0 open")
	trust(other, "bank")
	if _, err := other.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}})); err != nil {
		t.Fatal(err)
	}
	testkit.Succeeds(t, func() error { _, err := os.Stat(filepath.Join(server.Root, "out", "2")); return err })
	s.wantOutput("0 1 2 open")
	wantNowhere(t, other.Dir, secret, strings.Split(private, "\n")[3])
}

// wantNowhere checks that no file below dir contains one of the texts.
func wantNowhere(t *testing.T, dir string, texts ...string) {
	t.Helper()
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // folders and removed files have none
		for _, text := range texts {
			if bytes.Contains(content, []byte(text)) {
				t.Errorf("%s contains %q", path, text)
			}
		}
		return nil
	})
}
