package sql_test

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/sdk"
)

// blockedWrite inserts a key in a transaction and again in a nested call, which waits for the lock
// until the deadline. It returns the error of the second insert.
func blockedWrite(r *rig, limit time.Duration) (blocked error) {
	for ; blocked == nil && limit < testkit.Patience; limit *= 2 {
		ctx, cancel := context.WithTimeout(r.t.Context(), limit)
		_ = r.callIn(ctx, func(c *sdk.Ctx) error {
			return c.SQLTransact("db", func(tx *sdk.Tx) error {
				if err := r.insert(tx, 1); err != nil {
					return err
				}
				return r.nested(c, func(c *sdk.Ctx) error {
					blocked = r.exec(c, "insert into TBL (id) values (1)")
					return blocked
				})
			})
		})
		cancel()
	}
	return blocked
}

// postgresBlockedWrite checks that the rollback does not let a statement commit after its timeout.
func postgresBlockedWrite(t *testing.T, db *database) {
	r := db.rig(t, "")
	for range 4 {
		if blockedWrite(r, 200*time.Millisecond) == nil {
			t.Error("the blocked insert succeeded")
		}
		r.has("")
	}
}

func mysqlBlockedWrite(t *testing.T, db *database) {
	r := db.rig(t, `,"query_timeout":"1s"`)
	r.fails(blockedWrite(r, testkit.Patience/2), "outcome", "unknown", "may still take effect")
}
