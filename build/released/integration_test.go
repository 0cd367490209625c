package released_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
)

func stockStatus(t *testing.T, n *nodetest.Node) integrationapi.Summary {
	t.Helper()
	return kittest.Must(n.API.Call(t.Context(), integrationapi.ShowIntegration, wire.Name{Name: "stock"}))(t)
}

// checkIntegration corrects the rejected record of the integration stock, and gives it another file.
func checkIntegration(t *testing.T, n *nodetest.Node) {
	t.Helper()
	if got := stockStatus(t, n).Total; got != (integrationapi.Counts{Read: 3, Written: 1, Skipped: 1, Rejected: 1}) {
		t.Errorf("the counts of records read, written, skipped and rejected are %+v, want {3 1 1 1}", got)
	}
	correctRecords(t, n, "stock.run", 1, `"many"`, `"4"`)
	deliverFile(t, filepath.Join(n.Dir, "files", "stock"), "more.csv", "SKU;Qty;Price\nC-3;2;1,75\nTotal;2;0\n")

	n.Deploy("query", queryService)
	awaitRows(t, n, "SELECT sku, qty, CAST(worth AS REAL) FROM stock WHERE sku <> 'A-1' ORDER BY sku", `[["B-2",4,5],["C-3",2,3.5]]`)
}

// rejectedRecords returns the IDs of an integration's unresolved messages, and expects their number.
func rejectedRecords(t *testing.T, n *nodetest.Node, service string, want int) (ids []string) {
	t.Helper()
	rejected, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Service: service, Unresolved: true})
	if err != nil || len(rejected.Items) != want {
		t.Fatalf("the rejected records of %s are %+v, %v, want %d", service, rejected.Items, err, want)
	}
	for _, m := range rejected.Items {
		ids = append(ids, m.ID)
	}
	return ids
}

// correctRecords resends each rejected record of an integration with a value replaced.
func correctRecords(t *testing.T, n *nodetest.Node, service string, count int, invalid, valid string) {
	t.Helper()
	for _, id := range rejectedRecords(t, n, service, count) {
		original, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Edit: true, DryRun: true}))
		if err != nil || len(original.Items) != 1 || original.Items[0].Editable == nil {
			t.Fatalf("the editable input is %+v, %v", original.Items, err)
		}
		corrected := strings.Replace(original.Items[0].Editable.Text, invalid, valid, 1)
		resent, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Input: &corrected, Key: "first"}))
		if err == nil && len(resent.Items) == 1 && resent.Items[0].Restored && n.Name == restoredNode {
			resent, err = n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Input: &corrected, OverwriteNewer: true}))
		}
		if err != nil || len(resent.Items) != 1 || resent.Items[0].Outcome != "done" {
			t.Fatalf("the correction returned %+v, %v", resent.Items, err)
		}
	}
}

// queryService reads the integrations' tables for [awaitRows].
const queryService = `import { service } from "@signalbox/sdk";
	export const query = service({ name: "query", handle: (ctx, sql: any) => ctx.conn.sql("keep.db").query(sql).map((row: any) => Object.values(row)) });`

// awaitRows waits until a query returns these rows, as a JSON array of arrays.
func awaitRows(t *testing.T, n *nodetest.Node, query, want string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		rows, err := n.API.Invoke(t.Context(), "query", json.RawMessage(strconv.Quote(query)), "")
		if err == nil && strings.TrimSpace(string(rows.Body)) != want {
			return fmt.Errorf("%s returned %s, want %s", query, rows.Body, want)
		}
		return err
	})
}

// editedIntegration has generated code that was edited manually.
const editedIntegration = "labels"

// TestIntegrationSources runs the tests of each released integration, before and after today's generator has
// replaced its code. The generator must not mistake the released files for edited ones.
func TestIntegrationSources(t *testing.T) {
	t.Parallel()
	found := slices.Concat(testkit.Glob(t, ".", "*/testdata/*/integration.yaml"), testkit.Glob(t, ".", "*/*/testdata/*/integration.yaml"))
	if len(found) == 0 {
		t.Fatal("no release has an integration")
	}
	for _, file := range found {
		sources := filepath.Dir(file)
		fixture, name := filepath.Dir(filepath.Dir(sources)), filepath.Base(sources)
		if name == editedIntegration {
			continue
		}
		dir := copySources(t, fixture, name)
		test := []string{"test", dir, "--timeout", "1m"}
		for _, command := range [][]string{test, {"generate", dir, "--check"}, {"generate", dir}, test} {
			if out, code := signalbox(t, command...); code != 0 {
				t.Errorf("%s: %s exited with %d: %s", sources, command[0], code, out)
			}
		}
	}
}

// TestEditedIntegration expects the generator to retain a manual edit of released code.
func TestEditedIntegration(t *testing.T) {
	t.Parallel()
	for _, release := range releasesWith(t, "testdata/"+editedIntegration) {
		dir := copySources(t, release, editedIntegration)
		if out, code := signalbox(t, "generate", dir); code != 4 {
			t.Errorf("%s: generate exited with %d, want 4: %s", release, code, out)
		}
		if !reflect.DeepEqual(readTree(t, dir), readTree(t, release, "testdata", editedIntegration)) {
			t.Errorf("%s: generate has changed the edited package", release)
		}
	}
}
