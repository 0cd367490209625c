package sqldb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// From where on the latency and the clock of a database are worth a warning.
const (
	slowLatency = 50 * time.Millisecond
	farClock    = 5 * time.Second
)

// Check looks an ODB over and changes nothing, whether a node uses it or not. It
// makes no tables and no file, so it may be asked before there is a node. Only a
// DSN that is none is an error; all else, a database that cannot be reached
// included, is a finding.
func Check(ctx context.Context, cfg Config) (odb.CheckReport, error) {
	dsn, err := odb.ParseDSN(cfg.DSN)
	if err != nil {
		return odb.CheckReport{}, odb.Errorf(odb.Invalid, "check ODB", "", "the DSN %w", err)
	}
	c := checker{CheckReport: odb.CheckReport{Kind: dsn.Kind, Where: dsn.Where(), Knows: SchemaVersion(), Findings: []odb.Finding{}}}
	c.run(ctx, dsn, cmp.Or(cfg.Log, slog.Default()))
	return c.CheckReport, nil
}

type checker struct {
	odb.CheckReport
	db *DB
}

// note adds what err says, or that all is well.
func (c *checker) note(check string, err error, well, do string) bool {
	if errors.Is(err, odb.ErrDamaged) {
		do = "" // the error names the remedy
	}
	if err != nil {
		c.Add(check, odb.FindingFault, err.Error(), do)
		return false
	}
	c.Add(check, odb.FindingOK, well, "")
	return true
}

func (c *checker) run(ctx context.Context, dsn odb.DSN, log *slog.Logger) {
	if dsn.Kind == "sqlite" {
		if _, err := os.Stat(dsn.File); err != nil {
			c.Add("reach", odb.FindingFault, err.Error(), "create a node with \"signalbox init\", or correct the path")
			return
		}
	}
	d, open := openerOf(dsn, nil)
	p, err := open(ctx, dsn)
	if !c.note("reach", d.typed(ctx, "open ODB", dsn.Where(), err), "the database is reachable", "check that the database is running and that the address, user and password are correct") {
		return
	}
	c.db = &DB{dialect: d, where: p.where, log: log, write: &pool{db: p.write}, read: &pool{db: p.read}}
	defer func() { _ = p.close() }()
	if dsn.Kind == "postgres" && !c.reachesServer(ctx) {
		return // whatever else is found comes from that
	}
	c.server(ctx)
	if !c.schema(ctx) {
		return
	}
	if c.db.read, err = newPool(ctx, p.read, d, false); !c.note("statements", err, "the database supports all required statements", "check the database version") {
		return
	}
	c.content(ctx)
}

// content looks at what the database holds.
func (c *checker) content(ctx context.Context) {
	for _, check := range []func(context.Context){c.times, c.mode, c.counts, c.log, c.definitions, c.audit, c.packages, c.queues} {
		check(ctx)
	}
}

// server looks at the database program: its version and settings.
func (c *checker) server(ctx context.Context) {
	err := c.db.read.db.QueryRowContext(ctx, c.db.dialect.version).Scan(&c.Version)
	if !c.note("version", err, c.Kind+" "+c.Version, "") {
		return
	}
	settings := map[string]func(context.Context){"sqlite": c.sqlite, "postgres": c.postgres, "mysql": c.mysql}
	if look := settings[c.Kind]; look != nil {
		look(ctx)
	}
}

// ask reads one value of the database program's own.
func (c *checker) ask(ctx context.Context, query string) (string, error) {
	var value string
	err := c.db.write.db.QueryRowContext(ctx, query).Scan(&value)
	return value, err
}

// setting is one of the database program's own.
type setting struct {
	check, query string
	good         []string
	level        string // of another value
	do           string
}

// want compares settings with what they should be.
func (c *checker) want(ctx context.Context, all ...setting) {
	for _, s := range all {
		value, err := c.ask(ctx, s.query)
		switch {
		case c.db.dialect.damage != nil && c.db.dialect.classOf(err) == classForeign:
			c.note(s.check, c.db.dialect.explain(err), "", salvageAdvice)
		case err != nil:
			c.Add(s.check, odb.FindingWarning, "cannot be read: "+err.Error(), "")
		case slices.Contains(s.good, value):
			c.Add(s.check, odb.FindingOK, cmp.Or(value, "as expected"), "")
		case s.do == salvageAdvice:
			first, _, _ := strings.Cut(strings.TrimPrefix(value, "*** in database main ***\n"), "\n")
			c.Add(s.check, s.level, "the file is damaged: "+first, s.do)
		case s.good[0] == "":
			c.Add(s.check, s.level, value, s.do)
		default:
			c.Add(s.check, s.level, "is "+value+", expected "+s.good[0], s.do)
		}
	}
}

// schema compares the database's tables with what this program knows.
func (c *checker) schema(ctx context.Context) bool {
	j, err := readJournal(ctx, c.db.read.db, c.db.dialect)
	if err != nil {
		return c.note("schema", err, "", "")
	}
	c.Schema = j.schema
	pending, err := j.pending(steps())
	switch {
	case j.schema == 0:
		c.Add("schema", odb.FindingWarning, "there are no tables yet", "no action needed; they are created when a node starts, or by \"signalbox odb migrate\"")
	case err != nil:
		c.Add("schema", odb.FindingFault, fmt.Sprintf("is %d, but this binary supports only up to %d", j.schema, c.Knows), "use a newer version of Signalbox")
	case changesTables(pending):
		c.Add("schema", odb.FindingWarning, fmt.Sprintf("is %d; this binary requires %d", j.schema, c.Knows), "start the node, or run \"signalbox odb migrate\"")
	case len(pending) > 0:
		return c.note("schema", nil, fmt.Sprintf("is %d, with all tables of schema %d", j.schema, c.Knows), "")
	default:
		return c.note("schema", nil, fmt.Sprintf("is %d, up to date", j.schema), "")
	}
	return false
}

// times measures latency and clock; the median of a few, as one may be unlucky.
func (c *checker) times(ctx context.Context) {
	var took, ahead []time.Duration
	for range 5 {
		var rev, us int64
		began := time.Now()
		if err := c.db.glance(ctx, dumpMoment, nil, &rev, &us); err != nil {
			c.note("latency", err, "", "")
			return
		}
		d := time.Since(began)
		took, ahead = append(took, d), append(ahead, instant(us).Sub(began.Add(d/2)))
		c.Revision = rev
	}
	slices.Sort(took)
	slices.Sort(ahead)
	c.Latency, c.ClockAway = took[2], ahead[2]
	level, do := odb.FindingOK, ""
	if c.Latency > slowLatency {
		level, do = odb.FindingWarning, "check the network between this host and the database"
	}
	c.Add("latency", level, c.Latency.Round(10*time.Microsecond).String(), do)
	level, do = odb.FindingOK, ""
	if c.ClockAway.Abs() > farClock {
		level, do = odb.FindingWarning, "synchronize both clocks with NTP: timestamps in the history come from the database"
	}
	side := " ahead of this host"
	if c.ClockAway < 0 {
		side = " behind this host"
	}
	c.Add("clock", level, c.ClockAway.Abs().Round(time.Millisecond).String()+side, do)
}

// mode tells whether the database takes changes.
func (c *checker) mode(ctx context.Context) {
	err := c.db.Marked(ctx)
	switch m, moved := errors.AsType[*odb.Moved](err); {
	case err == nil:
		c.Add("open", odb.FindingOK, "accepts writes", "")
	case moved:
		c.Add("open", odb.FindingWarning, m.Error(), "nodes switch automatically; set odb in node.toml to the new location, or run \"signalbox odb reopen\" to switch back")
	default:
		c.Add("open", odb.FindingWarning, err.Error(), "wait for the copy to finish, or run it again to resume an interrupted copy")
	}
}

func (c *checker) counts(ctx context.Context) {
	err := c.db.look(ctx, "count", c.db.where, func(t *tx) error {
		c.Tables = c.Tables[:0] // of an earlier attempt
		for _, tab := range tables() {
			n := odb.TableCount{Table: tab.name}
			if err := t.sql.QueryRowContext(t.ctx, "SELECT COUNT(*) FROM "+tab.name).Scan(&n.Rows); err != nil {
				return fmt.Errorf("count %s: %w", tab.name, err)
			}
			c.Tables = append(c.Tables, n)
		}
		return nil
	})
	if err != nil {
		c.note("counts", err, "", "")
	}
}
