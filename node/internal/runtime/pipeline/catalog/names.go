// Package catalog finds out what SQL statements and tables reach, from their text and from the database's catalog. It
// also quotes names, and classifies the errors that values cause.
package catalog

import (
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
)

// QuoteName returns a name in the quotes of a driver.
func QuoteName(name, driver string) string {
	quote := `"`
	if driver == "mysql" {
		quote = "`"
	}
	return quote + strings.ReplaceAll(name, quote, quote+quote) + quote
}

// QuoteTable returns the quoted name of a table, with its schema if it has one.
func QuoteTable(table pipeline.TableName) string {
	if table.Schema == "" {
		return QuoteName(table.Table, table.Driver)
	}
	return QuoteName(table.Schema, table.Driver) + "." + QuoteName(table.Table, table.Driver)
}
