package sqldb

import (
	"context"
	"fmt"

	"signalbox.internal/odb/internal/scan"
)

// scanChecksums implements [DB.Checksums] for the comparison of replicas. Replicas of different releases
// compare its results, so the checksum of a table's rows must never change. Only one call may run at a time.
func (db *DB) scanChecksums(ctx context.Context, hooks scan.Hooks) (sums []TableSum, err error) {
	// Writes wait for hooks.Started, so the scan must not wait for a connection that another reader holds.
	db.read.db.SetMaxOpenConns(sqliteReaders + 1)
	defer db.read.db.SetMaxOpenConns(sqliteReaders)
	err = db.look(ctx, "checksum ODB", db.where, func(t *tx) error {
		var schema int
		if err := t.one(schemaVersion, nil, &schema); err != nil { // the first read fixes what the transaction sees
			return err
		}
		hooks.Started()
		for _, tab := range tables() {
			tab.order = "" // the sum does not depend on it, and reading in file order is faster
			d := digest{adds: true}
			err := t.rows(tab, func(values []any) error {
				d.add(tab.columns, values)
				return hooks.AfterRow()
			})
			if err != nil {
				return fmt.Errorf("read %s: %w", tab.name, err)
			}
			sums = append(sums, d.sum(tab.name))
		}
		return nil
	})
	return sums, err
}
