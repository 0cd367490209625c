package stats

import (
	"testing"
	"unsafe"
)

// TestSeriesSize: the allocator puts what has this size at the beginning of a cache line.
func TestSeriesSize(t *testing.T) {
	if size := unsafe.Sizeof(series{}); size != 448 {
		t.Errorf("a series has %d bytes, not 448", size)
	}
}
