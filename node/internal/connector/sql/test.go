package sql

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqliteuri"
)

// Test implements [connector.Tester]. It neither runs init statements nor creates a SQLite file.
func (c Connector) Test(ctx context.Context, spec *odb.OutgoingSpec, h connector.Host) (note string, err error) {
	if len(spec.Init) > 0 {
		note = "The init statements were not run."
	}
	plain := *spec
	plain.Init = nil
	l, err := open(&plain, h, c.Files)
	if err != nil {
		return "", connector.AtStep(connector.StepSettings, err)
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	if spec.Driver != "sqlite" {
		return note, l.probe(ctx)
	}
	err = checkSQLiteFile(filepath.Join(c.Files, spec.Database))
	if errors.Is(err, fs.ErrNotExist) {
		return "The database file does not exist yet. It is created on first use.", nil
	}
	if err != nil {
		return "", fmt.Errorf("open %s: %w", spec.Database, err)
	}
	return note, nil
}

// probe pings the server. Its error names the step that failed, if that is known.
func (s *link) probe(ctx context.Context) error {
	err := s.db.PingContext(ctx)
	if err == nil {
		return nil
	}
	e, _ := s.failure(ctx, err)
	_, dns := errors.AsType[*net.DNSError](err)
	op, _ := errors.AsType[*net.OpError](err)
	switch {
	case dns:
		return connector.AtStep(connector.StepDNS, e)
	case op != nil && op.Op == "dial":
		return connector.AtStep(connector.StepTCP, e)
	}
	return e
}

// checkSQLiteFile reads the header of a database. As an immutable file, it needs no lock or journal.
func checkSQLiteFile(name string) error {
	path, err := filepath.Abs(name)
	if err != nil {
		return err
	}
	if _, err := os.Stat(path); err != nil {
		return err
	}
	db, err := sqlite3.OpenFlags(sqliteuri.Of(path, url.Values{"immutable": {"1"}}), sqlite3.OPEN_READONLY|sqlite3.OPEN_URI)
	if err != nil {
		return err
	}
	return errors.Join(db.Exec("PRAGMA schema_version"), db.Close())
}
