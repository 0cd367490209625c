package sql_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
)

// mariadbTimesMeet has times with an offset meet columns in every place of a statement.
func mariadbTimesMeet(t *testing.T, b *box) {
	b.Must("sql.exec", `{"connection":"db","sql":"create table Visit (id int primary key, at datetime(1), day date, note varchar(40))"}`)
	params := `"params":{"at":` + berlin + `}`
	for _, sql := range []string{
		"insert into Visit values (1, :at, :at, :at)",
		"insert into Visit (note, id, at, day) values (:at, 2, coalesce(:at, now()), :at), (:at, 3, :at, :at)",
		"insert into Visit set id = 4, at = :at, day = :at, note = :at",
		"replace into Visit select 5, :at, :at, :at",
		"insert into Visit (id, at) values (5, null) on duplicate key update at = :at",
		"update Visit v join Visit w on v.id = w.id set v.at = :at where w.at = :at and w.note = :at",
	} {
		b.Must("sql.exec", `{"connection":"db","sql":`+connectortest.Quote(sql)+`,`+params+`}`)
	}
	// A text keeps its form, an instant is the same everywhere.
	for _, where := range []string{
		"at = :at", "note = :at", "day = :at", ":at = at", "v.at <= :at and v.at >= :at", "at between :at and :at", "at in (:at, :at)",
		"at = cast(:at as datetime(1))", "at > date_sub(:at, interval 1 second) and at < date_add(:at, interval 1 second)",
	} {
		got := b.Must("sql.one", `{"connection":"db","sql":`+connectortest.Quote("select count(*) as n, min(at) as at, min(note) as note from Visit as v where "+where)+`,`+params+`}`)
		if want := `{"n":5,"at":` + zulu + `,"note":` + berlin + `}`; got != want {
			t.Errorf("where %s: %s, want %s", where, got, want)
		}
	}
}

func mariadbProcedures(t *testing.T, b *box) {
	for _, sql := range []string{
		"create table journal (id int, what varchar(20))",
		"create procedure refuses(in n int) begin select 'checking' as step; signal sqlstate '45000' set message_text = 'credit limit reached'; end",
		"create procedure breaks() begin select 1 as a; select no_such_column from journal; end",
		"create procedure gives_two() begin select 1 as a; select 2 as b; end",
		"create procedure gives_one(in n int) begin insert into journal values (n, 'inside'); select n as a; end",
	} {
		b.Must("sql.exec", `{"connection":"db","sql":`+connectortest.Quote(sql)+`}`)
	}
	for _, op := range []string{"sql.query", "sql.one"} {
		b.Refused(op, `{"connection":"db","sql":"call refuses(:n)","params":{"n":1}}`, service.CodeSQL, "credit limit reached")
		b.Refused(op, `{"connection":"db","sql":"call refuses(1)"}`, service.CodeSQL, "credit limit reached")
		b.Refused(op, `{"connection":"db","sql":"call breaks()"}`, service.CodeSQL, "no_such_column")
		b.Refused(op, `{"connection":"db","sql":"call gives_two()"}`, service.CodeSQL, "more than one result set")
	}
	for _, call := range []string{"call refuses(1)", "call breaks()", "call gives_two()"} {
		_, err := b.Do(context.Background(), "sql.transaction", `{"connection":"db","statements":[{"sql":"insert into journal values (7, 'begun')"},
			{"sql":`+connectortest.Quote(call)+`,"query":true},{"sql":"insert into journal values (7, 'paid')"}]}`)
		if err == nil || connectortest.Detail(err, "statement") != "1" {
			t.Errorf("%s in a transaction: %v", call, err)
		}
	}
	if got := b.Must("sql.one", `{"connection":"db","sql":"call gives_one(:n)","params":{"n":5}}`); got != `{"a":5}` {
		t.Errorf("gives_one = %s", got)
	}
	b.Must("sql.exec", `{"connection":"db","sql":"call gives_two()"}`)
	if got := b.Must("sql.query", `{"connection":"db","sql":"select * from journal"}`); got != `{"columns":["id","what"],"rows":[{"id":5,"what":"inside"}]}` {
		t.Errorf("the journal has %s", got)
	}
}

// mariadbSessions has the server refuse on some sessions what a server refuses that
// a fail-over has made read-only, or that has lost its cluster.
func mariadbSessions(t *testing.T, _ *box, s *testservers.Server) {
	b := newBox(t)
	b.Vault["PW"] = s.Password
	b.Put(connectortest.Specs{"db": serverSpec("mysql", s, ``)})
	b.Must("sql.exec", `{"connection":"db","sql":"create table worn (id bigint)"}`)
	b.Must("sql.exec", `{"connection":"db","sql":"create table done (id bigint)"}`)
	for name, signal := range map[string]string{
		"relieved":  "signal sqlstate 'HY000' set mysql_errno = 1290, message_text = 'The MariaDB server is running with the --read-only option so it cannot execute this statement'",
		"no_quorum": "signal sqlstate '08S01' set mysql_errno = 1047, message_text = 'WSREP has not yet prepared node for application use'",
	} {
		b.Must("sql.exec", `{"connection":"db","sql":`+connectortest.Quote("create function "+name+"() returns bigint reads sql data begin "+
			"if exists (select 1 from worn where id in (0, connection_id())) then "+signal+"; end if; return connection_id(); end")+`}`)
		insert := `{"sql":"insert into done select ` + name + `()"}`
		for what, run := range map[string]func() (string, *service.Error){
			"exec": func() (string, *service.Error) {
				return b.Do(context.Background(), "sql.exec", `{"connection":"db",`+insert[1:])
			},
			"transaction": func() (string, *service.Error) {
				return b.Do(context.Background(), "sql.transaction", `{"connection":"db","statements":[{"sql":"insert into done values (1)"},`+insert+`]}`)
			},
		} {
			b.Must("sql.exec", `{"connection":"db","sql":"delete from done"}`)
			b.Must("sql.exec", `{"connection":"db","sql":"insert into worn select connection_id()"}`)
			if _, err := run(); err != nil {
				t.Errorf("%s, %s on a session that is of no use: %v", name, what, err)
			}
			got := b.Must("sql.one", `{"connection":"db","sql":"select count(*) as n, (select count(*) from done d join worn w on w.id = d.id) as worn from done"}`)
			if want := map[string]string{"exec": `{"n":1,"worn":0}`, "transaction": `{"n":2,"worn":0}`}[what]; got != want {
				t.Errorf("%s, %s: %s, want %s", name, what, got, want)
			}
		}
		b.Must("sql.exec", `{"connection":"db","sql":"insert into worn values (0)"}`) // every session
		err := b.Refused("sql.exec", `{"connection":"db",`+insert[1:], service.CodeOutgoing, "the database cannot run the statement right now")
		if h := b.HealthOf("db"); h.State != outgoing.Down || err.Status != 502 || !strings.Contains(h.LastError, "cannot run the statement right now") {
			t.Errorf("%s everywhere: status %d, health %+v", name, err.Status, h)
		}
		b.Must("sql.exec", `{"connection":"db","sql":"delete from worn"}`)
	}
}

// mariadbZone: a connection whose sessions have a zone of their own writes and reads the same
// instants as others.
func mariadbZone(t *testing.T, s *testservers.Server) {
	b := newBox(t)
	b.Vault["PW"] = s.Password
	b.Put(connectortest.Specs{"db": serverSpec("mysql", s, ``), "east": serverSpec("mysql", s, `,"options":{"time_zone":"+05:30"}`)})
	b.Must("sql.exec", `{"connection":"db","sql":"create table zoned (id int primary key, at timestamp(1) null, day datetime(1) null)"}`)
	for i, by := range []string{"db", "east"} {
		b.Must("sql.exec", fmt.Sprintf(`{"connection":%q,"sql":"insert into zoned values (:id, :at, :at)","params":{"id":%d,"at":%s}}`, by, i, berlin))
		for _, with := range []string{"db", "east"} {
			got := b.Must("sql.one", fmt.Sprintf(`{"connection":%q,"sql":"select at, day from zoned where id = %d and at = :at","params":{"at":%s}}`, with, i, zulu))
			if want := `{"at":` + zulu + `,"day":` + zulu + `}`; got != want {
				t.Errorf("written by %s, read by %s: %s, want %s", by, with, got, want)
			}
		}
	}
}
