package released_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

// integrationStatus is the part of an integration's status that the tests read.
type integrationStatus struct {
	State string
	Total struct{ Read, Written, Skipped, Rejected int }
}

func stockStatus(t *testing.T, n *nodetest.Node) (status integrationStatus) {
	t.Helper()
	must(t, n.API.Integration(t.Context(), "stock", &status))
	return status
}

// checkIntegration corrects the rejected record of the integration stock, and gives it another file.
func checkIntegration(t *testing.T, n *nodetest.Node) {
	t.Helper()
	if got := fmt.Sprint(stockStatus(t, n).Total); got != "{3 1 1 1}" {
		t.Errorf("the counts of records read, written, skipped and rejected are %s, want {3 1 1 1}", got)
	}
	rejected, err := n.API.Messages(t.Context(), client.MessageQuery{Service: "stock.run", Unresolved: true})
	if err != nil || len(rejected.Items) != 1 {
		t.Fatalf("the rejected records are %+v, %v, want one", rejected.Items, err)
	}
	ids := []string{rejected.Items[0].ID}
	original, err := n.API.Resend(t.Context(), client.Resend{IDs: ids, Edit: true, DryRun: true})
	if err != nil || len(original.Items) != 1 || original.Items[0].Editable == nil {
		t.Fatalf("the editable input is %+v, %v", original.Items, err)
	}
	corrected := strings.Replace(original.Items[0].Editable.Text, `"many"`, `"4"`, 1)
	resent, err := n.API.Resend(t.Context(), client.Resend{IDs: ids, Input: &corrected})
	if err != nil || len(resent.Items) != 1 || resent.Items[0].Outcome != "done" {
		t.Fatalf("the correction returned %+v, %v", resent.Items, err)
	}
	deliverFile(t, filepath.Join(n.Dir, "files", "stock"), "more.csv", "SKU;Qty;Price\nC-3;2;1,75\nTotal;2;0\n")

	n.Deploy("stock-rows", `import { service } from "@signalbox/sdk";
		export const rows = service({ name: "rows", handle: (ctx) => ctx.conn.sql("keep.db")
			.query("SELECT * FROM stock WHERE sku <> 'A-1' ORDER BY sku").map((row: any) => [row.sku, row.qty, Number(row.worth)]) });`)
	const want = `[["B-2",4,5],["C-3",2,3.5]]`
	if rows, err := n.API.Invoke(t.Context(), "rows", nil, ""); err != nil || strings.TrimSpace(string(rows.Body)) != want {
		t.Errorf("the table has %s, %v, want %s", rows.Body, err, want)
	}
}

// TestIntegrationSources runs the tests of each released integration, before and after today's generator has
// replaced its code. The generator must not mistake the released files for edited ones.
func TestIntegrationSources(t *testing.T) {
	t.Parallel()
	for _, release := range releasesWith(t, "testdata/stock") {
		dir := filepath.Join(testkit.DataDir(t), "stock")
		must(t, os.CopyFS(dir, os.DirFS(filepath.Join(release, "testdata", "stock"))))
		test := []string{"test", dir, "--timeout", "1m"}
		for _, command := range [][]string{test, {"generate", dir}, test} {
			if out, code := signalbox(t, command...); code != 0 {
				t.Fatalf("%s: %s exited with %d: %s", release, command[0], code, out)
			}
		}
	}
}
