package integration_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
)

const allPrices = "SELECT sku, price FROM prices ORDER BY sku"

func (s *site) deployPrices(db database, name string, replacements ...string) {
	s.t.Helper()
	s.exec(db, "DROP TABLE IF EXISTS prices", "CREATE TABLE prices (sku text PRIMARY KEY, price integer)")
	s.deploy("prices", append(replacements, "name: prices\nsource", "name: "+name+"\nsource")...)
}

func (s *site) correctPrice(id, sku, price string, holds bool) messageapi.Resent {
	s.t.Helper()
	input := `{"sku":"` + sku + `","price":"` + price + `"}`
	return s.resendOne(messageapi.Resend{IDs: []string{id}, Input: &input, OverwriteNewer: !holds})
}

func (s *site) resentAs(got messageapi.Resent, outcome string, outdated int, held bool) {
	s.t.Helper()
	if got.Outcome != outcome || got.Outdated != outdated || got.Held != held || got.MayBeOutdated {
		s.t.Fatalf("got %+v; want %s with %d outdated records, held: %t", got, outcome, outdated, held)
	}
}

func TestOutdatedRecords(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	for name, test := range map[string]func(*site, database){
		"correction": holdCorrection, "order": correctInOrder, "file": holdPartOfFile, "changed": holdChangedRecord,
		"commands": holdOnCommandLine, "mirror": holdRemovedRecord, "moved": holdMovedFile,
	} {
		s.sub(name, func(s *site) { test(s, db) })
	}
}

func holdCorrection(s *site, db database) {
	s.deployPrices(db, "correction")
	s.drop("1.csv", "sku,price\nA,x\nB,1\nB,x\nC,x\nC,3\n")
	s.done(2, 0, 3)
	a, b, c := s.rejected(2, "x"), s.rejected(4, "x"), s.rejected(5, "x")
	s.equal("the warning before later input", s.resendOne(messageapi.Resend{IDs: []string{a}, DryRun: true}).Warning, "")
	s.drop("2.csv", "sku,price\nA,20\n")
	s.done(1, 0, 0)
	if plan := s.resendOne(messageapi.Resend{IDs: []string{a}, DryRun: true, OverwriteNewer: true}); !plan.MayBeOutdated || !strings.Contains(plan.Warning, "overwrite newer") {
		s.t.Errorf("got the dry run %+v; want a warning", plan)
	}
	s.resentAs(s.correctPrice(a, "A", "10", true), "refused", 1, true)
	s.resentAs(s.correctPrice(b, "B", "2", true), "done", 0, false)
	s.resentAs(s.correctPrice(c, "C", "2", true), "refused", 1, true)
	s.hasRows(db, allPrices, "A,20", "B,2", "C,3")
	for _, entry := range s.open(2) {
		if !entry.Held || !strings.Contains(entry.Reason, "x") {
			s.t.Errorf("got %+v; want a held record with its original reason", entry)
		}
	}
	sent := s.correctPrice(a, "A", "10", false)
	s.resentAs(sent, "done", 1, false)
	if !strings.Contains(sent.Warning, "overwritten newer values") {
		s.t.Errorf("got the warning %q", sent.Warning)
	}
	s.hasRows(db, allPrices, "A,10", "B,2", "C,3")
}

// Equal rows of two files are two records, and a resend counts as of its input's time.
func correctInOrder(s *site, db database) {
	s.deployPrices(db, "in-order")
	var ids []string
	for _, name := range []string{"1.csv", "2.csv", "3.csv"} {
		s.drop(name, "sku,price\nA,x\nB,1\n")
		s.done(1, 0, 1)
		ids = append(ids, s.rejected(2, "x"))
	}
	s.resentAs(s.correctPrice(ids[1], "A", "2", true), "done", 0, false)
	s.resentAs(s.correctPrice(ids[2], "A", "3", true), "done", 0, false)
	s.resentAs(s.correctPrice(ids[0], "A", "1", true), "refused", 1, true)
	s.hasRows(db, allPrices, "A,3", "B,1")
}

func holdPartOfFile(s *site, db database) {
	s.deployPrices(db, "older-file")
	s.drop("1.csv", "sku,cost\nA,1\nB,1\nC,1\n")
	s.failed("price")
	id := s.deadLetter()
	s.drop("2.csv", "sku,price\nA,2\nC,2\n")
	s.done(2, 0, 0)
	corrected := "sku,price\nA,1\nB,1\nC,1\n"
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}, Key: "held", Input: &corrected, SkipOutdated: true}), "refused", 2, true)
	s.hasRows(db, allPrices, "A,2", "B,1", "C,2")
	s.deadLetter()
	s.awaitHeldGroup()
	s.exec(db, "UPDATE prices SET price = 5 WHERE sku = 'B'")
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}, Input: &corrected, OverwriteNewer: true}), "done", 2, false)
	s.hasRows(db, allPrices, "A,1", "B,5", "C,1")
}

// A failed file retains its age if it is moved back into the watched folder.
func holdMovedFile(s *site, db database) {
	s.deployPrices(db, "moved", "sku}, {path: price}]", "sku}, {path: cost}]", "value: price,", "value: cost,")
	s.drop("1.csv", "sku,price\nA,1\nB,1\n")
	s.failed("cost")
	s.deadLetter()
	s.drop("2.csv", "sku,cost\nA,2\n")
	s.done(1, 0, 0)
	s.deploy("prices", "name: prices\nsource", "name: moved\nsource")
	s.must(os.Rename(filepath.Join(s.in, "failed", "1.csv"), filepath.Join(s.in, "1.csv")))
	s.becomes("the error of the file", "true", func() (any, error) {
		page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: s.name, Unresolved: true})
		return len(page.Items) == 1 && strings.Contains(page.Items[0].Error, "1 record was held back"), err
	})
	s.hasRows(db, allPrices, "A,2", "B,1")
}

func (s *site) awaitHeldGroup() {
	s.t.Helper()
	isHeld := func(g messageapi.FailureGroup) bool { return g.Sample.Code == todoapi.CodeHeldBack }
	testkit.Eventually(s.t, "the held message has its own failure group", func() bool {
		groups, err := s.API.Call(s.t.Context(), messageapi.ListFailureGroups, messageapi.FailureGroupQuery{})
		return err == nil && slices.ContainsFunc(groups.Items, isHeld)
	})
}

func holdChangedRecord(s *site, db database) {
	s.deployPrices(db, "changed-prices", "steps: []", "steps: [{changed: {key: [sku]}}]", "mode: upsert, key: [sku]", "mode: insert")
	s.drop("1.csv", "sku,price\nA,x\nB,1\n")
	s.done(1, 0, 1)
	s.drop("2.csv", "sku,price\nA,x\nB,1\n")
	s.done(0, 1, 1)
	id := s.open(1)[0].ID
	s.drop("3.csv", "sku,price\nA,3\nB,1\n")
	s.done(1, 1, 0)
	s.resentAs(s.correctPrice(id, "A", "1", true), "refused", 1, true)
	s.hasRows(db, allPrices, "A,3", "B,1")
}

func holdOnCommandLine(s *site, db database) {
	run := func(wantExit int, stdin, want string, args ...string) {
		s.t.Helper()
		var output strings.Builder
		env := cli.Env{Args: append(args, "--dir", s.Dir), Stdin: strings.NewReader(stdin), Stdout: &output, Stderr: &output, LookupEnv: func(string) (string, bool) { return "", false }}
		if exit := cli.Main(s.t.Context(), env); exit != wantExit || !strings.Contains(output.String(), want) {
			s.t.Fatalf("%q: got the exit code %d and %s; want %d and %q", args, exit, &output, wantExit, want)
		}
	}
	s.deployPrices(db, "commands")
	s.exec(db, "CREATE TRIGGER low BEFORE INSERT ON prices WHEN NEW.price = 0 BEGIN SELECT RAISE(ABORT, 'too low'); END")
	s.drop("1.csv", "sku,price\nA,0\nB,0\nC,1\n")
	s.done(1, 0, 2)
	id := s.rejected(2, "too low")
	s.drop("2.csv", "sku,price\nA,2\n")
	s.done(1, 0, 0)
	s.exec(db, "DROP TRIGGER low")
	run(0, "", "done", "messages", "resend", "--service", "commands.run") // it omits the superseded record
	run(0, "", "held back", "messages", "resend", id)
	run(1, `{"sku":"A","price":"1"}`, "the correction was held back", "messages", "correct", id, "--input", "-")
	run(0, `{"sku":"A","price":"1"}`, "held back", "messages", "correct", id, "--input", "-", "--skip-outdated")
	s.hasRows(db, allPrices, "A,2", "B,0", "C,1")
	run(0, "", "overwritten newer values", "messages", "resend", id, "--overwrite-newer")
	s.hasRows(db, allPrices, "A,0", "B,0", "C,1")
}

// The later file lacks the key, so a resend would restore a removed row.
func holdRemovedRecord(s *site, db database) {
	s.deployPrices(db, "mirrored-prices", "mode: upsert", "mode: mirror")
	s.drop("1.csv", "sku,price\nA,x\nB,1\n")
	s.done(1, 0, 1)
	older := s.rejected(2, "x")
	s.drop("2.csv", "sku,price\nB,2\nC,x\n")
	s.done(1, 0, 1)
	s.resentAs(s.correctPrice(older, "A", "1", true), "refused", 1, true)
	s.resentAs(s.correctPrice(s.rejected(3, "x"), "C", "2", true), "done", 0, false)
	s.hasRows(db, allPrices, "B,2", "C,2")
}
