package tests_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
)

// stockService succeeds only for the article A-1, also in the first row of a table.
const stockService = `import { service, ServiceError } from "@signalbox/sdk";
export const reserve = service({ name: "reserve", handle: (ctx, input: any) => {
  if ((input[0] ?? input).sku !== "A-1") throw new Error("unknown article");
  if (ctx.http && !JSON.stringify(ctx.http).includes("tenant-1")) throw new Error("the headers are lost");
} });
export const emit = service({ name: "emit", handle: (ctx, input: any) => { ctx.publish(input.topic, input.data); } });`

// corrections is a node whose messages fail, and the node through which an operator corrects them.
type corrections struct {
	t        *testing.T
	n, admin *nodetest.Node
	folder   string
}

func startCorrections(t *testing.T, n *nodetest.Node) corrections {
	t.Helper()
	c := corrections{t: t, n: n, admin: n, folder: filepath.Join(n.Dir, "files", "inbox")}
	c.must(os.MkdirAll(filepath.Join(c.folder, "big"), 0o700))
	n.Deploy("stock", stockService)
	n.Apply(`
- {kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
- {kind: outgoing, name: big, spec: {type: folder, folder: {root: inbox/big}}}
- {kind: channel, name: http, spec: {path: /http, method: POST, service: reserve, messages: {content: all}}}
- {kind: channel, name: async, spec: {path: /async, method: POST, service: reserve, async: true, attempts: 1}}
- {kind: channel, name: secret, spec: {path: /secret, method: POST, service: reserve, messages: {redact: [iban]}}}
- {kind: channel, name: topic, spec: {transport: topic, topic: {name: open}, service: reserve, attempts: 1}}
- {kind: channel, name: hidden, spec: {transport: topic, topic: {name: hidden}, service: reserve, attempts: 1, messages: {redact: [iban]}}}
- {kind: channel, name: csv, spec: {transport: file, connection: inbox, service: reserve, body: csv, attempts: 1, file: {pattern: "*.csv", settle: 0s, every: 50ms}}}
- {kind: channel, name: batches, spec: {transport: file, connection: big, service: reserve, body: jsonl, attempts: 1, file: {batch: 10, settle: 0s, every: 50ms}}}
- {kind: job, name: nightly, spec: {service: reserve, at: "2999-01-01 00:00"}}`)
	return c
}

func (c corrections) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c corrections) post(path, body string) {
	c.n.Do(http.MethodPost, path, body, "Content-Type", "application/json", "X-Tenant", "tenant-1")
}

func (c corrections) publish(topic, data string) {
	_, err := c.n.API.Invoke(c.t.Context(), "emit", json.RawMessage(`{"topic":"`+topic+`","data":`+data+`}`), "")
	c.must(err)
}

func (c corrections) drop(name, text string) {
	path := filepath.Join(c.folder, name)
	c.must(os.MkdirAll(filepath.Dir(path), 0o700))
	c.must(os.WriteFile(filepath.Join(c.folder, ".new"), []byte(text), 0o600))
	c.must(os.Rename(filepath.Join(c.folder, ".new"), path))
}

func (c corrections) unresolved() string {
	c.t.Helper()
	return awaitListed(c.t, c.admin, messageapi.MessageQuery{Unresolved: true}, 1)[0].ID
}

func (c corrections) send(id, input, outcome string) messageapi.Resent {
	c.t.Helper()
	return resendOne(c.t, c.admin, messageapi.Resend{IDs: []string{id}, Key: rand.Text(), Input: &input}, outcome)
}

func (c corrections) editable(id, want string) {
	c.t.Helper()
	if got := resendOne(c.t, c.admin, messageapi.Resend{IDs: []string{id}, DryRun: true, Edit: true}, "waiting").Editable; got == nil || got.Text != want {
		c.t.Fatalf("the editable input is %+v, want %q", got, want)
	}
}

// correct fails with one correction and succeeds with the next, which retains the original.
func (c corrections) correct(id, original, wrong, right string) {
	c.t.Helper()
	c.editable(id, original)
	c.send(id, wrong, "failed")
	c.editable(id, original)
	cid := c.send(id, right, "done").CID
	m := awaitListed(c.t, c.admin, messageapi.MessageQuery{CID: cid}, 1)[0]
	content, err := c.admin.API.Call(c.t.Context(), messageapi.GetMessageContent, wire.ID{ID: m.ID})
	if c.must(err); m.CorrectedBy != "local" || content.Original == nil || content.Original.Text != original || content.Corrected.Text != right {
		c.t.Errorf("the resend is %+v with %+v and %+v", m, content.Original, content.Corrected)
	}
	awaitListed(c.t, c.admin, messageapi.MessageQuery{Unresolved: true}, 0)
	if got := c.send(id, right, "skipped"); !strings.Contains(got.Error, "already resolved") {
		c.t.Errorf("a second correction got %+v", got)
	}
}

const wrongSKU, otherSKU, rightSKU = `{"sku":"Z-9"}`, `{"sku":"Y-8"}`, `{"sku": "A-1"}`

func TestCorrectEverySource(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
	c := startCorrections(t, n)
	c.admin = nodetest.Join(t, "second", n.JoinToken(joinapi.CreateJoinToken{}).Token)
	kittest.AwaitMembers(t, n, c.admin)
	for _, fail := range []func(){
		func() { c.post("/http", wrongSKU) },
		func() { c.post("/async", wrongSKU) },
		func() { c.publish("open", wrongSKU) },
		func() {
			_, err := n.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{Payload: json.RawMessage(wrongSKU)}))
			c.must(err)
		},
	} {
		fail()
		c.correct(c.unresolved(), wrongSKU, otherSKU, rightSKU)
	}

	c.post("/http", `{"sku":`)
	c.correct(awaitListed(t, n, messageapi.MessageQuery{Channel: "http", Outcome: []string{"refused"}}, 1)[0].ID, `{"sku":`, otherSKU, rightSKU)
	c.drop("a.csv", "sku\nZ-9\n")
	c.correct(c.unresolved(), `[{"sku":"Z-9"}]`, `[{"sku":"Y-8"}]`, `[{"sku":"A-1"}]`)
	c.drop("b.csv", "sku\n\"Z-9\n")
	c.correct(c.unresolved(), "sku\n\"Z-9\n", "sku\nY-8\n", "sku\nA-1\n")
	var done []string
	c.must(filepath.WalkDir(filepath.Join(c.folder, "done"), func(path string, _ os.DirEntry, err error) error {
		if text, _ := os.ReadFile(path); bytes.Contains(text, []byte("Z-9")) {
			done = append(done, path)
		}
		return err
	}))
	if len(done) != 2 {
		t.Errorf("the done folder has the originals %q, want two", done)
	}

	testkit.Succeeds(t, func() error {
		entries, err := c.admin.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Limit: 1000})
		text := fmt.Sprint(entries)
		if strings.Contains(text, "sku") || strings.Contains(text, "unknown article") {
			t.Fatalf("the audit log has content: %s", text)
		}
		if err == nil && (strings.Count(text, "message corrected and resent") != 14 || !strings.Contains(text, "read for a correction")) {
			err = fmt.Errorf("the audit log lacks corrections: %s", text)
		}
		return err
	})
	c.checkAuditedOutcomes()
}

// checkAuditedOutcomes checks that the audit log records only the successful corrections as done.
func (c corrections) checkAuditedOutcomes() {
	c.t.Helper()
	entries, err := c.admin.API.Call(c.t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Limit: 1000})
	c.must(err)
	for _, e := range entries.Items {
		want := "failed"
		if strings.Contains(e.Detail, "outcome done") {
			want = "done"
		}
		if strings.Contains(e.Detail, "corrected") && e.Outcome != want {
			c.t.Errorf("the entry %q has the outcome %s, want %s", e.Detail, e.Outcome, want)
		}
	}
}

func TestCorrectionLimits(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	c := startCorrections(t, n)
	const withIBAN = `{"sku":"Z-9","iban":"DE02"}`
	for reason, fail := range map[string]func(){
		"were redacted":         func() { c.post("/secret", withIBAN) },
		"messages.redact hides": func() { c.publish("hidden", withIBAN) },
		"was not stored":        func() { c.post("/http", `{"sku":"`+strings.Repeat("Z", 70_000)+`"}`) },
		"in batches":            func() { c.drop("big/a.jsonl", wrongSKU) },
	} {
		fail()
		id := c.unresolved()
		preview := resendOne(t, n, messageapi.Resend{IDs: []string{id}, DryRun: true, Edit: true}, "skipped")
		if got := c.send(id, rightSKU, "skipped"); preview.Editable != nil || !strings.Contains(got.Error, reason) {
			t.Errorf("got %+v and %+v, want the reason %q", preview, got, reason)
		}
		_, err := n.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{id}}))
		c.must(err)
		awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 0)
	}

	c.post("/secret", wrongSKU)
	id := c.unresolved()
	if got := c.send(id, "{\n\"sku\" 1}", "skipped"); !strings.Contains(got.Error, "line 2, column 7") {
		t.Errorf("invalid JSON got %+v", got)
	}
	rejected := func(in messageapi.Resend, by *client.Client, status int) {
		t.Helper()
		_, err := by.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(in))
		if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != status {
			t.Errorf("got %v, want the status %d", err, status)
		}
	}
	rejected(messageapi.Resend{IDs: []string{id}, Input: new(strings.Repeat("1", 256<<10+1))}, n.API, http.StatusUnprocessableEntity)
	rejected(messageapi.Resend{IDs: []string{id, id}, Input: new(rightSKU)}, n.API, http.StatusUnprocessableEntity)
	rejected(messageapi.Resend{Query: &messageapi.MessageQuery{}, Input: new(rightSKU)}, n.API, http.StatusUnprocessableEntity)
	rejected(messageapi.Resend{IDs: []string{id}, Edit: true}, n.API, http.StatusUnprocessableEntity)

	n.Apply("{kind: monitoring, name: default, spec: {messages: {read_role: admin}}}")
	_, err := n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "olga", Role: "operator"}))
	c.must(err)
	token, err := n.API.Call(t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "olga", NoExpiry: true}))
	c.must(err)
	operator := nodetest.NewClient(t, n.Control, n.CA, token.Secret)
	rejected(messageapi.Resend{IDs: []string{id}, DryRun: true, Edit: true}, operator, http.StatusForbidden)
	rejected(messageapi.Resend{IDs: []string{id}, Input: new(rightSKU)}, operator, http.StatusForbidden)

	run := func(stdin string, exit int, args ...string) string {
		t.Helper()
		var stdout, stderr bytes.Buffer
		env := cli.Env{Args: append(args, "--dir", n.Dir), Stdin: strings.NewReader(stdin), Stdout: &stdout, Stderr: &stderr, LookupEnv: func(string) (string, bool) { return "", false }}
		if got := cli.Main(t.Context(), env); got != exit {
			t.Fatalf("%q: exit code %d and %s%s, want %d", args, got, &stdout, &stderr, exit)
		}
		return stdout.String()
	}
	if got := run("", 0, "messages", "correct", id); got != wrongSKU {
		t.Errorf("the command printed %q, want %q", got, wrongSKU)
	}
	run("\xff", 2, "messages", "correct", id, "--input", "-")
	run(otherSKU, 1, "messages", "correct", id, "--input", "-")
	var results []messageapi.Resent
	c.must(json.Unmarshal([]byte(run(`{"sku":"A-1","iban":"DE02"}`, 0, "messages", "correct", id, "--input", "-", "-o", "json")), &results))
	awaitListed(t, n, messageapi.MessageQuery{CID: results[0].CID}, 1)
	if got := run("", 0, "messages", "show", results[0].CID); !strings.Contains(got, "Z-9") || !strings.Contains(got, "A-1") || strings.Contains(got, "DE02") {
		t.Errorf("got %s; want both inputs, without the redacted field", got)
	}
	run("", 1, "messages", "correct", id)
}
