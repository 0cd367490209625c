package sqldb

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/odb"
	"signalbox.internal/odb/internal/sqlitefile"
)

// maxLostKeys limits [odb.TableLoss.Keys].
const maxLostKeys = 10_000

// salvager copies the rows of a damaged file in one transaction.
type salvager struct {
	report  *odb.SalvageReport
	replica bool
	corrupt func(odb.Payload) bool // may be nil

	file     *sqlitefile.File
	sql      *sql.Tx
	roots    map[string]uint32
	channels map[string]*odb.ChannelLoss
}

// salvagedTable describes how SQLite stores a table.
type salvagedTable struct {
	table
	withoutRowID bool
}

// keyIsRowID reports whether the first column is an alias of the row ID, which leaves it without an index.
func (t salvagedTable) keyIsRowID() bool {
	return t.columns[0].kind == "INT" && !strings.Contains(t.order, ",")
}

func (s *salvager) tables() []salvagedTable {
	all := []salvagedTable{{table: newTable("odb_schema", journalTable, 0)}}
	for _, t := range tables() {
		all = append(all, salvagedTable{table: t})
	}
	if !s.replica {
		return all
	}
	return append(all,
		salvagedTable{newTable("replay_position", "id {INT} NOT NULL\nposition {INT} NOT NULL\nat_us {INT} NOT NULL", 0), false},
		salvagedTable{newTable("replay_outcome", "id {TEXT} NOT NULL\nat_us {INT} NOT NULL\noutcome {BLOB} NOT NULL", 0), true},
		salvagedTable{newTable("replay_lease", "name {TEXT} NOT NULL\nlength_us {INT} NOT NULL", 0), true})
}

// values returns a stored row with one value per column, or nil if it cannot belong to the table.
func (t salvagedTable) values(row sqlitefile.Row) []any {
	n := len(row.Values)
	lacksOriginalColumn := n < len(t.columns) && t.columns[n].since == t.since
	if n > len(t.columns) || lacksOriginalColumn || t.keyIsRowID() && row.Values[0] != nil {
		return nil
	}
	values := make([]any, len(t.columns), len(t.columns)+1) // older rows lack the columns that were added later
	if copy(values, row.Values); t.keyIsRowID() {
		values[0] = row.ID
	}
	for i, c := range t.columns {
		if !t.accepts(c, values[i]) {
			return nil
		}
	}
	damaged := row.Blank
	if archive, _ := values[len(values)-1].([]byte); t.name == packageTable && len(archive) > 0 {
		sum := sha256.Sum256(archive)
		damaged = values[0] != hex.EncodeToString(sum[:])
	}
	if damaged {
		return nil
	}
	return values
}

// payloads returns the encrypted values of a valid row. A tombstone has none that matter.
func (t salvagedTable) payloads(values []any) []odb.Payload {
	value := func(name string) any {
		if i := slices.IndexFunc(t.columns, func(c column) bool { return c.name == name }); i >= 0 {
			return values[i]
		}
		return nil
	}
	payload := func(kind odb.PayloadKind, field string) odb.Payload {
		name, _ := values[0].(string)
		key, _ := value("entry").(string)
		data, _ := value(field).([]byte)
		return odb.Payload{Ref: odb.PayloadRef{Kind: kind, Name: name, Key: key}, Data: data}
	}
	at, _ := value("at_us").(int64)
	size, _ := value("bytes").(int64)
	switch {
	case t.name == "odb_message" && at >= 0:
		return []odb.Payload{payload(odb.PayloadQueued, "body")}
	case t.name == "odb_delayed" && size >= 0:
		return []odb.Payload{payload(odb.PayloadDelayed, "body")}
	case t.name == "odb_dead_letter":
		return []odb.Payload{payload(odb.PayloadDeadLetterSummary, "summary"), payload(odb.PayloadDeadLetterBody, "body")}
	case t.name == "odb_cursor":
		return []odb.Payload{payload(odb.PayloadCursor, "body")}
	case t.name == "odb_workflow_event":
		p := payload(odb.PayloadWorkflowEvent, "body")
		position, _ := value("seq").(int64)
		return []odb.Payload{{Ref: workflowRef(p.Ref.Name, position), Data: p.Data}}
	}
	return nil
}

func (t salvagedTable) accepts(c column, value any) bool {
	switch v := value.(type) {
	case int64:
		return c.kind == "INT" || c.kind == "FLAG" && (v == 0 || v == 1)
	case []byte:
		return c.kind == "BLOB"
	case string:
		if c.kind == "DOC" && t.name != "odb_meta" {
			return json.Valid([]byte(v))
		}
		return (c.kind == "TEXT" || c.kind == "ID" || c.kind == "DOC") && utf8.ValidString(v) && !strings.Contains(v, "\x00")
	}
	return c.nullable
}

func (s *salvager) copyTables(ctx context.Context) error {
	var complete bool
	s.roots, complete = s.file.Schema()
	s.channels = map[string]*odb.ChannelLoss{}
	identified := complete || s.identifyTables()
	for _, t := range s.tables() {
		if s.roots[t.name] == 0 && (complete || identified && !t.withoutRowID) {
			continue // it is empty, or newer than the file
		}
		if err := s.copyTable(ctx, t); err != nil {
			return fmt.Errorf("copy %s: %w", t.name, err)
		}
	}
	if s.report.Rows == 0 {
		return errors.New("the file contains no readable rows of an ODB; restore a backup")
	}
	return nil
}

// identifyTables finds the tables whose schema entries are lost by the types of their columns. It
// reports whether all the others must be empty.
func (s *salvager) identifyTables() bool {
	candidates, known := s.file.TableRoots(), slices.Collect(maps.Values(s.roots))
	all := len(candidates) > 0
	for _, root := range candidates {
		if slices.Contains(known, root) {
			continue
		}
		loss, err := s.file.Table(root, func(row sqlitefile.Row) error {
			kind, _ := row.Values[0].(string)
			_, isClaim := odb.KindNamed(kind) // references and claims have the same column types
			for _, t := range s.tables() {
				otherKind := t.name == "odb_ref" && isClaim
				if s.roots[t.name] == 0 && !t.withoutRowID && t.values(row) != nil && !otherKind {
					s.roots[t.name] = root
					return io.EOF
				}
			}
			return sqlitefile.ErrInvalidRow
		})
		all = all && (err != nil || !loss.Any)
	}
	return all
}

// copyTable retains the row IDs, so that the damaged file's indexes can identify the lost rows.
func (s *salvager) copyTable(ctx context.Context, t salvagedTable) error {
	var names []string
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	walk, conflict := s.file.Table, "IGNORE"
	switch {
	case t.withoutRowID:
		walk = s.file.Index
	case t.keyIsRowID():
		conflict = "REPLACE" // the schema has created some of these rows
	default:
		names = append(names, "rowid")
	}
	insert, err := s.sql.PrepareContext(ctx, "INSERT OR "+conflict+" INTO "+t.name+" ("+strings.Join(names, ", ")+") VALUES "+list(len(names)))
	if err != nil {
		return err
	}
	defer insert.Close() //nolint:errcheck // each execution reports its error
	result := odb.TableLoss{Table: t.name}
	loss, err := walk(s.roots[t.name], func(row sqlitefile.Row) error {
		values := t.values(row)
		if values == nil || s.corrupt != nil && slices.ContainsFunc(t.payloads(values), s.corrupt) {
			return sqlitefile.ErrInvalidRow
		}
		inserted, err := insert.ExecContext(ctx, append(values, row.ID)[:len(names)]...)
		if err != nil {
			return err
		}
		if n, err := inserted.RowsAffected(); err != nil || n == 0 {
			return sqlitefile.ErrInvalidRow
		}
		result.Copied++
		return nil
	})
	s.report.Rows += result.Copied
	if err != nil || !loss.Any {
		return err
	}
	err = s.listLost(ctx, &result)
	if !result.Exact { // invalid rows can also come from another table's page
		result.Lost = max(result.Lost, loss.Rows)
	}
	if result.Lost > 0 || !result.Exact {
		s.report.Tables = append(s.report.Tables, result)
	}
	return err
}

// listLost identifies the lost rows of a table by the index of its primary key.
func (s *salvager) listLost(ctx context.Context, result *odb.TableLoss) error {
	root := s.roots["sqlite_autoindex_"+result.Table+"_1"]
	if root == 0 {
		return nil
	}
	exists, err := s.sql.PrepareContext(ctx, "SELECT COUNT(*) FROM "+result.Table+" WHERE rowid = ?")
	if err != nil {
		return err
	}
	defer exists.Close() //nolint:errcheck // it only reads
	keys := map[string]bool{}
	var entries int64
	loss, err := s.file.Index(root, func(entry sqlitefile.Row) error {
		entries++
		var copied bool
		if err := exists.QueryRowContext(ctx, entry.Values[len(entry.Values)-1]).Scan(&copied); err != nil || copied {
			return err
		}
		key := fmt.Sprint(entry.Values[0])
		result.Lost++
		if len(keys) < maxLostKeys {
			keys[key] = true
		}
		switch id, isPosition := strings.CutPrefix(key, "channel/"); {
		case result.Table == "odb_message" || result.Table == "odb_delayed":
			s.channel(key).Messages++
		case result.Table == "odb_cursor" && isPosition:
			s.channel(id).Positions++
		}
		return nil
	})
	result.Exact, result.Keys = !loss.Any && entries == result.Copied+result.Lost, slices.Sorted(maps.Keys(keys))
	return err
}

func (s *salvager) channel(id string) *odb.ChannelLoss {
	if s.channels[id] == nil {
		s.channels[id] = &odb.ChannelLoss{ID: id}
	}
	return s.channels[id]
}
