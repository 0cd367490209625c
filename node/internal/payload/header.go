package payload

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/node/service"
)

// checkHeader validates the columns of a table without rows. Otherwise any single line, such as
// an error page or a row without a header, would pass as an empty table.
func checkHeader(columns []string, rows *shape.Shape, validator *service.Validator) error {
	if len(columns) == 0 {
		return nil
	}
	row := &library.Object{}
	for _, name := range columns {
		row.Set(name, "")
	}
	text, err := ordered.Append(nil, []any{row}, 0)
	if err != nil {
		return err
	}
	return headerError(validator.Violations(text), columnHint(columns, rows))
}

// headerError reports columns that are missing or unknown, which would invalidate every row.
func headerError(violations []service.Violation, hint string) error {
	var problems []string
	for _, v := range violations {
		if v.Names && len(v.Path) == 1 {
			problems = append(problems, v.Message)
		}
	}
	if problems == nil {
		return nil
	}
	return errors.New("the columns do not match the service's input: " + clip(strings.Join(problems, "; ")) + hint)
}

// maxHinted is the number of columns that a hint names.
const maxHinted = 10

// columnHint names the columns that differ from a missing required field only in case or
// surrounding spaces. It is a suffix for the header's error, and empty if there are none. rows is
// the shape of the whole table.
func columnHint(columns []string, rows *shape.Shape) string {
	var found []string
	required := rows.Item().Required()
	for _, field := range required {
		if slices.Contains(columns, field) || len(found) == maxHinted {
			continue
		}
		similar := func(column string) bool {
			return strings.EqualFold(strings.TrimSpace(column), strings.TrimSpace(field)) && !slices.Contains(required, column)
		}
		if i := slices.IndexFunc(columns, similar); i >= 0 {
			found = append(found, fmt.Sprintf("%s instead of %s", fault.Quote(columns[i]), fault.Quote(field)))
		}
	}
	if found == nil {
		return ""
	}
	return "; column names must match in case and spaces, but the header has " + strings.Join(found, ", ")
}
