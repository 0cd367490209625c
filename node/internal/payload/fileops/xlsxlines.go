package fileops

import (
	"context"
	"io"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/service"
)

// WorkbookOf is xlsx.format for one sheet whose rows are the JSON Lines in a blob. The Title of a column names its field.
// Without columns, the sheet has all fields.
func WorkbookOf(ctx context.Context, blobs *service.Blobs, lines service.Blob, sheet string, columns []xlsx.Column) (service.Blob, error) {
	args := sheetArgs{Sheet: sheet, JSONL: &data{Blob: &lines}}
	for _, c := range columns {
		args.Columns = append(args.Columns, columnArgs{Name: c.Title, Type: c.Type, Format: c.Format, Width: c.Width})
	}
	table, err := args.table(ctx, blobs)
	if err != nil {
		return service.Blob{}, err
	}
	return blobs.Write(xlsx.MediaType, "", func(w io.Writer) error { return xlsx.Write(w, []xlsx.Table{table}) })
}
