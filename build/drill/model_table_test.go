//go:build linux

package drill_test

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
)

// warehouse is a PostgreSQL server with a database for each mirror, so that each has its own outages.
type warehouse struct {
	server *testservers.Server
	admin  *sql.DB
	host   string // for the nodes
	port   int
}

func newWarehouse(t *testing.T, network *nodetest.Net) *warehouse {
	server := testservers.Postgres(t)
	server.Restart("-c", "max_connections=500")
	return &warehouse{server: server, admin: openPostgres(t, server.DSN()), host: network.ODB(), port: network.Forward(server.Address())}
}

// openPostgres returns a pool without idle connections, which an outage would close.
func openPostgres(t *testing.T, dsn string) *sql.DB {
	db, err := sql.Open("pgx", dsn)
	must(t, err)
	db.SetMaxIdleConns(0)
	t.Cleanup(func() { db.Close() })
	return db
}

// tablePartner is a table whose trigger logs and rejects writes.
type tablePartner struct {
	*warehouse
	ctx      context.Context
	database string
	db       *sql.DB
}

const tableSchema = `
CREATE TABLE items (sku text PRIMARY KEY, price text, input text);
CREATE TABLE rejected (sku text);
CREATE TABLE writes (at timestamptz DEFAULT clock_timestamp(), tx bigint DEFAULT txid_current(), sku text, price text, input int);
CREATE FUNCTION log_write() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
	IF NEW.sku IN (SELECT sku FROM rejected) THEN RAISE check_violation USING MESSAGE = 'the article is locked'; END IF;
	INSERT INTO writes (sku, price, input) VALUES (NEW.sku, NEW.price, NEW.input::int);
	RETURN NULL;
END $$;
CREATE TRIGGER log_write AFTER INSERT OR UPDATE ON items FOR EACH ROW EXECUTE FUNCTION log_write()`

func (w *warehouse) newTable(t *testing.T, database string) *tablePartner {
	_, err := w.admin.ExecContext(t.Context(), "CREATE DATABASE "+database)
	must(t, err)
	p := &tablePartner{warehouse: w, ctx: t.Context(), database: database, db: openPostgres(t, w.server.DSN()+" dbname="+database)}
	_, err = p.db.ExecContext(t.Context(), tableSchema)
	must(t, err)
	return p
}

func (p *tablePartner) connection() string {
	return fmt.Sprintf("{type: sql, driver: postgres, host: %s, port: %d, database: %s, username: %s, password: %q, allow: [%[1]s/32]}",
		p.host, p.port, p.database, p.server.User, p.server.Password)
}

func (p *tablePartner) set(state partnerState, sku string) error {
	available := state == healthy || state == rejecting
	if _, err := p.admin.ExecContext(p.ctx, fmt.Sprintf("ALTER DATABASE %s ALLOW_CONNECTIONS %t", p.database, available)); err != nil {
		return err
	}
	if !available {
		_, err := p.admin.ExecContext(p.ctx, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1", p.database)
		return err
	}
	_, err := p.db.ExecContext(p.ctx, "WITH earlier AS (DELETE FROM rejected) INSERT INTO rejected VALUES ($1)", sku)
	return err
}

func (p *tablePartner) writes() (all []write, err error) {
	const query = "SELECT min(at), input, string_agg(sku || '=' || price, ' ' ORDER BY at) FROM writes GROUP BY tx, input ORDER BY 1"
	err = p.eachRow(query, func(rows *sql.Rows) error {
		var w write
		err := rows.Scan(&w.at, &w.input, &w.values)
		all = append(all, w)
		return err
	})
	return all, err
}

func (p *tablePartner) prices() (map[string]string, error) {
	prices := map[string]string{}
	return prices, p.eachRow("SELECT sku, price FROM items", func(rows *sql.Rows) error {
		var sku, price string
		err := rows.Scan(&sku, &price)
		prices[sku] = price
		return err
	})
}

func (p *tablePartner) eachRow(query string, scan func(*sql.Rows) error) error {
	rows, err := p.db.QueryContext(p.ctx, query)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if err := scan(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}
