package protocols_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

func TestBatchFiles(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	dir := testkit.DataDir(t)
	n, l := startRelay(t, nodetest.Options{Dir: dir})
	n.Apply("kind: outgoing\nname: inbox\nspec: {type: folder, folder: {root: inbox}}")
	const channel = "kind: channel\nname: files\nspec: {transport: file, connection: inbox, body: hl7, service: ts.relay, file: {batch: 1, settle: 0s, every: 20ms"
	n.Apply(channel + "}}")
	drop := func(name, content string) {
		t.Helper()
		inbox, staged := filepath.Join(dir, "files", "inbox"), filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(inbox, 0o700), os.WriteFile(staged, []byte(content), 0o600), os.Rename(staged, filepath.Join(inbox, name))); err != nil {
			t.Fatal(err)
		}
	}
	fails := func(name, content, want string) (failed messageapi.Message) {
		t.Helper()
		drop(name, content)
		testkit.Eventually(t, want, func() bool {
			page, _ := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
			for _, failed = range page.Items {
				if strings.Contains(failed.Error, want) {
					return true
				}
			}
			return false
		})
		return failed
	}
	messages := generate(testkit.Rand(t), 20, "\r")
	batch := "FHS|^~\\&\rBHS|^~\\&\r" + strings.Join(messages, "")

	l.rejects.Store(new("|M9|"))
	failed := fails("results.hl7", batch+"BTS|20\rFTS|1\r\x1a", "unknown patient")
	l.expect(t, messages[:10]...)
	l.rejects.Store(nil)
	if _, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}})); err != nil {
		t.Fatal(err)
	}
	l.expect(t, messages[9:]...) // from the checkpoint

	fails("truncated.hl7", batch, "line 2: BHS has no BTS")
	fails("miscounted.hl7", batch+"BTS|21\rFTS|1\r", "the number of messages in the batch is 20")
	fails("damaged.hl7", messages[0]+messages[1][1:]+messages[2], "message 2: ")
	l.expect(t, messages[0])

	reports := func(name string, want int) {
		t.Helper()
		testkit.Eventually(t, "the rejects of "+name, func() bool {
			found := testkit.Glob(t, dir, "files/inbox/rejected/"+name+"*.csv")
			report, _ := os.ReadFile(strings.Join(found, ""))
			return strings.Count(string(report), "unknown patient") == want
		})
	}
	l.rejects.Store(new("|M1")) // the second message, and those from the eleventh
	failed = fails("resent.hl7", strings.Join(messages[:3], ""), "message 2 (from line ")
	n.Apply(channel + ", bad_records: reject}}")
	drop("last.hl7", strings.Join(messages[:11], ""))
	reports("last", 2)
	l.expect(t, slices.Concat(messages[:2], messages[:11])...)
	resend(t, n, failed, "done")
	reports("resent", 1)
	l.expect(t, messages[1:3]...)
	n.Apply(channel + ", bad_records: reject, parallel: 4}}")
	drop("parallel.hl7", strings.Join(messages[:10], ""))
	reports("parallel", 1)
	unresolvedMessages(t, n, 3+4) // the damaged files and the rejected messages
	l.mu.Lock()
	l.received = nil
	l.mu.Unlock()

	n.Apply(channel + ", bad_records: reject}}")
	large := strings.Trim(admit("M1", "M\xfcller|"+strings.Repeat("x", 300<<10), "||||||8859/1"), "\x0b\x1c\r") + "\r"
	failed = fails("large.hl7", large+messages[1], "large.hl7, line 1: ")
	l.expect(t, large, messages[1])
	unresolvedMessages(t, n, 9)
	kittest.AwaitProblem(t, n, "large.hl7")
	for pattern, want := range map[string]string{"rejected/large*.csv": "Müller", "failed/large*.1.hl7": large} {
		if got, err := os.ReadFile(strings.Join(testkit.Glob(t, dir, "files/inbox/"+pattern), "")); !strings.Contains(string(got), want) {
			t.Errorf("%s: got %.300q, %v", pattern, got, err)
		}
	}
	if out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}, Key: "first"})); err != nil || out.Items[0].Outcome != "refused" {
		t.Fatalf("got %+v, %v", out, err)
	}
	l.rejects.Store(nil)
	resend(t, n, failed, "done")
	l.expect(t, large, large)
	unresolvedMessages(t, n, 8)
	fails("huge.hl7", messages[0]+"NTE|"+strings.Repeat("x", 1<<20)+"\r"+messages[2], "raise max_body, and resend")

	// Skipped messages do not depend on the rest of their file.
	l.rejects.Store(new("|M2|"))
	n.Apply(channel + ", bad_records: reject, min_records: 3}}")
	failed = fails("late.hl7", strings.Join(messages[:4], "")+"BTS|9\r", ": message 3: ")
	l.expect(t, messages[:4]...)
	page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true, CID: failed.CID, Service: "ts.relay", Outgoing: "lab"})
	if err != nil || len(page.Items) != 1 || !strings.Contains(failed.Source, ".3.hl7/") {
		t.Errorf("the filters find %+v for %s: %v", page.Items, failed.Source, err)
	}
	l.rejects.Store(nil)
	resend(t, n, failed, "done")
	l.expect(t, messages[2])
	fails("leading.hl7", "\x0b"+messages[0]+"\x0bBTS|9\r", "remove the leading byte 0B")

	// An edited file does not start again while a skipped message can be resent.
	l.rejects.Store(new("|M2|"))
	whole := fails("edited.hl7", strings.Join(messages[:5], "")+"BTS|9\r", "the number of messages in the batch is 5")
	l.expect(t, messages[:5]...)
	l.rejects.Store(nil)
	if err := os.WriteFile(filepath.Join(dir, "files/inbox/failed/edited.hl7"), []byte(strings.Join(messages[2:5], "")), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{whole.ID}, Key: "early"})); !strings.Contains(fmt.Sprint(out), "skipped messages (3)") {
		t.Fatalf("got %+v, %v", out, err)
	}
	if err := os.Remove(strings.Join(testkit.Glob(t, dir, "files/inbox/failed/edited*.3.hl7"), "")); err != nil {
		t.Fatal(err)
	}
	resend(t, n, whole, "done")
	l.expect(t, messages[2:5]...)

	l.rejects.Store(new("|M8|"))
	n.Apply(strings.Replace(channel, "batch: 1", "batch: 5", 1) + "}}")
	if failed = fails("five.hl7", strings.Join(messages, ""), "starts at message 6 and repeats"); strings.Count(failed.Error, "unknown patient") != 1 {
		t.Errorf("the cause is repeated: %s", failed.Error)
	}
}

func TestTypesWithoutLayout(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	n, l := startRelay(t, nodetest.Options{})
	checkRelay(t, n, l, 30, "ts.narrow", "changed")
	checkRelay(t, n, l, 30, "go.narrow", "4711")

	n.Apply("kind: channel\nname: results\nspec: {transport: topic, topic: {name: results}, service: ts.narrow}")
	checkRelay(t, n, l, 5, "ts.publish", "changed")

	const message = "MSH|^~\\&|||||||ADT^A01|1|P|2.5\rPID|1||4711||a\\X0D0A\\b||\r"
	n.Apply("kind: channel\nname: web\nspec: {method: POST, path: /hl7, body: hl7, service: ts.narrow}")
	n.Do("POST", "/hl7", message)
	l.expect(t, strings.Replace(message, "4711", "changed", 1))
}

func TestLayoutIsNoFieldOfAnIntegration(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply("{kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}")
	p := dial(t, saveRelay(t, n, "adt", "", "{name: out, connection: out, file: {name: a.json, format: json, per: record}, unchanged: true}"))
	p.send(admit("1", "Doe||"))
	p.expect("MSA|AA|1")
	if got, err := os.ReadFile(filepath.Join(n.Dir, "files", "out", "a.json")); !strings.Contains(string(got), "Doe") || strings.Contains(string(got), "layout") {
		t.Errorf("the file has %s, %v", got, err)
	}
}
