package sql

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// table builds and runs the statements that both modes of a source share. The names in its
// settings are validated identifiers; values are always parameters.
type table struct {
	odb.SQLSource
	link    *link
	batch   int
	maxBody int
	media   string // of a body column whose value has no type
}

// rowRef identifies a row that has been found.
type rowRef struct {
	id       any
	key      string
	chain    string // rows with the same one are claimed in order, by one source at a time; empty for none
	position any    // only when polling by position
	expired  bool   // an earlier claim on the row has expired
}

func (r rowRef) name() string { return valueText(r.id) }

type loadedRow struct {
	ref      rowRef
	delivery *connector.Delivery
}

func newTable(l *link, channel *odb.ChannelSpec) *table {
	t := &table{SQLSource: channel.SQL, link: l, batch: l.rowLimit(channel.SQL.Batch), maxBody: int(channel.MaxBody)}
	if channel.Body == "auto" {
		t.media = "application/json"
	}
	return t
}

// selectFrom returns a query of the rows that satisfy the channel's condition and the given one.
func (t *table) selectFrom(columns, condition string) string {
	if t.Where != "" {
		condition += " AND (" + t.Where + "\n)" // the line break ends a trailing comment
	}
	return "SELECT " + columns + " FROM " + t.Table + " src WHERE " + condition
}

// first limits an ordered query.
func (t *table) first(n int) string {
	switch t.link.spec.Driver {
	case "oracle":
		return " FETCH FIRST " + strconv.Itoa(n) + " ROWS ONLY"
	case "sqlserver":
		return " OFFSET 0 ROWS FETCH NEXT " + strconv.Itoa(n) + " ROWS ONLY"
	}
	return " LIMIT " + strconv.Itoa(n)
}

// exact selects a column so that its value compares equal when it is sent back. SQLite's values
// are converted by the declared type of their column, which an expression does not have.
func (t *table) exact(column, alias string) string {
	switch {
	case column == "":
		column = "NULL"
	case t.link.spec.Driver == "sqlite":
		column = "+" + column
	}
	return column + " AS signalbox_" + alias
}

func (t *table) query(ctx context.Context, text string, params map[string]any) ([][]any, error) {
	r, err := t.link.Query(ctx, statement{SQL: text, Params: params})
	return r.Rows, err
}

func (t *table) count(ctx context.Context, condition string, params map[string]any) (int64, error) {
	rows, err := t.query(ctx, t.selectFrom("COUNT(*)", condition), params)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(valueText(rows[0][0]), 10, 64)
}

// exec runs a statement, and repeats it if it was chosen to resolve a deadlock.
func (t *table) exec(ctx context.Context, text string, params map[string]any) (affected int64, err error) {
	for range 5 {
		var r execResult
		if r, err = t.link.Exec(ctx, statement{SQL: text, Params: params}); err == nil {
			return r.Affected, nil
		}
		if details, _ := service.AsError(err).Details.(map[string]any); details["transient"] != true {
			break
		}
	}
	return 0, err
}

// check verifies the table, its columns and the condition.
func (t *table) check(ctx context.Context) error {
	_, err := t.query(ctx, t.selectFrom(t.content()+", "+t.exact(t.KeyColumn, "key"), "1 = 0"), nil)
	return advise(err, "check sql.table, sql.where and the channel's column names")
}

// advise adds advice to an error that the database has found in a statement.
func advise(err error, advice string) error {
	if e, ok := errors.AsType[*service.Error](err); ok && e.Code == service.CodeSQL {
		e.Message += "; " + advice
	}
	return err
}

func isTooLarge(err error) bool {
	e, ok := errors.AsType[*service.Error](err)
	return ok && e.Code == service.CodeTooLarge
}

// content lists the ID, then the body column if there is one, then the columns of the row object.
func (t *table) content() string {
	columns := []string{t.exact(t.IDColumn, "id")}
	if t.BodyColumn != "" {
		columns = append(columns, t.BodyColumn+" AS signalbox_body")
	} else if len(t.Columns) == 0 {
		columns = append(columns, "src.*")
	}
	return strings.Join(append(columns, t.Columns...), ", ")
}

// read returns the deliveries of the rows that still exist, by [rowRef.name].
func (t *table) read(ctx context.Context, refs []rowRef) (map[string]*connector.Delivery, error) {
	byName := make(map[string]rowRef, len(refs))
	for _, ref := range refs {
		byName[ref.name()] = ref
	}
	text := "SELECT " + t.content() + " FROM " + t.Table + " src WHERE " + t.IDColumn + " IN (:ids)"
	r, err := t.link.Query(ctx, statement{SQL: text, Params: map[string]any{"ids": idsOf(refs)}, LocalTimes: t.LocalTimes})
	if err != nil {
		return nil, err
	}
	object := t.objectOf(r)
	deliveries := make(map[string]*connector.Delivery, len(refs))
	for _, row := range r.Rows {
		name := valueText(row[0])
		if _, known := byName[name]; !known && t.LocalTimes {
			name += "Z" // the ID is a time, which references mark as UTC
		}
		if deliveries[name] != nil {
			return nil, fmt.Errorf("several rows of %s have the %s %.100q; set sql.id_column to a unique column", t.Table, t.IDColumn, name)
		}
		d, meta := t.delivery(byName[name])
		if t.BodyColumn == "" {
			d.Body, d.Type = object(row), "application/json"
		} else {
			d.Body, d.Type = bodyOf(row[1]), t.media
			if len(t.Columns) > 0 {
				meta["row"] = json.RawMessage(object(row))
			}
		}
		if len(d.Body) > t.maxBody {
			d.Fault = service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "the row has %d bytes, but max_body is %d", len(d.Body), t.maxBody)
			if len(d.Body) > maxDeadBody {
				d.Body = nil
			}
		}
		deliveries[name] = d
	}
	return deliveries, nil
}

// maxDeadBody is the size of the largest body that a dead letter is certain to store.
const maxDeadBody = 4 << 20

// objectOf returns a function that encodes a row of r. It omits the columns that [table.content]
// adds and, unless the columns are listed, those that hold the claim.
func (t *table) objectOf(r resultSet) func(row []any) []byte {
	hidden := []string{"signalbox_id", "signalbox_body"}
	if t.Mode == "claim" && len(t.Columns) == 0 {
		hidden = append(hidden, t.ClaimedByColumn, t.ClaimedUntilColumn, t.DoneColumn)
	}
	var places []int
	var keys [][]byte
	for i, key := range r.keys() {
		if !slices.ContainsFunc(hidden, func(name string) bool { return strings.EqualFold(unquoted(name), r.Columns[i]) }) {
			places, keys = append(places, i), append(keys, key)
		}
	}
	values := make([]any, len(places))
	return func(row []any) []byte {
		for i, place := range places {
			values[i] = row[place]
		}
		return appendRow(nil, keys, values)
	}
}

// delivery returns a delivery without content, and its metadata.
func (t *table) delivery(ref rowRef) (d *connector.Delivery, meta map[string]any) {
	meta = map[string]any{"table": t.Table, "id": ref.name()}
	d = &connector.Delivery{ID: ref.name(), Key: ref.key, Redelivered: ref.expired, QueueEntry: resumable.EntryByFlag, Meta: map[string]any{"sql": meta}}
	if ref.key != "" {
		meta["key"] = ref.key
	}
	if ref.position != nil {
		d.QueueEntry = resumable.EntryByID // no claim shows an earlier delivery
		meta["position"] = valueText(ref.position)
		if t.positionColumn() != t.IDColumn { // each change of the row is another message
			d.ID += "@" + valueText(ref.position)
		}
	}
	return d, meta
}

// unreadable returns the delivery of a row that exceeds the size limit of a result.
func (t *table) unreadable(ref rowRef) *connector.Delivery {
	d, _ := t.delivery(ref)
	d.Fault = service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge,
		"the row is larger than %d MiB; omit its large columns with sql.columns, and read them in the service", maxResult>>20)
	return d
}

func (t *table) positionColumn() string { return cmp.Or(t.PositionColumn, t.IDColumn) }

func unquoted(name string) string { return strings.Trim(name, "\"`") }

func idsOf(refs []rowRef) list {
	ids := make(list, len(refs))
	for i, ref := range refs {
		ids[i] = ref.id
	}
	return ids
}

// valueText formats an ID, key or position. Binary values are hexadecimal, and NULL is empty.
func valueText(v any) string {
	switch v := v.(type) {
	case nil:
		return ""
	case []byte:
		return hex.EncodeToString(v)
	case json.RawMessage:
		return string(v)
	}
	return fmt.Sprint(v)
}

func bodyOf(v any) []byte {
	if raw, ok := v.([]byte); ok {
		return raw
	}
	return []byte(valueText(v))
}
