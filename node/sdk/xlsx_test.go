package sdk_test

import (
	"io"
	"reflect"
	"slices"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
)

func TestWorkbookInZip(t *testing.T) {
	type price struct {
		SKU   string  `json:"sku"`
		Price float64 `json:"price"`
	}
	want := []price{{"007", 19.9}}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Error(err)
		}
	}
	report, err := sdk.Func("report", func(c *sdk.Ctx, _ *struct{}) (*struct{}, error) {
		csv, err := c.Blobs().Write("", "", func(w io.Writer) error {
			_, err := io.WriteString(w, "price#sku\n19,90#007\n")
			return err
		})
		check(err)
		book, err := c.XLSXFormat("out/prices.xlsx",
			sdk.XLSXSheet{Name: "Rows", Rows: slices.Values([]any{want[0]})},
			sdk.XLSXSheet{Name: "CSV", CSV: &csv, Delimiter: "#", Decimal: "comma", Columns: []sdk.XLSXColumn{{Name: "sku"}, {Name: "price", Type: "number"}}})
		check(err)
		archive, err := c.ZipCreate("prices.zip", book)
		check(err)
		entries, err := c.ZipList(archive)
		check(err)
		files, err := c.ZipExtract(archive)
		if err != nil || len(entries) != 1 || len(files) != 1 || entries[0].Size != book.Size || files[0].Name != book.Name {
			t.Errorf("got entries %v and files %v, %v; want %v", entries, files, err, book)
		}
		book, err = c.ZipRead(archive, "out/prices.xlsx")
		check(err)
		sheets, err := c.XLSXSheets(book)
		if want := []sdk.XLSXSheetInfo{{Name: "Rows"}, {Name: "CSV"}}; err != nil || !slices.Equal(sheets, want) {
			t.Errorf("got sheets %v, %v; want %v", sheets, err, want)
		}
		for _, sheet := range sheets {
			var got []price
			if err := c.XLSXRows(book, sdk.XLSXOptions{Sheet: sheet.Name, Typed: true}, &got); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("sheet %s: got %v, %v; want %v", sheet.Name, got, err, want)
			}
		}
		return &struct{}{}, nil
	})
	check(err)
	check(sdktest.New(t, nil, report).Invoke("report", struct{}{}, nil))
}
