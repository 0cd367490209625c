package sql

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"signalbox.internal/node/internal/connector"
)

const (
	// lookahead is how many batches of ordered rows are searched for keys that no other node holds.
	lookahead = 10
	// maxIDs is the longest list of IDs in one statement.
	maxIDs = 500
	// parked is the claim expiry of a failed row that is too large for a dead letter.
	parked = math.MaxInt64
	// wholeTable is the chain of every row if the service needs all of them in order.
	wholeTable = "*"
)

// claimer is the [strategy] for an outbox table. It claims rows with a conditional UPDATE, so no
// transaction or lock outlives a statement.
type claimer struct {
	*table
	token   string // unique to this source
	now     string // SQL: the database's clock in Unix milliseconds
	pending string // SQL: the row has not been processed
	free    string // SQL: the row has no valid claim

	needsOrder func() bool // see [connector.Subscription.NeedsOrder]; can be nil

	mu   sync.Mutex
	held map[string]*claim // by [rowRef.name]; includes rows whose claim is being attempted
}

type claim struct {
	ref       rowRef
	confirmed bool
	revoked   chan struct{}
}

func clockOf(driver string) string {
	switch driver {
	case "postgres":
		return "CAST(EXTRACT(EPOCH FROM statement_timestamp()) * 1000 AS BIGINT)"
	case "mysql":
		return "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01 00:00:00', UTC_TIMESTAMP(6)) DIV 1000)"
	case "oracle":
		return "ROUND((CAST(SYS_EXTRACT_UTC(SYSTIMESTAMP) AS DATE) - DATE '1970-01-01') * 86400000)"
	case "sqlserver":
		return "DATEDIFF_BIG(millisecond, '19700101', SYSUTCDATETIME())"
	}
	return "CAST(unixepoch('subsec') * 1000 AS INTEGER)"
}

func newClaimer(t *table, node string) *claimer {
	c := &claimer{table: t, token: fmt.Sprintf("%.80s/%s", node, rand.Text()[:16]), now: clockOf(t.link.spec.Driver), held: map[string]*claim{}}
	c.free = "(" + t.ClaimedUntilColumn + " IS NULL OR " + t.ClaimedUntilColumn + " < " + c.now + ")"
	c.pending = t.IDColumn + " IS NOT NULL AND (" + t.ClaimedUntilColumn + " IS NULL OR " + t.ClaimedUntilColumn + " < " + strconv.FormatInt(parked, 10) + ")"
	if t.DoneColumn != "" {
		c.pending += " AND " + t.DoneColumn + " IS NULL"
	}
	return c
}

func openClaimer(ctx context.Context, t *table, needsOrder func() bool) (*claimer, error) {
	c := newClaimer(t, t.link.host.Node())
	c.needsOrder = needsOrder
	if _, err := c.exec(ctx, c.claimSQL()+" AND 1 = 0", map[string]any{"token": c.token, "ids": list{nil}}); err != nil {
		return nil, c.advise(err)
	}
	return c, c.checkRowID(ctx)
}

func (c *claimer) advise(err error) error {
	return advise(err, fmt.Sprintf("claiming needs the UPDATE permission and the nullable columns %s (text) and %s (64-bit integer); "+
		"to read a table without writing to it, set sql.mode to position", c.ClaimedByColumn, c.ClaimedUntilColumn))
}

// checkRowID rejects a SQLite table that reuses the IDs of deleted rows, because different
// messages would then have the same ID.
func (c *claimer) checkRowID(ctx context.Context) error {
	if c.link.spec.Driver != "sqlite" || c.DoneColumn != "" {
		return nil
	}
	rows, err := c.query(ctx, `SELECT 1 FROM sqlite_schema s, pragma_table_info(s.name) c
		WHERE s.type = 'table' AND s.name = :name COLLATE NOCASE AND c.name = :id COLLATE NOCASE AND c.pk = 1 AND upper(c.type) = 'INTEGER'
		AND s.sql NOT LIKE '%AUTOINCREMENT%' AND s.sql NOT LIKE '%WITHOUT%ROWID%'`, map[string]any{"name": unquoted(c.Table), "id": unquoted(c.IDColumn)})
	if len(rows) > 0 {
		return fmt.Errorf("SQLite reuses the IDs of deleted rows in %s; declare %s as INTEGER PRIMARY KEY AUTOINCREMENT, or set sql.done_column", c.Table, c.IDColumn)
	}
	return err
}

// timestamp is the SQL for the current time. SQL Server's CURRENT_TIMESTAMP is in the server's zone.
func (c *claimer) timestamp() string {
	if c.link.spec.Driver == "sqlserver" {
		return "SYSUTCDATETIME()"
	}
	return "CURRENT_TIMESTAMP"
}

func (c *claimer) expiry() string {
	return c.ClaimedUntilColumn + " = " + c.now + " + " + strconv.FormatInt(c.ClaimFor.Std().Milliseconds(), 10)
}

func (c *claimer) claimSQL() string {
	return "UPDATE " + c.Table + " SET " + c.ClaimedByColumn + " = :token, " + c.expiry() +
		" WHERE " + c.IDColumn + " IN (:ids) AND " + c.pending + " AND " + c.free
}

// mine is the WHERE clause of those rows among :ids that this source has claimed.
func (c *claimer) mine() string {
	return " WHERE " + c.IDColumn + " IN (:ids) AND " + c.ClaimedByColumn + " = :token"
}

func (c *claimer) params(refs []rowRef) map[string]any {
	return map[string]any{"token": c.token, "ids": idsOf(refs)}
}

func (c *claimer) find(ctx context.Context) ([]rowRef, bool, error) {
	refs, err := c.candidates(ctx)
	if err != nil || len(refs) == 0 {
		return nil, false, err
	}
	// They count as held first, so that finish releases them if the outcome is unknown.
	c.mu.Lock()
	for _, ref := range refs {
		c.held[ref.name()] = &claim{ref: ref, revoked: make(chan struct{})}
	}
	c.mu.Unlock()
	n, err := c.exec(ctx, c.claimSQL(), c.params(refs))
	if err == nil && !c.changedAll(n, refs) {
		refs, err = c.won(ctx, refs)
	}
	if err != nil {
		return nil, false, c.advise(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, ref := range refs {
		if held := c.held[ref.name()]; held != nil {
			held.confirmed = true
		}
	}
	return refs, n > 0, nil
}

// changedAll reports whether the number of affected rows proves that all of refs were changed.
func (c *claimer) changedAll(affected int64, refs []rowRef) bool {
	return affected == int64(len(refs)) && !c.link.dialect.countsMore
}

// candidates returns the first rows that can be claimed. A row cannot while another source has
// claimed any row of its chain.
func (c *claimer) candidates(ctx context.Context) (refs []rowRef, err error) {
	condition, limit := c.pending+" AND "+c.free, c.batch
	ordered := c.needsOrder != nil && c.needsOrder()
	chainOf := func(row []any) string {
		if ordered {
			return wholeTable
		}
		return valueText(row[1])
	}
	if c.KeyColumn != "" || ordered {
		condition, limit = c.pending, c.link.rowLimit(lookahead*c.batch)
	}
	columns := c.exact(c.IDColumn, "id") + ", " + c.exact(c.KeyColumn, "key") + ", " + c.ClaimedByColumn + ", CASE WHEN " + c.free + " THEN 1 ELSE 0 END AS signalbox_free"
	rows, err := c.query(ctx, c.selectFrom(columns, condition)+" ORDER BY "+c.IDColumn+c.first(limit), nil)
	if err != nil {
		return nil, err
	}
	busy := map[string]bool{}
	for _, row := range rows {
		if chain := chainOf(row); chain != "" && valueText(row[3]) != "1" && !c.isToken(row[2]) {
			busy[chain] = true
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, row := range rows {
		ref := rowRef{id: row[0], key: valueText(row[1]), chain: chainOf(row), expired: row[2] != nil}
		if valueText(row[3]) == "1" && !busy[ref.chain] && c.held[ref.name()] == nil && len(refs) < c.batch {
			refs = append(refs, ref)
		}
	}
	return refs, nil
}

// won returns the candidates that were claimed although another source was competing. It
// releases those that follow a lost row of the same chain.
func (c *claimer) won(ctx context.Context, candidates []rowRef) (refs []rowRef, err error) {
	owned, err := c.owned(ctx, candidates)
	if err != nil {
		return nil, err
	}
	var lost []rowRef
	broken := map[string]bool{}
	for _, ref := range candidates {
		if owned[ref.name()] && !broken[ref.chain] {
			refs = append(refs, ref)
			continue
		}
		lost, broken[ref.chain] = append(lost, ref), ref.chain != ""
	}
	return refs, c.release(ctx, lost)
}

// owned returns the names of those rows that this source has claimed.
func (c *claimer) owned(ctx context.Context, refs []rowRef) (map[string]bool, error) {
	rows, err := c.query(ctx, "SELECT "+c.exact(c.IDColumn, "id")+" FROM "+c.Table+c.mine(), c.params(refs))
	owned := make(map[string]bool, len(rows))
	for _, row := range rows {
		owned[valueText(row[0])] = true
	}
	return owned, err
}

func (c *claimer) unclaimed() string {
	return c.ClaimedByColumn + " = NULL, " + c.ClaimedUntilColumn + " = NULL"
}

func (c *claimer) release(ctx context.Context, refs []rowRef) error {
	return c.end(ctx, "UPDATE "+c.Table+" SET "+c.unclaimed(), refs)
}

// end runs a statement that ends the claims on rows. After an error, they are still held.
func (c *claimer) end(ctx context.Context, text string, refs []rowRef) error {
	for part := range slices.Chunk(refs, maxIDs) {
		if _, err := c.exec(ctx, text+c.mine(), c.params(part)); err != nil {
			return err
		}
		c.mu.Lock()
		for _, ref := range part {
			delete(c.held, ref.name())
		}
		c.mu.Unlock()
	}
	return nil
}

func (c *claimer) deliver(ref rowRef, d *connector.Delivery) {
	c.mu.Lock()
	if held := c.held[ref.name()]; held != nil {
		d.Revoked, d.Lost = held.revoked, held.revoked
	}
	c.mu.Unlock()
	// Deleting a row that its dead letter cannot store would lose it.
	unstorable := len(d.Body) > maxDeadBody || d.Fault != nil && d.Body == nil
	d.Settle = func(ctx context.Context, v connector.Verdict, _ []byte) error {
		text := "DELETE FROM " + c.Table
		switch {
		case v == connector.Returned:
			return c.release(ctx, []rowRef{ref})
		case v == connector.Dead && unstorable:
			text = "UPDATE " + c.Table + " SET " + c.ClaimedByColumn + " = 'failed', " + c.ClaimedUntilColumn + " = " + strconv.FormatInt(parked, 10)
		case c.DoneColumn != "":
			text = "UPDATE " + c.Table + " SET " + c.DoneColumn + " = " + c.timestamp() + ", " + c.unclaimed()
		}
		return c.end(ctx, text, []rowRef{ref})
	}
}

func (c *claimer) vanished(ref rowRef) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.held, ref.name())
}

// maintain extends the claims. It revokes those that are lost, or all if it fails, because they
// are then about to expire.
func (c *claimer) maintain(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.ClaimFor.Std()/2)
	defer cancel()
	c.mu.Lock()
	claims := slices.DeleteFunc(slices.Collect(maps.Values(c.held)), func(held *claim) bool { return !held.confirmed })
	c.mu.Unlock()
	for part := range slices.Chunk(claims, maxIDs) {
		refs := refsOf(part)
		n, err := c.exec(ctx, "UPDATE "+c.Table+" SET "+c.expiry()+c.mine(), c.params(refs))
		if err == nil && !c.changedAll(n, refs) {
			var owned map[string]bool
			owned, err = c.owned(ctx, refs)
			revoke(part, owned)
		}
		if err != nil {
			revoke(claims, nil)
			return fmt.Errorf("extend the claims on %s: %w", c.Table, err)
		}
	}
	return nil
}

// revoke revokes the claims that are not owned. Only maintain calls it.
func revoke(claims []*claim, owned map[string]bool) {
	for _, held := range claims {
		select {
		case <-held.revoked:
		default:
			if !owned[held.ref.name()] {
				close(held.revoked)
			}
		}
	}
}

func refsOf(claims []*claim) []rowRef {
	refs := make([]rowRef, len(claims))
	for i, held := range claims {
		refs[i] = held.ref
	}
	return refs
}

func (c *claimer) finish(ctx context.Context) error {
	c.mu.Lock()
	refs := refsOf(slices.Collect(maps.Values(c.held)))
	c.mu.Unlock()
	if err := c.release(ctx, refs); err != nil {
		return fmt.Errorf("release the claims on %s, which expire within %s: %w", c.Table, c.ClaimFor.Std(), err)
	}
	return nil
}

func (c *claimer) backlog(ctx context.Context) (int64, error) { return c.count(ctx, c.pending, nil) }

// isToken allows for the padding of a CHAR column.
func (c *claimer) isToken(v any) bool { return strings.TrimRight(string(bodyOf(v)), " ") == c.token }
