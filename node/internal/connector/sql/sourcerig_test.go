package sql_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sql/sqltest"
	"signalbox.internal/odb"
)

// sourceDB is a database that sources read.
type sourceDB struct {
	*sqltest.Database
	tables atomic.Int64
}

// tableRig is a table and a connection to its database.
type tableRig struct {
	*sourceDB
	t      *testing.T
	box    *box
	table  string
	cursor *memoryCursor

	ordered bool // the service needs all rows in order
}

func (d *sourceDB) newRig(t *testing.T, columns string) *tableRig {
	t.Helper()
	r := &tableRig{sourceDB: d, t: t, table: fmt.Sprint("t", d.tables.Add(1)), cursor: &memoryCursor{entries: map[string][]byte{}}}
	r.exec("CREATE TABLE {table} (" + d.Types.Replace(columns) + ")")
	if d.Server == nil {
		r.box = boxIn(t, d.Dir)
		r.box.Put(connectortest.Specs{"db": `{"type":"sql","driver":"sqlite","database":"test.sqlite","options":{"synchronous":"off"}}`})
		return r
	}
	r.box = newBox(t)
	r.box.Vault["PW"] = d.Server.Password
	r.box.Put(connectortest.Specs{"db": serverSpec(d.Driver, d.Server, "")})
	return r
}

func (r *tableRig) exec(text string) {
	r.t.Helper()
	if _, err := r.DB.ExecContext(r.t.Context(), strings.ReplaceAll(text, "{table}", r.table)); err != nil {
		r.t.Fatalf("%.200s: %v", text, err)
	}
}

func (r *tableRig) count(condition string) (n int) {
	r.t.Helper()
	if err := r.DB.QueryRowContext(r.t.Context(), "SELECT COUNT(*) FROM "+r.table+" WHERE "+condition).Scan(&n); err != nil {
		r.t.Fatal(err)
	}
	return n
}

// tryOpen opens a source. settings are further members of the channel's sql object.
func (r *tableRig) tryOpen(settings string) (*reader, error) {
	r.t.Helper()
	spec, err := odb.Decode("channel", fmt.Appendf(nil, `{"transport":"sql","connection":"db","service":"s","sql":{"table":%q,"every":"10ms"%s}}`, r.table, settings))
	if err != nil {
		r.t.Fatal(err)
	}
	subscription := connector.Subscription{Cursor: r.cursor, Ordered: func() bool { return r.ordered }}
	subscription.Name, subscription.S = "rows", spec.(*odb.ChannelSpec)
	source, release, err := r.box.Receive(r.t.Context(), subscription)
	if err != nil {
		return nil, err
	}
	s := &reader{Source: source, t: r.t}
	s.close = sync.OnceFunc(func() {
		if err := source.Close(); err != nil {
			r.t.Error(err)
		}
		release()
	})
	r.t.Cleanup(s.close)
	return s, nil
}

func (r *tableRig) open(settings string) *reader {
	r.t.Helper()
	s, err := r.tryOpen(settings)
	if err != nil {
		r.t.Fatal(err)
	}
	return s
}

// reader consumes a source in a test.
type reader struct {
	connector.Source
	t     *testing.T
	close func()
}

func (s *reader) next() *connector.Delivery {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), testkit.Patience)
	defer cancel()
	d, err := s.Next(ctx)
	if err != nil {
		s.t.Fatal(err)
	}
	return d
}

// expect returns the next deliveries, which must have these IDs.
func (s *reader) expect(ids ...string) (all []*connector.Delivery) {
	s.t.Helper()
	for _, id := range ids {
		d := s.next()
		if d.ID != id {
			s.t.Fatalf("the next ID is %s, want %s", d.ID, id)
		}
		all = append(all, d)
	}
	return all
}

func (s *reader) settle(v connector.Verdict, deliveries ...*connector.Delivery) {
	s.t.Helper()
	for _, d := range deliveries {
		if err := d.Settle(s.t.Context(), v, nil); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *reader) done(ids ...string) {
	s.t.Helper()
	s.settle(connector.Done, s.expect(ids...)...)
}

// idleUntil keeps the source polling until a fact holds. It must deliver nothing.
func (s *reader) idleUntil(fact string, holds func() bool) {
	s.t.Helper()
	ctx, cancel := context.WithCancel(s.t.Context())
	var polling sync.WaitGroup
	defer polling.Wait()
	defer cancel()
	polling.Go(func() {
		d, err := s.Next(ctx)
		if ctx.Err() == nil {
			s.t.Errorf("next = %+v, %v; want nothing", d, err)
		}
	})
	testkit.Eventually(s.t, fact, holds)
}

func (s *reader) wantBacklog(want int64) {
	s.t.Helper()
	if b, err := s.Source.(connector.Measurer).Backlog(s.t.Context()); err != nil || b.Messages != want {
		s.t.Errorf("backlog = %d, %v; want %d", b.Messages, err, want)
	}
}

type memoryCursor struct {
	mu      sync.Mutex
	entries map[string][]byte
}

func (c *memoryCursor) Load(context.Context) (map[string][]byte, error) { return c.snapshot(), nil }

func (c *memoryCursor) snapshot() map[string][]byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.entries)
}

func (c *memoryCursor) Save(_ context.Context, entries map[string][]byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, value := range entries {
		c.entries[key] = []byte(string(value))
		if len(value) == 0 {
			delete(c.entries, key)
		}
	}
	return nil
}
