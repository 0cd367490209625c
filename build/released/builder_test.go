package released_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/todoapi"
)

// The checks in this file continue the state that the builder's integrations have stored.

// inboxOf returns the folder that an integration reads.
func inboxOf(n *nodetest.Node, integration string) string {
	return filepath.Join(n.Dir, "files", integration)
}

// checkChangedRecords expects prices to remember its four keys, and so to deliver only a changed and a new one.
func checkChangedRecords(t *testing.T, n *nodetest.Node, p *partner) {
	t.Helper()
	deliverFile(t, inboxOf(n, "prices"), "second.csv", "SKU,Price,Exported\nA,1.00,tue\nB,2.50,tue\nC,3.00,tue\nÉ 7,7.00,tue\nD,4.00,tue\n")
	p.expect(t, "/prices ", `{"price":"2.50","sku":"B"}`, `{"price":"4.00","sku":"D"}`)
	// Their digests were rewritten, so spaces no longer count.
	deliverFile(t, inboxOf(n, "prices"), "third.csv", "SKU,Price\nA,1.00 \nC,3.00 \nD,5.00\n")
	p.expect(t, "/prices ", `{"price":"5.00","sku":"D"}`)
}

// checkMirror expects sites to write only the changed row, and to remove the absent one. Restored keys are
// unconfirmed, so it then writes all rows.
func checkMirror(t *testing.T, n *nodetest.Node, v variant) {
	t.Helper()
	want := `[["S1","Mill","first.csv"],["S2","Quay","second.csv"],["S3","Yard","first.csv"]]`
	if v.file == backupFile {
		want = strings.ReplaceAll(want, "first.csv", "second.csv")
	}
	deliverFile(t, inboxOf(n, "sites"), "second.csv", "Code,Name\nS1,Mill\nS2,Quay\nS3,Yard\n")
	awaitRows(t, n, "SELECT code, name, file FROM sites ORDER BY code", want)
}

// awaitTodo returns the to-do item of a kind about a subject.
func awaitTodo(t *testing.T, n *nodetest.Node, kind, subject string) (item todoapi.TodoItem) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		list, err := n.API.Call(t.Context(), todoapi.ListTodo, wire.None{})
		if err != nil {
			return err
		}
		i := slices.IndexFunc(list.Items, func(item todoapi.TodoItem) bool { return item.Kind == kind && item.Subject == subject })
		if i < 0 {
			return fmt.Errorf("the to-do list is %+v, want an item of the kind %s about %s", list, kind, subject)
		}
		item = list.Items[i]
		return nil
	})
	return item
}

// checkTruncatedFile expects zones to remember that its previous file ended with a line break.
func checkTruncatedFile(t *testing.T, n *nodetest.Node) {
	t.Helper()
	putFile(t, inboxOf(n, "zones"), "second.csv", "Code,Name\nZ1,North\nZ2,So")
	if removal := awaitTodo(t, n, todoapi.KindRemoval, "zones").Removal; removal.Reason != integrationapi.RemovalTruncated {
		t.Errorf("the question is %+v, want one about a truncated file", removal)
	}
	awaitRows(t, n, "SELECT name FROM zones ORDER BY code", `[["North"],["South"]]`)
}

// checkRemoval confirms the open question of catalog.
func checkRemoval(t *testing.T, n *nodetest.Node) {
	t.Helper()
	removal := awaitTodo(t, n, todoapi.KindRemoval, "catalog").Removal
	awaitRows(t, n, "SELECT COUNT(*) FROM catalog", "[[4]]")
	decision := wire.WithNameAndBody("catalog", integrationapi.RemovalDecision{ID: removal.ID})
	if confirmed, err := n.API.Call(t.Context(), integrationapi.ConfirmRemoval, decision); err != nil || confirmed.Outcome == "failed" {
		t.Fatalf("the confirmation returned %+v, %v", confirmed, err)
	}
	awaitRows(t, n, "SELECT sku, name FROM catalog", `[["A","Desk lamp"]]`)
}

// checkHL7Queue expects the queue of adt to deliver its three messages unaltered, and before a new one.
func checkHL7Queue(t *testing.T, n *nodetest.Node, p *partner) {
	t.Helper()
	message := func(receiver string, number int) string {
		return fmt.Sprintf("MSH|^~\\&|A|B|%s|D|20270101||ADT^A01|M%[2]d|P|2.5\rPID|1||%[2]d||Doe\\T\\Roe^^||\r", receiver, number)
	}
	if response := nodetest.Do(t, http.MethodPost, n.Traffic+"/keep/adt", message("C", 5)); response.Status != http.StatusAccepted {
		t.Errorf("POST /keep/adt returned %d %s", response.Status, response.Body)
	}
	p.expect(t, "hl7 ", message("LAB", 2), message("LAB", 3), message("LAB", 4), message("LAB", 5))
}

// checkStoredResponse corrects the record that the second target of accounts has rejected. The first target's
// response is stored, so its request is not repeated.
func checkStoredResponse(t *testing.T, n *nodetest.Node, p *partner) {
	t.Helper()
	correctRecords(t, n, "accounts.run", 1, `"none"`, `"south@example.com"`)
	p.expect(t, "/accounts", `/1002/contacts {"email":"south@example.com"}`)
}

// checkEditedCode expects the manual edit of labels to run.
func checkEditedCode(t *testing.T, n *nodetest.Node, p *partner) {
	t.Helper()
	deliverFile(t, inboxOf(n, editedIntegration), "second.csv", "SKU,Name\nB,cable\n")
	p.expect(t, "/labels ", `{"label":"CABLE (edited)","sku":"B"}`)
}

// checkKilledRun finishes the file that ledger was reading when its node was killed. The file has the records
// L1 to L20000, and every 500th is a request. Only the request that had no response may be repeated.
func checkKilledRun(t *testing.T, n *nodetest.Node, p *partner, release string) {
	t.Helper()
	const records, unanswered = 20000, 10500
	var requests []string
	for number := unanswered; number <= records; number += 500 {
		requests = append(requests, fmt.Sprintf(`{"no":"L%d"}`, number))
	}
	repeated := p.expect(t, "/ledger ", requests...)[0]
	if first := releasedDelivery(t, release, "partner.log", repeated.text); repeated != first {
		t.Errorf("the repeated request is %q, want %q", repeated, first)
	}
	awaitDone(t, inboxOf(n, "ledger"), "year.csv")
	const totals = `SELECT COUNT(*), COUNT(DISTINCT "no"), SUM(amount) FROM ledger`
	awaitRows(t, n, totals, "[[19998,19998,199991446]]")

	want := []string{"no"}
	for number := 1; number <= records; number++ {
		if number != 777 && number != 17777 { // they are invalid
			want = append(want, fmt.Sprint("L", number))
		}
	}
	if got := strings.Fields(string(readFile(t, n.Dir, "files", "reports", "year.csv"))); !slices.Equal(got, want) {
		t.Errorf("the report has %d lines, want a header and the %d valid records in order", len(got), len(want)-1)
	}

	correctRecords(t, n, "ledger.run", 2, `"many"`, `"1"`)
	awaitRows(t, n, totals, "[[20000,20000,199991448]]")
}

// checkPausedBuffer resumes sensors, whose disk buffer has three MQTT messages.
func checkPausedBuffer(t *testing.T, n *nodetest.Node, p *partner) {
	t.Helper()
	if early := p.take("/sensors", 0); len(early) > 0 {
		t.Errorf("the paused integration has delivered %q", early)
	}
	must(t, n.API.Do(t.Context(), integrationapi.ResumeIntegration, wire.Name{Name: "sensors"}))
	p.expect(t, "/sensors ", `{"topic":"plant/oven","value":81.5}`, `{"topic":"plant/oven","value":82.5}`, `{"topic":"plant/oven","value":83.5}`)
}
