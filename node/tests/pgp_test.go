package tests_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
)

// pgpCode writes each input to a new file, so a repeated call fails. It rejects the article "late"
// until the file "open" exists.
const pgpCode = `import { blobs, pgp, service, ServiceError, t } from "@signalbox/sdk";
export const load = service({ name: "load", handle(ctx, input: any) {
  const out = ctx.conn.file("out"), { pgp, batch } = ctx.message!;
  const text = blobs.is(input) ? input.name + ":" + blobs.text(input) : input.map((row: any) => row.sku).join();
  if (text.includes("late") && !out.stat({ path: "open" })) throw new ServiceError("closed", "not yet", 422);
  out.write({ path: pgp!.name + "." + (batch?.index ?? "all"), text: text + " by " + pgp!.signer?.key });
} });
export const seal = service({ name: "seal", input: t.object({ to: t.string() }), handle: (ctx, { to }) =>
  blobs.text(pgp.encrypt(blobs.from("receipt"), { to, sign: "us", armor: true })) });
`

// pgpSite is a node that has the private key "us" and the public key "bank".
type pgpSite struct {
	*nodetest.Node
	t     *testing.T
	gpg   *pgptest.GnuPG
	files string
}

func pgpDefinition(name, field, key, more string) string {
	return fmt.Sprintf("- {kind: security, name: %s, spec: {type: pgp, pgp: {%s: %q%s}}}\n", name, field, key, more)
}

func startPGP(t *testing.T) pgpSite {
	t.Helper()
	g := pgptest.New(t)
	for _, name := range []string{"us", "bank", "stranger"} {
		g.Generate(name)
	}
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("load", pgpCode)
	n.Apply(pgpDefinition("us", "private_key", g.Private("us"), "") + pgpDefinition("bank", "public_key", g.Public("bank"), "") + `
- {kind: outgoing, name: in, spec: {type: folder, folder: {root: in}}}
- {kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}`)
	return pgpSite{n, t, g, filepath.Join(n.Dir, "files")}
}

func (s pgpSite) channel(settings, file string) {
	s.Apply(`- {kind: channel, name: in, spec: {transport: file, connection: in, service: load, pgp: {decrypt: [us], verify: [bank]},
  file: {settle: 0s, every: 20ms, ` + file + `}, ` + settings + `}}`)
}

func (s pgpSite) put(name, content string) {
	s.t.Helper()
	path := filepath.Join(s.files, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		s.t.Fatal(err)
	}
	hidden := filepath.Join(s.files, ".new")
	if err := os.WriteFile(hidden, []byte(content), 0o600); err != nil || os.Rename(hidden, path) != nil {
		s.t.Fatalf("write %s: %v", path, err)
	}
}

func (s pgpSite) sealed(content, signer string, options ...string) string {
	return s.gpg.Run(content, append(options, "-se", "-r", "=us", "-u", signer)...)
}

// await waits for a file that contains a text.
func (s pgpSite) await(name, want string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		if got, err := os.ReadFile(filepath.Join(s.files, name)); !strings.Contains(string(got), want) {
			return fmt.Errorf("%s has %q, %w; want %q", name, got, err, want)
		}
		return nil
	})
}

func (s pgpSite) wantOutput(want string) {
	s.t.Helper()
	got, _ := fs.Glob(os.DirFS(filepath.Join(s.files, "out")), "*")
	if strings.Join(got, " ") != want {
		s.t.Errorf("the service wrote %q, want %s", got, want)
	}
}

func (s pgpSite) unresolved() string {
	s.t.Helper()
	return awaitListed(s.t, s.Node, messageapi.MessageQuery{Unresolved: true}, 1)[0].ID
}

func TestPGPChannelPassesOnlyVerifiedFiles(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := startPGP(t)
	const table = "sku,n\nA,1\nB,2\nC,3\n"
	// The damage is at the end, so that the first batches could be read before it is found.
	long := s.sealed(table+strings.Repeat("D,4\n", 100_000), "bank", "-z", "0")
	bad := map[string][2]string{
		"plain.csv":        {table, "pgp_invalid"},
		"empty.csv.pgp":    {"", "empty_file"},
		"cut.csv.pgp":      {long[:len(long)-30], "pgp_invalid"},
		"modified.csv.pgp": {long[:len(long)-1] + string([]byte{long[len(long)-1] ^ 1}), "pgp_invalid"},
		"unsigned.csv.pgp": {s.gpg.Run(table, "-e", "-r", "=us"), "pgp_signature"},
		"stranger.csv.pgp": {s.sealed(table, "stranger"), "pgp_signature"},
		"clear.csv.asc":    {s.gpg.Run(table, "--clearsign", "-u", "bank"), "pgp_unprotected"},
		"large.csv.pgp":    {s.sealed(strings.Repeat("D,4\n", 300_000), "bank"), "exceeds 1048576 bytes"},
	}
	good := s.sealed(table, "bank", "--armor")
	for _, c := range []struct{ name, settings, file, output, want string }{
		{"whole", "max_body: 1MiB", "", "whole.csv.all", "A,B,C by bank"},
		{"blob", "body: blob", "max_size: 1MiB", "blob.csv.all", "blob.csv:" + table + " by bank"},
		{"batches", "", "batch: 2, max_size: 1MiB", "batches.csv.1", "C by bank"},
		{"parallel", "", "batch: 1, parallel: 2, max_size: 1MiB", "parallel.csv.2", "C by bank"},
	} {
		s.channel(c.settings, "pattern: "+c.name+"*, "+c.file)
		for name, file := range bad {
			s.put("in/"+c.name+"-"+name, file[0])
		}
		s.put("in/"+c.name+".csv.PGP", good)
		s.await("out/"+c.output, c.want)
		for name, file := range bad {
			s.await("in/failed/"+c.name+"-"+name+".error.json", file[1])
		}
	}
	s.await("out/parallel.csv.1", "B by bank")
	s.wantOutput("batches.csv.0 batches.csv.1 blob.csv.all parallel.csv.0 parallel.csv.1 parallel.csv.2 whole.csv.all")
}

func TestPGPResendIsVerifiedAgain(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := startPGP(t)
	s.channel("", "pattern: forged*") // with its own pattern, a file waits until the changed channel runs
	resend := func(id, outcome, want string, input *string) {
		t.Helper()
		request := messageapi.Resend{IDs: []string{id}, Key: rand.Text(), Input: input}
		testkit.Succeeds(t, func() error { // the same key returns the outcome of a resend that was still processing
			out, err := s.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(request))
			if err != nil || out.Items[0].Outcome != outcome || !strings.Contains(out.Items[0].Error, want) {
				return fmt.Errorf("the resend returned %+v, %w; want %s with %q", out.Items, err, outcome, want)
			}
			return nil
		})
	}

	// An unverified file is not stored, and cannot be corrected or resent.
	s.put("in/forged.csv", "sku\nA\n")
	id := s.unresolved()
	resend(id, "refused", "not a PGP message", nil)
	resend(id, "skipped", "checks each file with PGP", new("sku\nB\n"))
	if content, err := s.API.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: id}); err != nil || content.Input != nil {
		t.Errorf("the message log has %+v, %v", content.Input, err)
	}
	if _, err := s.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{id}})); err != nil {
		t.Fatal(err)
	}

	// A resend uses the current keys, and so does a file that continues from its checkpoint.
	s.channel("", "pattern: a.*, batch: 1")
	s.put("in/a.csv.pgp", s.sealed("sku\nA\nlate\nC\n", "bank"))
	id = s.unresolved()
	s.put("out/open", "")
	s.Apply(pgpDefinition("bank", "public_key", s.gpg.Public("stranger"), ""))
	resend(id, "refused", "unknown key", nil)
	s.wantOutput("a.csv.0 open")
	s.Apply(pgpDefinition("bank", "public_key", s.gpg.Public("stranger")+s.gpg.Public("bank"), ""))
	resend(id, "done", "", nil)
	s.wantOutput("a.csv.0 a.csv.1 a.csv.2 open")

	// The stored input of a processed file is not a way around the checks.
	s.channel("messages: {content: all, keep: all}", "pattern: b.*")
	s.put("in/b.csv.pgp", s.sealed("sku\nbolt\n", "bank"))
	done := awaitListed(t, s.Node, messageapi.MessageQuery{Search: "bolt"}, 1)[0].ID
	resend(done, "skipped", "checks each file with PGP", nil)
}

func TestPGPKeysAreCredentials(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := startPGP(t)
	response, err := s.API.Invoke(t.Context(), "seal", []byte(`{"to":"bank"}`), "")
	var message string
	if err != nil || json.Unmarshal(response.Body, &message) != nil || s.gpg.Run(message, "--decrypt") != "receipt" {
		t.Errorf("the service returned %s, %v", response.Body, err)
	}
	if stored, err := s.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "security", Name: "us"}); err != nil || strings.Contains(string(stored.Spec), "PRIVATE") {
		t.Errorf("the definition is %s, %v", stored.Spec, err)
	}
	s.Apply(fmt.Sprintf(`- {kind: security, name: password, spec: {username: u, password: secret-enough}}
- {kind: security, name: disabled, spec: {type: pgp, enabled: false, pgp: {public_key: %q}}}
- {kind: security, name: unset, spec: {type: pgp, pgp: {private_key: {ref: "env:NO_SUCH_PGP_KEY"}}}}`, s.gpg.Public("bank")))
	for name, want := range map[string]string{"nothing": "does not exist", "password": "not pgp", "disabled": "is disabled", "unset": "cannot be loaded", "": "must name"} {
		kittest.WantInvoke(t, s.API, "seal", `{"to":"`+name+`"}`, want)
	}

	s.Apply("- {kind: channel, name: seal, spec: {path: /seal, method: POST, service: seal, security: [bank]}}")
	if got := s.Do(http.MethodPost, "/seal", `{"to":"bank"}`, "Authorization", "Bearer bank"); got.Status != http.StatusUnauthorized {
		t.Errorf("a PGP key as the credential of an HTTP channel: got %+v", got)
	}

	// A channel reports keys that cannot work before a file arrives.
	for rules, want := range map[string]string{"decrypt: [bank]": "bank has no private key", "verify: [password]": "not pgp"} {
		s.Apply("- {kind: channel, name: in, spec: {transport: file, connection: in, service: load, pgp: {" + rules + "}}}")
		testkit.Succeeds(t, func() error {
			if problems, err := s.API.List(t.Context(), statusapi.ListProblems, wire.None{}); !strings.Contains(fmt.Sprint(problems), want) {
				return fmt.Errorf("the problems are %+v, %w; want %q", problems, err, want)
			}
			return nil
		})
	}

	s.gpg.Generate("locked", "--passphrase", "right")
	locked := s.gpg.Private("locked", "--passphrase", "right")
	for definition, want := range map[string]string{
		pgpDefinition("x", "private_key", locked, ", passphrase: wrong"):                                                        "does not unlock",
		pgpDefinition("x", "public_key", locked, ""):                                                                            "must not contain a private key",
		pgpDefinition("x", "public_key", "text", ""):                                                                            "no armored PGP key",
		"- {kind: security, name: x, spec: {type: pgp}}":                                                                        "is required unless",
		"- {kind: channel, name: x, spec: {transport: file, connection: in, service: load, body: none, pgp: {verify: [bank]}}}": "unchecked file",
	} {
		_, err := s.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "x.yaml", Text: definition}}}))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), locked[100:130]) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
