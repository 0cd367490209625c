package table

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/catalog"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

const (
	storedKeysPerQuery = 128
	// An unconfirmed write of up to maxOneByOne results is repeated one by one, and a larger one in halves.
	maxOneByOne    = 32
	savepoint      = "SAVEPOINT signalbox_keys"
	maxSafeInteger = 1<<53 - 1
)

// plan has the statements for some results.
//
// It can reorder the statements of different keys, but only the database knows which keys are different: a collation may
// ignore case or punctuation, and a numeric column reads "01" as 1. The stored keys therefore confirm such a write.
type plan struct {
	write    func() error
	expected *expected // set if it reorders different keys
}

// expected is what the table has after a write, if the database distinguishes all its keys. No key is listed twice.
type expected struct {
	stored, removed []any
	rows            int // the number of rows with the stored keys, or 0 if it is unknown
}

// planner returns a plan that expects nothing for a single result.
type planner func(tx pipeline.Executor, results []any) (plan, error)

// inKeyOrder writes results so that keys that the database finds equal stay in order.
func (t *target) inKeyOrder(tx pipeline.Executor, results []any, planOf planner) error {
	p, err := planOf(tx, results)
	if err != nil {
		return err
	}
	if p.expected == nil || t.isFake || t.areIntegers(p.expected.stored) && t.areIntegers(p.expected.removed) {
		return p.write()
	}
	if isConfirmed, err := t.tryPlan(tx, p); isConfirmed || err != nil {
		return err
	}
	size := 1
	if len(results) > maxOneByOne {
		size = (len(results) + 1) / 2
	}
	for part := range slices.Chunk(results, size) {
		if err := t.inKeyOrder(tx, part, planOf); err != nil {
			return err
		}
	}
	return nil
}

// areIntegers reports whether no collation applies to some keys.
func (t *target) areIntegers(keys []any) bool {
	for _, c := range t.byKey.key {
		field := cursor{name: c.Name}
		for _, key := range keys {
			text, _ := field.get(key).(value.Number)
			if n, err := strconv.ParseInt(string(text), 10, 64); err != nil || n > maxSafeInteger || n < -maxSafeInteger {
				return false
			}
		}
	}
	return true
}

// tryPlan returns false, with the table unchanged, if two of the keys may be equal or a write cannot be undone. After an
// error, the caller must roll back.
func (t *target) tryPlan(tx pipeline.Executor, p plan) (isConfirmed bool, err error) {
	if canUndo, err := t.canUndo(tx); !canUndo {
		return false, err
	}
	if _, err := tx.Exec(savepoint, nil); err != nil {
		return false, err
	}
	failure := p.write()
	if failure == nil {
		isConfirmed, failure = t.isAsExpected(tx, p.expected)
	}
	if failure != nil && !t.mayAvoid(failure) {
		return false, failure
	}
	if !isConfirmed {
		if _, err := tx.Exec("ROLLBACK TO "+savepoint, nil); err != nil {
			return false, cmp.Or(failure, err) // the failure has ended the transaction
		}
	}
	_, err = tx.Exec("RELEASE "+savepoint, nil)
	return isConfirmed, err
}

// canUndo reports whether a rollback undoes a write.
func (t *target) canUndo(tx pipeline.Executor) (bool, error) {
	if t.Driver != "mysql" {
		return true, nil
	}
	var err error
	if t.reach == "" {
		t.reach, err = engineReachOf(tx, t.TableName)
	}
	return t.reach == pipeline.ReachNone, err
}

// mayAvoid reports whether writing fewer keys at once may succeed. Equal keys can violate a unique constraint. An error
// without a row is that of the query, which a single key does not need.
func (t *target) mayAvoid(err error) bool {
	f := faultOf(t.Driver, err)
	return f.constraint == "unique" || pipeline.Failure(err, service.CodeSQL) != nil && f.row == nil && !f.isTransient
}

func (t *target) isAsExpected(tx pipeline.Executor, e *expected) (bool, error) {
	found, err := t.countStored(tx, e.stored)
	if err != nil || found.keys != len(e.stored) || e.rows > 0 && found.rows != e.rows {
		return false, err
	}
	found, err = t.countStored(tx, e.removed)
	return err == nil && found.keys == 0, err
}

// requireUniqueKeys fails the run if the table has several rows for the key of an upserted row. The caller must roll back.
func (t *target) requireUniqueKeys(tx pipeline.Executor, rows []any) error {
	found, err := t.countStored(tx, rows)
	if err != nil || found.most <= 1 {
		return err
	}
	return service.Errorf(http.StatusUnprocessableEntity, service.CodeOutgoing, "%s would have several rows with the same key %s; "+
		"add a unique index on those columns to the table that stores the rows, and then resend", t.Table, list(namesOf(t.byKey.key)))
}

// storedCount has the number of stored keys that match any of some keys, the matches of their rows, and the most rows of
// one key.
type storedCount struct{ keys, rows, most int }

func (t *target) countStored(tx pipeline.Executor, keys []any) (count storedCount, err error) {
	if len(keys) == 0 {
		return count, nil
	}
	names, found := namesOf(t.byKey.key), make(map[string]bool, len(keys))
	sql, sets := t.byKey.storedKeys(keys, min(catalog.Padded(len(keys)), storedKeysPerQuery))
	for _, params := range sets {
		for rows, err := range tx.Select(sql, value.AsObject(params), pipeline.SelectOptions{}) {
			if err != nil {
				return count, err
			}
			for _, row := range rows {
				found[keyText(row, names)] = true
				matches := catalog.Int(value.Get(row, rowCountColumn))
				count.rows += matches
				count.most = max(count.most, matches)
			}
		}
	}
	count.keys = len(found)
	return count, nil
}
