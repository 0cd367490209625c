package sql

// traits is what the words of a statement reveal about its behavior.
type traits struct {
	verb      string // SELECT, INSERT and so on, also after WITH; empty for DDL, procedures and others
	returning bool   // it has a RETURNING clause
	locks     bool   // it may write or lock rows, also in a subquery
	into      bool   // it has the word INTO, with which a query creates a table or a file
	savepoint bool   // it creates, releases or rolls back to a savepoint
}

// note records an unquoted word, in capitals, at a depth of parentheses.
func (p *parsedSQL) note(word string, depth int) {
	switch word {
	case "INSERT", "UPDATE", "DELETE", "MERGE":
		p.locks = true
		fallthrough
	case "SELECT", "VALUES", "TABLE", "REPLACE":
		if p.verb == "" && (word == p.keyword || p.keyword == "WITH" && depth == 0) {
			p.verb = word
		}
	case "INTO":
		p.into = true
	case "SHARE":
		p.locks = true
	case "RETURNING":
		p.returning = p.returning || depth == 0
	case "SAVEPOINT", "RELEASE":
		p.savepoint = p.savepoint || word == p.keyword
	case "TO":
		p.savepoint = p.savepoint || p.keyword == "ROLLBACK"
	}
}

// selects reports whether the statement is a query.
func (t traits) selects() bool { return t.verb == "SELECT" || t.verb == "VALUES" || t.verb == "TABLE" }

// modifies reports whether the statement is an INSERT, UPDATE, DELETE, MERGE or REPLACE.
func (t traits) modifies() bool { return t.verb != "" && !t.selects() }
