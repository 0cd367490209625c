package tests_test

import (
	"archive/zip"
	"bytes"
	"io"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"signalbox.internal/node/nodetest"
)

const spreadsheetServices = `import { service, t, xlsx, zip } from "@signalbox/sdk";
export const convert = service({ name: "sheets.convert", input: t.blob(), handle(ctx, upload) {
  function* totals() { for (const batch of ctx.conn.sql("db").batches("select 2 as n union all select 3", {}, 1)) yield* batch; }
  ctx.respond({ blob: xlsx.format({ sheets: [
    { sheet: "Prices", rows: { csv: zip.read(upload) }, decimal: "comma", columns: ["sku", { name: "price", type: "number" }] },
    { sheet: "Totals", rows: totals() },
  ] }, { name: "prices.xlsx" }) });
} });
`

func TestZippedCSVBecomesWorkbook(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply("kind: outgoing\nname: db\nspec: {type: sql, driver: sqlite, database: db.sqlite}\n")
	n.Deploy("sheets", spreadsheetServices)
	n.Apply("kind: channel\nname: convert\nspec: {method: POST, path: /convert, service: sheets.convert, body: blob}\n")
	var upload bytes.Buffer
	z := zip.NewWriter(&upload)
	entry, _ := z.Create("prices.csv")
	_, _ = io.WriteString(entry, "price;sku\r\n19,90;007\r\nn/a;=1+2\r\n")
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}

	response := n.Do(http.MethodPost, "/convert", upload.String(), "Content-Type", "application/zip")
	book, err := excelize.OpenReader(strings.NewReader(response.Body))
	if err != nil {
		t.Fatalf("%v: status %d, body %.300q", err, response.Status, response.Body)
	}
	defer book.Close()
	for sheet, want := range map[string][][]string{
		"Prices": {{"sku", "price"}, {"007", "19.90"}, {"=1+2", "n/a"}},
		"Totals": {{"n"}, {"2"}, {"3"}},
	} {
		if got, err := book.GetRows(sheet); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("sheet %s: got %q, %v; want %q", sheet, got, err, want)
		}
	}
	if got := n.Do(http.MethodPost, "/convert", "text", "Content-Type", "application/zip"); !strings.Contains(got.Body, "zip.invalid") {
		t.Errorf("got %d %s, want zip.invalid", got.Status, got.Body)
	}
}
