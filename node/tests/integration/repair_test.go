package integration_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
)

func (s *site) tryResend(id string, in messageapi.Resend) messageapi.Resent {
	s.t.Helper()
	in.IDs = []string{id}
	out, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(in))
	s.must(err)
	return out.Items[0]
}

func (s *site) awaitFailedInputs(want int64) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		var summary integrationapi.Summary
		if s.get("", &summary); summary.Failed != want || summary.Last.Invalid != nil {
			return fmt.Errorf("got %+v; want %d failed inputs, and no reasons", summary, want)
		}
		return nil
	})
}

func TestRepairInput(t *testing.T) {
	s, edit := newSite(t), messageapi.Resend{DryRun: true, Edit: true}
	const invalid = "sku,qty\nA,x\nB,y\n"
	s.sub("a file without a valid record is corrected", func(s *site) {
		partner := s.deployStock("whole", nil)
		s.drop("a.csv", invalid)
		s.failed("no record is valid")
		s.equal("invalid records", len(s.last.Invalid), 2)
		s.awaitFailedInputs(1)
		id := s.deadLetter()
		if got := s.tryResend(id, edit); got.Editable == nil || got.Editable.Text != invalid {
			s.t.Fatalf("got %+v; want the file's text", got)
		}
		s.equal("unknown character set", s.tryResend(id, messageapi.Resend{Input: new("sku,qty\nÄ,1\n")}).Outcome, "skipped")
		s.equal("wrong correction", s.tryResend(id, messageapi.Resend{Key: "first", Input: new("sku,qty\nA,z\n")}).Outcome, "refused")
		s.equal("failed file", s.read(s.in, "failed", "a.csv"), invalid)
		s.resend(id, "sku,qty\nA,100\nB,200\n")
		s.equal("delivered", partner, "A=100 B=200")
		s.awaitFailedInputs(0)
	})
	s.sub("a redacted file is not shown", func(s *site) {
		s.deployStock("hidden", nil, "messages: {}", "messages: {redact: [qty]}")
		s.drop("a.csv", invalid)
		s.failed("")
		if got := s.tryResend(s.deadLetter(), edit); got.Editable != nil || s.last.Invalid != nil {
			s.t.Errorf("got %+v and %q; want no content", got, s.last.Invalid)
		}
	})
	s.sub("an old record meets newer data and a new mapping", func(s *site) {
		s.deployStock("old", nil)
		s.drop("a.csv", "sku,qty\nA,1\nB,x\n")
		s.done(1, 0, 1)
		id, first := s.rejected(3, "x"), s.last
		s.equal("warning", s.tryResend(id, edit).Warning, "")
		s.awaitFailedInputs(0)
		s.drop("b.csv", "sku,qty\nB,500\n")
		s.done(1, 0, 0)
		testkit.Succeeds(s.t, func() error {
			if got := s.tryResend(id, edit); !strings.Contains(got.Warning, "later input has written records") {
				return fmt.Errorf("got %+v; want a warning", got)
			}
			return nil
		})
		s.deploy("ledger", "NAME", "old", ": qty", ": amount")
		s.equal("new mapping", strings.Contains(s.tryResend(id, edit).Warning, "decimal mark"), true)
		s.tryResend(id, messageapi.Resend{})
		s.last = first
		s.equal("missing", s.rejections()[0].Missing, "[amount]")
	})
	// The target first precedes api, has the same destination, and sends a constant quantity.
	const first = "targets:\n  - {name: %s, connection: %s.api, http: {method: POST, path: /stock}, fields: [{to: json.sku, value: sku}, {to: json.qty, value: 9, type: integer}]}"
	s.sub("targets swap names before a file is corrected", func(s *site) {
		partner := s.deployStock("swap", nil, "targets:", "on_invalid: fail\n"+fmt.Sprintf(first, "first", "swap"))
		s.drop("a.csv", "sku,qty,note\nA,1,x\nB,0,x\n")
		s.failed("422")
		id := s.deadLetter()
		s.deploy("ledger", "name: api", "name: first", "targets:", fmt.Sprintf(first, "api", "swap"), "NAME", "swap")
		s.resend(id, "qty,sku\n1,A\n2,B\n")
		s.equal("delivered", partner, "A=9 B=9 A=1 B=2")
	})
	s.sub("a correction contradicts a delivery", func(s *site) {
		partner := s.deployStock("partly", nil, "targets:", fmt.Sprintf(first, "first", "partly"))
		s.drop("a.csv", "sku,qty\nA,1\nB,0\n")
		s.done(1, 0, 1)
		id := s.rejected(3, "422")
		s.deploy("ledger", "targets:", fmt.Sprintf(first, "renamed", "partly"), "NAME", "partly")
		got := s.tryResend(id, messageapi.Resend{Key: "first", Input: new(`{"sku":"C","qty":"2"}`)})
		if got.Outcome == "done" || !strings.Contains(fmt.Sprint(got), "already delivered to renamed") {
			s.t.Fatalf("got %+v; want an error that names the target", got)
		}
		s.resend(id, `{"sku":"C","qty":"2","$targets":{"renamed":"skip"}}`)
		s.equal("delivered", partner, "A=9 B=9 A=1 C=2")
	})
	s.sub("a record without keys meets newer data", func(s *site) {
		s.deployStock("keyless", nil, "keys: {sku: sku}", "")
		s.drop("a.csv", "sku,qty\nA,1\nB,x\n")
		s.done(1, 0, 1)
		id := s.rejected(3, "x")
		s.equal("warning", s.tryResend(id, edit).Warning, "")
		s.drop("b.csv", "sku,qty\nB,500\n")
		s.becomes("a warning", "true", func() (any, error) { return strings.Contains(s.tryResend(id, edit).Warning, "overwrite"), nil })
	})
	s.sub("an empty part of a file name is rejected", func(s *site) {
		s.deploy("ledger", "NAME.api", "out", "NAME", "names", "json.", "", "http: {method: POST, path: /stock}", "file: {name: 'order-{sku}.json', format: json, per: record}")
		s.drop("a.csv", "sku,qty\nA,1\n,2\n")
		s.done(1, 0, 1)
		s.equal("files", s.files("order-*"), "[order-A.json]")
	})
}

// restore replaces the node with one from its backup, which has no message log, and moves the inbox to it.
func (s *site) restore() {
	s.t.Helper()
	const passphrase = "a long passphrase"
	var backup bytes.Buffer
	_, err := s.API.Backup(s.t.Context(), passphrase, &backup)
	s.must(err)
	s.must(s.Stop())
	file, dir := filepath.Join(s.t.TempDir(), "backup.sbx"), filepath.Join(s.t.TempDir(), "node")
	s.must(os.WriteFile(file, backup.Bytes(), 0o600))
	values := map[string]string{"name": "restored", "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
	_, err = recovery.Restore(s.t.Context(), recovery.RestoreConfig{File: file, Passphrase: passphrase, Dir: dir, Values: values})
	s.must(err)
	inbox := filepath.Join(dir, "files", s.name)
	s.must(os.Rename(s.in, inbox))
	restored := siteOf(s.t, nodetest.Start(s.t, nodetest.Options{Dir: dir}))
	s.Node, s.admin, s.in, s.out = restored.Node, restored.admin, inbox, restored.out
}

func TestFailedFilesAreRepairedAfterARestore(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	partner, cids := s.deployStock("lost", failsOnce(http.StatusUnprocessableEntity)), map[string]string{}
	for name, line := range map[string]string{"resent": "B,1", "corrected": "A,x", "discarded": "A,y"} {
		s.drop(name+".csv", "sku,qty\n"+line+"\n")
		s.failed("")
		cids[name] = s.last.CID
	}
	s.awaitChannel(channelapi.ChannelUp)
	s.restore()

	s.awaitFailedInputs(3)
	s.equal("held back", s.tryResend(cids["resent"], messageapi.Resend{}).Held, true)
	s.equal("resent", s.tryResend(cids["resent"], messageapi.Resend{OverwriteNewer: true}).Outcome, "done")
	s.equal("corrected", s.tryResend(cids["corrected"], messageapi.Resend{OverwriteNewer: true, Input: new("sku,qty\nA,2\n")}).Outcome, "done")
	_, err := s.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{cids["discarded"]}}))
	s.must(err)
	s.awaitFailedInputs(0)
	left, err := os.ReadDir(filepath.Join(s.in, "failed"))
	s.equal("delivered, and files in failed", []any{partner, len(left), err}, "[B=1 A=2 0 <nil>]")
}
