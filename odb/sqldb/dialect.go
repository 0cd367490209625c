package sqldb

import (
	"database/sql"
	"strconv"
	"strings"

	"signalbox.internal/odb/internal/timestep"
)

// dialect is everything that differs between databases. The rest of the
// package knows none of them by name.
type dialect struct {
	name string // as in the DSN and in a statement's special texts
	now  string // the database's clock in microseconds since 1970 UTC; stands for {NOW}

	numbered     string                // prefix of numbered placeholders ("$", ":"); empty keeps "?"
	limit        string                // stands for {LIMIT}, at the end of a query; has one placeholder
	hold         string                // stands for {HOLD}, at the end of a query: locks its row, or fails after lockTimeout
	types        map[string]string     // what stands for {ID}, {INT}, {FLAG}, {DOC} and {BLOB} in the schema
	text         func(n string) string // the type of a text of at most n characters; stands for {TEXT n}
	tableSuffix  string                // stands for {SUFFIX}, after the closing bracket of a table
	document     func(text string) any // binds a long text, or NULL for an empty one; nil binds it as it is
	bytes        func(b []byte) any    // binds long bytes; nil binds them as they are
	classify     func(err error) class // what an error of the driver means
	absent       func(err error) bool  // whether a query failed because its table is not there; nil: journalThere never does
	tooNew       func(err error) bool  // whether a read failed because its table was just created or altered; nil: never
	explain      func(err error) error // adds a cause that the database does not name; nil adds nothing
	exists       func(err error) bool  // whether a DDL statement failed because its object is there
	write        *sql.TxOptions        // of a transaction that writes
	read         *sql.TxOptions        // of one that must see one moment
	beginRead    string                // what it begins with, when read cannot say that
	ddlInTx      bool                  // whether DDL can be rolled back
	opens        bool                  // whether a transaction's first statement can come with its beginning, see DB.opening
	batches      bool                  // whether many statements can be sent in one round trip, see batch
	replan       any                   // a first argument that keeps the server from caching the plan of a query; nil: it caches none
	unfit        string                // query for why tables must not be made now; empty text: nothing. Empty: nothing ever is
	version      string                // query for the database's own version
	damage       *damage               // nil unless the database is a file
	archives     Archives              // where the archives of packages are; nil: in their rows
	journalThere string                // query that counts the migrators' journal tables, without failing when there is none

	clock *timestep.Clock // the source of now; nil if that is the database's own clock
}

// class says what an error of the database means to this package.
type class int

const (
	classOther   class = iota
	classUnique        // a unique key or primary key is taken
	classInUse         // a row that others refer to, or a reference that leads nowhere
	classRetry         // the whole transaction may succeed when it is run again
	classAway          // the database cannot be reached, or cannot write
	classTurned        // this server cannot do it, but another behind its address may: nothing was done
	classFull          // the database can be read and has no room, or no right, to write
	classForeign       // the file is not a database
	classText          // a value that the database cannot hold
)

// expand turns a text of the catalogue or the schema into the dialect's SQL.
func (d *dialect) expand(text string) string {
	var b strings.Builder
	for {
		before, rest, opened := strings.Cut(text, "{")
		b.WriteString(before)
		if !opened {
			return d.number(b.String())
		}
		name, after, closed := strings.Cut(rest, "}")
		word, known := d.word(name)
		if !closed || !known {
			word, after = "{", rest
		}
		b.WriteString(word)
		text = after
	}
}

// word returns the SQL that stands for {name}, or false if name is not a template word.
func (d *dialect) word(name string) (string, bool) {
	switch name {
	case "NOW":
		return d.now, true
	case "LIMIT":
		return d.limit, true
	case "HOLD":
		return d.hold, true
	case "SUFFIX":
		return d.tableSuffix, true
	}
	if n, ok := strings.CutPrefix(name, "TEXT "); ok && n != "" && strings.Trim(n, "0123456789") == "" {
		return d.text(n), true
	}
	word, ok := d.types[name]
	return word, ok
}

// number replaces each ? by a numbered placeholder where the dialect wants that.
// No text of the catalogue has a question mark in a literal.
func (d *dialect) number(text string) string {
	if d.numbered == "" {
		return text
	}
	var b strings.Builder
	n := 0
	for part := range strings.SplitSeq(text, "?") {
		if n > 0 {
			b.WriteString(d.numbered + strconv.Itoa(n))
		}
		b.WriteString(part)
		n++
	}
	return b.String()
}

// long binds a document, which may be longer than what a plain text may be, or
// NULL when there is none.
func (d *dialect) long(text string) any {
	if d.document == nil {
		return nullable(text)
	}
	return d.document(text)
}

// blob binds bytes, which may be longer than what a plain value may be.
func (d *dialect) blob(b []byte) any {
	if d.bytes == nil {
		return b
	}
	return d.bytes(b)
}
