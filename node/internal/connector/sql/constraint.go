package sql

import (
	"regexp"
	"strings"
)

// postgresKey finds the columns in the detail of a unique or foreign key, which continues with their values.
var postgresKey = regexp.MustCompile(`^[^(]*\(([^()]+)\)=\(`)

// identifiers finds the name of a constraint and its column in a message. Either pattern can be nil.
type identifiers struct{ name, column *regexp.Regexp }

// identifiersIn is for the drivers whose errors have no such fields, by driver and kind of constraint. The patterns
// rely on quotes and SQL keywords, which a server does not translate. Messages that quote a value have none.
var identifiersIn = map[[2]string]identifiers{
	{"mysql", constraintForeignKey}:     {regexp.MustCompile("CONSTRAINT `([^`]+)`"), regexp.MustCompile(`FOREIGN KEY \(([^)]+)\)`)},
	{"mysql", constraintCheck}:          {name: regexp.MustCompile("['`]([^'`]+)['`]")},
	{"mysql", constraintNotNull}:        {column: regexp.MustCompile(`'([^']+)'`)},
	{"oracle", constraintForeignKey}:    {name: oracleConstraint},
	{"oracle", constraintCheck}:         {name: oracleConstraint},
	{"oracle", constraintUnique}:        {name: oracleConstraint},
	{"oracle", constraintNotNull}:       {column: regexp.MustCompile(`\."([^"]+)"\)`)},
	{"sqlserver", constraintForeignKey}: {name: sqlServerConstraint},
	{"sqlserver", constraintCheck}:      {name: sqlServerConstraint},
	{"sqlserver", constraintNotNull}:    {column: regexp.MustCompile(`'([^']+)'`)},
	{"sqlite", constraintCheck}:         {name: sqliteSubject},
	{"sqlite", constraintUnique}:        {column: sqliteSubject},
	{"sqlite", constraintNotNull}:       {column: sqliteSubject},
}

var (
	oracleConstraint    = regexp.MustCompile(`\([^.()]+\.([^.()]+)\)`)
	sqlServerConstraint = regexp.MustCompile(`"([^"]+)"`)
	sqliteSubject       = regexp.MustCompile(`^[^:]+: (.+)$`)
)

// fault returns what the database has reported, with the names of a violated constraint and its column.
func (s *link) fault(err error) (f dbFault, fromDB bool) {
	f, fromDB = s.dialect.fault(err)
	return f.named(s.spec.Driver), fromDB
}

// named adds the names that only the message has.
func (f dbFault) named(driver string) dbFault {
	found, ok := identifiersIn[[2]string{driver, f.constraint}]
	if ok && !f.raised { // the text of a raised error is its author's
		f.name, f.column = firstGroup(found.name, f.message), strings.ReplaceAll(firstGroup(found.column, f.message), "`", "")
	}
	return f
}

func firstGroup(pattern *regexp.Regexp, text string) string {
	if pattern == nil {
		return ""
	}
	if groups := pattern.FindStringSubmatch(text); groups != nil {
		return groups[1]
	}
	return ""
}
