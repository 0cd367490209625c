// Package testcopy records that a cluster is a restored test copy, so that its alerts cannot pass for its original's.
package testcopy

import (
	"context"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// Record describes the last restore. The zero value is that of a cluster that is no test copy.
type Record struct {
	RestoredAt int64 `json:"restored_at"` // in Unix milliseconds

	// The original's values of the monitoring definition. A different value is the copy's own.
	ConsoleURL string `json:"console_url,omitempty"`
	AlertName  string `json:"alert_name,omitempty"`
}

// IsCopy reports whether the cluster is a test copy.
func (r Record) IsCopy() bool { return r.RestoredAt != 0 }

// Write stores the record.
func (r Record) Write(ctx context.Context, store odb.Marks) error {
	return smallstate.TestCopy.Save(ctx, store, r)
}

// Read returns the stored record.
func Read(ctx context.Context, store smallstate.MarkReader) (r Record, err error) {
	_, err = smallstate.TestCopy.Load(ctx, store, &r)
	return r, err
}
