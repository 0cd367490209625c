package sql

import (
	"fmt"
	"strconv"

	"signalbox.internal/node/internal/payload/convert"
)

// paramLimit is the precision of the column that stores a parameter of an integration's table target.
type paramLimit struct {
	Parameter string            `json:"parameter" required:"true"`
	Column    string            `json:"column" required:"true"`
	Type      string            `json:"type" required:"true"`
	Precision convert.Precision `json:"precision" required:"true"`
}

// checkLimits returns the error of a row that a column would change.
func checkLimits(limits []paramLimit, params paramColumns, rows paramRows) error {
	for _, limit := range limits {
		place, ok := params.index[limit.Parameter]
		if !ok {
			return fmt.Errorf("the statement does not use the parameter %.100q", limit.Parameter)
		}
		for i := range rows.count {
			if loss := limit.Precision.Loss(limitedText(rows.row(i)[place])); loss != "" {
				return &rowError{i, fmt.Errorf("the column %s has the type %s, which would %s", limit.Column, limit.Type, loss)}
			}
		}
	}
	return nil
}

// limitedText returns the text of a string or a number, and "" for any other value.
func limitedText(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case decimal:
		return string(v)
	case int64:
		return strconv.FormatInt(v, 10)
	}
	return ""
}
