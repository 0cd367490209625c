package lookup

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestFileIndexLimitsOnlyTheUsedFields(t *testing.T) {
	const rowSize = 1 << 20
	row := value.Of("sku", "A", "text", strings.Repeat("x", rowSize))
	batch := &pipeline.Batch{Records: slices.Repeat([]any{row}, maxFileBytes/rowSize+1)}
	if err := newFileIndex(nil, []string{"sku"}).addBatch(&pipeline.Run{}, batch); err != nil {
		t.Errorf("without the large field: %v", err)
	}
	if err := newFileIndex(nil, nil).addBatch(&pipeline.Run{}, batch); err == nil || !strings.Contains(err.Error(), "exceed 128 MiB") {
		t.Errorf("with all fields: got %v; want the limit", err)
	}
}
