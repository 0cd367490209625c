package table

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/connector/sql/rowsql"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/catalog"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

const (
	// mysqlSeveralRows is the error of the guard in a MySQL upsert.
	mysqlSeveralRows   = 1242
	exclusionViolation = "23P01"
)

var (
	// dataStates start the SQLSTATEs of invalid data, constraints, a view's check option and an oversized index entry.
	dataStates = []string{"22", "23", "44", "54000"}
	// mysqlDataErrors are a truncated value and an incorrect one. They can have a general SQLSTATE.
	mysqlDataErrors = []int{1265, 1366}
	// sqliteDataErrors are SQLITE_TOOBIG, SQLITE_CONSTRAINT and SQLITE_MISMATCH.
	sqliteDataErrors = []int{18, 19, 20}

	// The parameter of these reasons is the database's message.
	valueRejected      = reject.Reason{Code: "value_rejected", Text: "{reason}"}
	reasonByConstraint = map[string]reject.Reason{
		"unique":      {Code: "duplicate_key", Text: "{reason}"},
		"foreign_key": {Code: "reference_missing", Text: "{reason}"},
		"not_null":    {Code: "null_rejected", Text: "{reason}"},
		"check":       {Code: "check_failed", Text: "{reason}"},
	}
)

var (
	uniqueValueTaken = reject.Reason{Code: "unique_value_taken", Text: "a row with another key has the same value in a unique column"}
	keyColumnEmpty   = reject.Reason{Code: "key_column_empty", Text: "the key column {field} is empty"}
	keyEndsWithSpace = reject.Reason{
		Code: "key_ends_with_space",
		Text: "the key column {field} ends with a space, which the database ignores, so it could replace another row; " +
			"correct it, or do not retain its spaces",
	}
	containsNUL = reject.Reason{Code: "contains_nul", Text: "{field} contains a NUL character, which PostgreSQL cannot store"}
)

// fault has the codes of a database's error.
type fault struct {
	driver, constraint, sqlstate string
	number                       int
	row                          any // the index of the row that has caused it, or nil
	isTransient                  bool
}

func faultOf(driver string, err error) fault {
	details := pipeline.Details(err)
	return fault{
		driver:      driver,
		constraint:  value.AsString(details.Get("constraint")),
		sqlstate:    value.AsString(details.Get("sqlstate")),
		number:      value.AsInt(details.Get("number")),
		row:         details.Get("row"),
		isTransient: details.Get("transient") == true,
	}
}

func (f fault) isGuard() bool { return f.driver == "mysql" && f.number == mysqlSeveralRows }

// isConflict reports whether a rejection depends on the other rows of the table, as with a unique key or a foreign key.
func (f fault) isConflict() bool {
	return f.constraint == "unique" || f.constraint == "foreign_key" || f.sqlstate == exclusionViolation || f.isGuard()
}

func (f fault) isCausedByValues(e *service.Error) bool {
	switch {
	case rowsql.Covers(f.driver) && e.Code == service.CodeSQL:
		return f.constraint != "" || rowsql.IsValueError(f.driver, f.number)
	case f.driver == "sqlite" && slices.Contains(sqliteDataErrors, f.number&0xff):
		return true
	case f.driver != "sqlite" && (slices.Contains(mysqlDataErrors, f.number) || catalog.IsUnrepresentable(e)):
		return true
	case e.Code == service.CodeArguments:
		return f.row != nil
	case pipeline.IsRaised(e):
		return true
	}
	return f.constraint != "" || slices.ContainsFunc(dataStates, func(start string) bool { return strings.HasPrefix(f.sqlstate, start) })
}

// rejection returns nil unless the values have caused an error. The sentence is that of the database.
func rejection(driver string, err error) *reject.Error {
	e := pipeline.Failure(err, service.CodeSQL, service.CodeArguments)
	if e == nil {
		return nil
	}
	f := faultOf(driver, err)
	switch {
	case f.isGuard():
		return uniqueValueTaken.New()
	case !f.isCausedByValues(e):
		return nil
	}
	text := strings.Replace(e.Message, fmt.Sprintf(" (row at index %s)", value.String(f.row)), "", 1)
	rejected := pipeline.Quoting(cmp.Or(reasonByConstraint[f.constraint], valueRejected), text, e)
	for param, detail := range map[string]string{"connection": "connection", "constraint": "constraint_name", "column": "column"} {
		if name := value.AsString(pipeline.Details(e).Get(detail)); name != "" {
			rejected = rejected.Extended("", param, name)
		}
	}
	return rejected
}

// checkKey rejects a row whose key would not identify it.
func (o *Options) checkKey(row any) error {
	for _, name := range o.Key {
		v := value.Get(row, name)
		if value.IsMissing(v) || v == "" {
			return keyColumnEmpty.New("field", name)
		}
		if (o.Driver == "mysql" || o.Driver == rowsql.SQLServer) && strings.HasSuffix(value.String(v), " ") {
			return keyEndsWithSpace.New("field", name)
		}
	}
	return nil
}

// checkNoNUL rejects what PostgreSQL cannot store as text. name is that of the value.
func checkNoNUL(name string, v any) error {
	switch v := v.(type) {
	case string:
		if strings.Contains(v, "\x00") {
			return containsNUL.New("field", name)
		}
	case []any:
		for i, element := range v {
			if err := checkNoNUL(strconv.Itoa(i), element); err != nil {
				return err
			}
		}
	case *value.Object:
		for key, member := range v.All() {
			if err := checkNoNUL(key, member); err != nil {
				return err
			}
		}
	}
	return nil
}
