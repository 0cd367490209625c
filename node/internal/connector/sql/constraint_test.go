package sql

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestNamesOfViolatedConstraints(t *testing.T) {
	t.Parallel()
	for message, c := range map[string]struct{ driver, kind, name, column string }{
		"Cannot add or update a child row: a foreign key constraint fails (`db`.`t`, CONSTRAINT `t_fk` FOREIGN KEY (`a`, `b`) REFERENCES `p` (`a`, `b`))": {"mysql", constraintForeignKey, "t_fk", "a, b"},
		"Check constraint 't_chk_1' is violated.":                                              {"mysql", constraintCheck, "t_chk_1", ""},
		"CONSTRAINT `t.qty` failed for `db`.`t`":                                               {"mysql", constraintCheck, "t.qty", ""},
		"Feld 'qty' darf nicht NULL sein":                                                      {"mysql", constraintNotNull, "", "qty"},
		"Duplicate entry 'hush' for key 'u'":                                                   {"mysql", constraintUnique, "", ""},
		"ORA-02291: integrity constraint (APP.T_FK) violated - parent key not found":           {"oracle", constraintForeignKey, "T_FK", ""},
		`ORA-01400: cannot insert NULL into ("APP"."T"."QTY")`:                                 {"oracle", constraintNotNull, "", "QTY"},
		`The INSERT statement conflicted with the CHECK constraint "t_qty". The conflict is …`: {"sqlserver", constraintCheck, "t_qty", ""},
		"CHECK constraint failed: qty > 0":                                                     {"sqlite", constraintCheck, "qty > 0", ""},
		"NOT NULL constraint failed: t.qty":                                                    {"sqlite", constraintNotNull, "", "t.qty"},
	} {
		if f := (dbFault{message: message, constraint: c.kind}).named(c.driver); f.name != c.name || f.column != c.column {
			t.Errorf("%s: got %q and %q, want %q and %q", message, f.name, f.column, c.name, c.column)
		}
	}
	if f := (dbFault{message: "'hush' is taken", constraint: constraintNotNull, raised: true}).named("mysql"); f.column != "" {
		t.Errorf("got the column %q from the text of a raised error", f.column)
	}
}

func TestPostgresNamesTheColumnWithoutItsValue(t *testing.T) {
	t.Parallel()
	f, _ := postgresFault(&pgconn.PgError{Code: "23503", ConstraintName: "t_fk", Detail: `Schlüssel (customer)=(hush (a)=(b)) ist nicht in Tabelle "p" vorhanden.`})
	if f = f.named("postgres"); f.name != "t_fk" || f.column != "customer" {
		t.Errorf("got %q and %q, want t_fk and customer", f.name, f.column)
	}
}
