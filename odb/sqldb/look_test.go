package sqldb

import (
	"bytes"
	"database/sql"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/sijms/go-ora/v2/network"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

var errTooNew error = &network.OracleError{ErrCode: 1466, ErrMsg: "ORA-01466: unable to read data - table definition has changed"}

// likeOracle opens SQLite with Oracle's interpretation of errors.
func likeOracle(t *testing.T) *DB {
	t.Helper()
	db, err := Open(t.Context(), Config{DSN: "sqlite:" + newFile(t), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	d := *db.dialect
	d.classify, d.tooNew = classifyOracle, oracleDialect().tooNew
	db.dialect = &d
	return db
}

func TestReadAfterDDL(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		lasts    time.Duration // the error
		fail     func(*tx) error
		succeeds bool
		retried  bool
	}{
		"for seconds":   {6 * time.Second, func(*tx) error { return errTooNew }, true, true},
		"permanently":   {time.Hour, func(*tx) error { return errTooNew }, false, true},
		"another error": {time.Second, func(*tx) error { return &network.OracleError{ErrCode: 1555} }, false, false},
		"after a row": {time.Second, func(t *tx) error {
			return t.each(newestRevision, nil, func(*sql.Rows) error { return errTooNew })
		}, false, false},
		"after output": {time.Second, func(t *tx) error { return errors.Join(t.beginOutput(), errTooNew) }, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				db, began, attempts := likeOracle(t), time.Now(), 0
				err := db.look(t.Context(), "read", "", func(t *tx) error {
					attempts++
					if time.Since(began) < tc.lasts {
						return tc.fail(t)
					}
					return nil
				})
				if (err == nil) != tc.succeeds || err != nil && odb.KindOf(err) != odb.Unavailable || (attempts > 1) != tc.retried {
					t.Errorf("after %d attempts: %v", attempts, err)
				}
			})
		})
	}
}

// TestDumpAfterDDL has one table be unreadable at first: the dump is written once, and whole.
func TestDumpAfterDDL(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		db := likeOracle(t)
		rename := func(text string) {
			if _, err := db.write.db.ExecContext(t.Context(), "ALTER TABLE "+text); err != nil {
				t.Fatal(err)
			}
		}
		var out bytes.Buffer
		rename("odb_once RENAME TO hidden")
		db.dialect.tooNew = func(error) bool {
			rename("hidden RENAME TO odb_once")
			return true
		}
		headers := 0
		_, err := db.Dump(t.Context(), &out, func(p Progress) {
			if p.Table == tables()[0].name {
				headers++
			}
		})
		if n := bytes.Count(out.Bytes(), []byte(dumpFormat)); err != nil || n != 1 || headers > 1 {
			t.Errorf("the dump has %d headers and started %d times: %v", n, headers, err)
		}
	})
}
