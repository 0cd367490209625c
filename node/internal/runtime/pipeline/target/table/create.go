package table

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/catalog"
)

// InnoDB indexes up to 3,072 bytes, and a character has up to four. maxIndexedChars leaves space for columns without a
// length.
const maxIndexedChars = 760

var (
	unboundedType = regexp.MustCompile(`(?i)^\w*(text|blob)\b`)
	typeLength    = regexp.MustCompile(`\((\d+)\)`)
	primaryType   = regexp.MustCompile(`(?i)primary key|auto_increment`)
)

func (c Column) declaredType() string { return cmp.Or(c.Declared, "TEXT") }

// fitsIndex reports whether MySQL can index the whole values of a key.
func fitsIndex(key []Column) bool {
	length := 0
	for _, c := range key {
		if unboundedType.MatchString(c.declaredType()) {
			return false
		}
		if match := typeLength.FindStringSubmatch(c.declaredType()); match != nil {
			length += catalog.Int(match[1])
		}
	}
	return length <= maxIndexedChars
}

// keyPart returns a column of an index with so many parts. MySQL needs a prefix of a TEXT column. MariaDB ignores this
// form of comment, and indexes a hash of the whole value.
func (o *Options) keyPart(c Column, parts int) string {
	name := catalog.QuoteName(c.Name, o.Driver)
	if o.Driver != "mysql" || !unboundedType.MatchString(c.declaredType()) {
		return name
	}
	prefix := maxIndexedChars / parts
	if strings.HasPrefix(strings.ToLower(c.declaredType()), "tiny") {
		prefix = 63
	}
	return fmt.Sprintf("%s /*!80000 (%d) */", name, prefix)
}

// surrogateKey returns a numbered column as the primary key. Where the server can, it hides the column from SELECT *.
func (o *Options) surrogateKey() string {
	name := "signalbox_id"
	for slices.ContainsFunc(o.Columns, func(c Column) bool { return strings.ToLower(c.Name) == name }) {
		name += "_"
	}
	if o.Driver == "mysql" {
		return name + " bigint NOT NULL AUTO_INCREMENT /*!80023 INVISIBLE */ /*M!100303 INVISIBLE */ PRIMARY KEY"
	}
	return name + " bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY"
}

// addColumn returns the statement that adds a column. It is nullable, so existing rows and earlier versions stay valid.
func (o *Options) addColumn(c Column) string {
	return fmt.Sprintf("ALTER TABLE %s ADD COLUMN %s %s", catalog.QuoteTable(o.TableName), catalog.QuoteName(c.Name, o.Driver), c.declaredType())
}

// createTable returns the statement that creates the table. Hosted databases require a primary key: MySQL with
// sql_require_primary_key for every table, and PostgreSQL to update or delete the rows of a published one.
func (o *Options) createTable() string {
	parts := each(o.Columns, func(c Column) string {
		part := catalog.QuoteName(c.Name, o.Driver) + " " + c.declaredType()
		if c.Required && !c.Add { // as in a table to which it was added
			return part + " NOT NULL"
		}
		return part
	})
	var key []Column
	if o.Mode != Replace {
		key = where(o.Columns, o.isKey)
	}
	isDeclared := slices.ContainsFunc(o.Columns, func(c Column) bool { return primaryType.MatchString(c.Declared) })
	needsPrimary := !isDeclared && (o.Driver == "mysql" || o.Driver == "postgres" && o.Mode != Insert)
	constraint := "UNIQUE"
	// The key of an insert may be empty.
	isIndexable := o.Driver != "mysql" || fitsIndex(key)
	if needsPrimary && len(key) > 0 && o.Mode != Insert && isIndexable {
		constraint = "PRIMARY KEY"
	} else if needsPrimary {
		parts = append(parts, o.surrogateKey())
	}
	if len(key) > 0 {
		parts = append(parts, constraint+" ("+list(each(key, func(c Column) string { return o.keyPart(c, len(key)) }))+")")
	}
	return fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s (%s)", catalog.QuoteTable(o.TableName), list(parts))
}
