package integration_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/jobapi"
)

// signalbox runs a command line as To do prints it.
func (s *site) signalbox(line string) (string, error) {
	cmd := exec.CommandContext(s.t.Context(), "sh", "-c", `exec "$0"`+strings.TrimPrefix(line, "signalbox"), kittest.Binary(s.t))
	cmd.Env = append(os.Environ(), "SIGNALBOX_DIR="+s.Dir)
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", line, err, out)
	}
	return string(out), err
}

// offered waits for the To do item with a heading, and returns its first command that contains some words.
func (s *site) offered(heading, advice, words string) (command string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		list, err := s.signalbox("signalbox todo")
		for item := range strings.SplitSeq(list, "\n\n") {
			if !strings.HasPrefix(item, heading) || !strings.Contains(item, advice) {
				continue
			}
			for line := range strings.Lines(item) {
				if command = strings.TrimSpace(line); strings.HasPrefix(command, "signalbox "+words) {
					return nil
				}
			}
		}
		return fmt.Errorf("no item %q says %q and offers %q (%w):\n%s", heading, advice, words, err, list)
	})
	return command
}

// followRestored runs a command of an item about restored messages.
func (s *site) followRestored(heading, words string) {
	s.t.Helper()
	kittest.Must(s.signalbox(s.offered(heading, "may have been delivered after the backup", words)))(s.t)
}

// wantHeldBack resends everything that has failed in an integration, without a decision.
func (s *site) wantHeldBack(name string) {
	s.t.Helper()
	if out, err := s.signalbox("signalbox messages resend --service " + name + ".run"); err != nil || !strings.Contains(out, "held back and still unresolved: 1 message") {
		s.t.Fatalf("the resend of %s has printed %s", name, out)
	}
}

// ageFailedFile waits for 1.csv to fail, and dates its failure before the retention of the message log.
func (s *site) ageFailedFile() {
	s.t.Helper()
	path := filepath.Join(s.in, "failed", "1.csv.error.json")
	var failure connector.Failure
	testkit.Succeeds(s.t, func() error {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &failure)
	})
	failure.At = failure.At.AddDate(-2, 0, 0)
	s.must(os.WriteFile(path, kittest.Must(json.Marshal(failure))(s.t), 0o600))
}

// The original works on after its backup, and is killed. The restored node repeats and overwrites nothing unasked.
func TestARestoreRepeatsNothingUnasked(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	const passphrase = "a long passphrase"
	process, s := siteOn(t, kittest.Binary(t), testkit.DataDir(t))
	use := func(name string) { s.name, s.in = name, filepath.Join(s.Dir, "files", name) }
	var rejects, isKilled atomic.Bool
	rejects.Store(true)
	rejecting := func(sku string) int {
		if sku == "B" && rejects.Load() {
			return http.StatusUnprocessableEntity
		}
		return 0
	}

	db := s.useDatabase("postgres")
	s.deployPrices(db, "prices", "sqlite", "postgres")
	s.exec(db, "ALTER TABLE prices ADD CONSTRAINT cheap CHECK (price < 50)")
	s.drop("1.csv", "sku,price\nA,1\nB,99\n")
	s.done(1, 0, 1)
	partners := map[string]*stockAPI{}
	for _, name := range []string{"resent", "open"} {
		partners[name] = s.deployStock(name, rejecting)
		s.drop("1.csv", "sku,qty\nA,1\nB,2\n")
		s.done(1, 0, 1)
	}
	partners["hook"] = s.deployStock("hook", rejecting, stockFrom("channel: {path: /hook, method: POST, async: true}")...)
	s.Traffic = process.Traffic
	s.post(`{"sku":"B","qty":2}`)
	s.deadLetter()
	partners["polled"] = s.deployStock("polled", rejecting, append(
		stockFrom(`job: {interval: 1h, retries: 0, start: '2099-01-01 00:00', payload: [{sku: A, qty: 1}, {sku: B, qty: 2}]}`),
		"steps:", "steps:\n  - changed: {key: [sku]}")...)
	s.runJob()
	s.done(1, 0, 1)
	partners["kept"] = s.deployStock("kept", nil, "settle: 0s", "after: keep, settle: 0s")
	var isAgedDown atomic.Bool
	isAgedDown.Store(true)
	partners["aged"] = s.deployStock("aged", func(string) int { return map[bool]int{true: http.StatusInternalServerError}[isAgedDown.Load()] })
	remembering := func(name string, source ...string) {
		partners[name] = s.deployStock(name, nil, append(source, "steps:", "steps:\n  - changed: {key: [sku]}")...)
	}
	remembering("folder")
	remembering("sync", stockFrom("channel: {path: /sync, method: POST}")...)
	remembering("async", stockFrom("channel: {path: /async, method: POST, async: true}")...)
	postSync := func() nodetest.Answer {
		return s.Do(http.MethodPost, "/sync", `{"sku":"A","qty":1}`, "Content-Type", "application/json")
	}
	overtaken := s.deployShop("overtaken")
	shop := s.deployShop("keyed")
	isKeyedUnderWay, continueKeyed := shop.hold(t, "B=1")
	reached, proceed := make(chan struct{}), make(chan struct{})
	partners["cut"] = s.deployStock("cut", func(sku string) int {
		if sku != "B" || isKilled.Swap(true) {
			return 0
		}
		close(reached)
		select {
		case <-proceed:
		case <-t.Context().Done():
		}
		return http.StatusInternalServerError
	})

	var backup bytes.Buffer
	kittest.Must(s.API.Backup(t.Context(), passphrase, &backup))(t)
	rejects.Store(false)
	s.exec(db, "ALTER TABLE prices DROP CONSTRAINT cheap")
	use("prices")
	s.drop("2.csv", "sku,price\nB,30\n")
	s.done(1, 0, 0)
	for _, name := range []string{"resent", "hook", "polled"} {
		kittest.Must(s.signalbox("signalbox messages resend --service " + name + ".run"))(t)
	}
	use("kept")
	s.drop("1.csv", "sku,qty\nA,1\n")
	s.done(1, 0, 0)
	use("folder")
	s.drop("1.csv", "sku,qty\nA,1\n")
	s.done(1, 0, 0)
	s.equal("the original's status", postSync().Status, http.StatusOK)
	use("async")
	s.post(`{"sku":"A","qty":1}`)
	s.done(1, 0, 0)
	use("aged")
	s.drop("1.csv", "sku,qty\nA,1\n")
	s.ageFailedFile()
	use("overtaken")
	overtaken.refuse("A=1", http.StatusInternalServerError)
	s.drop("1.csv", "sku,price\nA,1\nB,1\n")
	s.ageFailedFile()
	overtaken.refuse("", 0)
	use("keyed")
	s.drop("1.csv", "sku,price\nA,1\nB,1\nC,1\n")
	testkit.Eventually(t, "the second price is under way", isKeyedUnderWay)
	s.drop("2.csv", "sku,price\nC,2\n")
	use("cut")
	s.drop("1.csv", "sku,qty\nA,1\nB,2\n")
	<-reached
	process.Kill()
	close(proceed)
	continueKeyed()

	folder, oldFiles := t.TempDir(), filepath.Join(s.Dir, "files")
	s.must(os.WriteFile(filepath.Join(folder, "backup"), backup.Bytes(), 0o600))
	s.must(os.WriteFile(filepath.Join(folder, "passphrase"), []byte(passphrase), 0o600))
	s.Dir = filepath.Join(testkit.DataDir(t), "restored")
	kittest.Must(s.signalbox(fmt.Sprintf("signalbox restore %s/backup --passphrase-file %[1]s/passphrase --replace-cluster --traffic 127.0.0.1:0 --control 127.0.0.1:0", folder)))(t)
	s.must(os.RemoveAll(filepath.Join(s.Dir, "files")))
	s.must(os.Rename(oldFiles, filepath.Join(s.Dir, "files")))
	process, s = siteOn(t, kittest.Binary(t), s.Dir)
	s.Traffic = process.Traffic

	s.shopHas(shop, "A=1 B=1 A=1 B=1 C=1 C=2") // it only overwrites, so its file starts again
	use("folder")
	s.drop("2.csv", "sku,qty\nA,1\n")
	s.awaitChannel(channelapi.ChannelPaused)
	use("async")
	s.post(`{"sku":"A","qty":1}`)
	s.awaitChannel(channelapi.ChannelPaused)
	s.equal("the status before the decision", postSync().Status, http.StatusServiceUnavailable)
	for _, name := range []string{"folder", "sync", "async"} {
		s.offered("resume "+name, "delivers again each record that has changed", "restored deliver")
		s.equal(name+" before the decision", partners[name], "A=1")
	}

	use("kept")
	s.awaitChannel(channelapi.ChannelPaused)
	s.offered("resume polled", "its position was restored", "restored deliver")
	deliver := s.offered("resume kept", "its position was restored", "restored deliver")
	s.must(os.Remove(filepath.Join(s.in, "1.csv")))
	kittest.Must(s.signalbox(strings.Replace(deliver, "kept", "--all", 1)))(t)
	s.drop("2.csv", "sku,qty\nB,2\n")
	s.done(1, 0, 0)

	s.equal("the status after the decision", postSync().Status, http.StatusOK)
	for _, name := range []string{"folder", "sync", "async"} {
		s.becomes(name+" after the decision", "A=1 A=1", func() (any, error) { return partners[name], nil })
	}

	use("polled")
	run := s.runJob()
	s.becomes("the job's run", "done", func() (any, error) {
		runs, err := s.API.Call(t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: s.name})
		for _, r := range runs.Items {
			if r.ID == run.ID {
				return r.State, err
			}
		}
		return nil, err
	})

	s.offered("resend cut", "may have been delivered after the backup", "messages resend")
	s.offered("resend aged", "may have been delivered after the backup", "messages resend")
	for _, name := range []string{"prices", "resent", "open", "hook", "polled", "cut", "aged"} {
		s.wantHeldBack(name)
	}
	for _, heading := range []string{"correct prices", "correct resent", "correct hook", "correct polled", "resend cut"} {
		s.followRestored(heading, "messages discard")
	}
	s.followRestored("correct open", "messages resend")
	_, err := s.signalbox(s.offered("resend aged", "may have been delivered after the backup", "messages resend"))
	s.equal("the decided resend has failed", err != nil, true)
	isAgedDown.Store(false)
	kittest.Must(s.signalbox(s.offered("resend aged", "once the cause is removed", "messages resend")))(t)
	s.equal("after a plain resend", partners["aged"], "A=1")

	// The first decision delivers the other keys of a file, and only the second overwrites a newer value.
	use("overtaken")
	s.drop("2.csv", "sku,price\nA,2\n")
	s.shopHas(overtaken, "A=2")
	first := kittest.Must(s.signalbox(s.offered("resend overtaken", "may have been delivered after the backup", "messages resend") + " -o json"))(t)
	s.equal("it is held for a newer value, and for the restore", []bool{strings.Contains(first, `"outdated": 1`), strings.Contains(first, `"restored"`)}, "[true false]")
	s.shopHas(overtaken, "A=2 B=1")
	kittest.Must(s.signalbox(s.offered("resend overtaken", "later input has written its key", "messages resend")))(t)
	s.shopHas(overtaken, "A=2 B=1 A=1")

	s.hasRows(db, "SELECT sku, price FROM prices ORDER BY sku", "A,1", "B,30")
	for name, want := range map[string]string{"resent": "A=1 B=2", "open": "A=1 B=2", "hook": "B=2", "polled": "A=1 B=2", "kept": "A=1 B=2", "cut": "A=1"} {
		s.equal(name, partners[name], want)
	}
}
