package sql

import (
	"cmp"
	"fmt"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

// paramLimit is the precision of the column that stores a parameter of an integration's table target.
type paramLimit struct {
	Parameter string            `json:"parameter" required:"true"`
	Column    string            `json:"column" required:"true"`
	Type      string            `json:"type" required:"true"`
	Precision convert.Precision `json:"precision" required:"true"`
	Notation  convert.Notation  `json:"notation"`
}

// checkLimits returns the error of a row that a column would change.
func checkLimits(limits []paramLimit, params paramColumns, rows paramRows) error {
	for _, limit := range limits {
		place, ok := params.index[limit.Parameter]
		if !ok {
			return fmt.Errorf("the statement does not use the parameter %.100q", limit.Parameter)
		}
		for i := range rows.count {
			if loss := limit.loss(rows.row(i)[place]); loss != "" {
				return &rowError{i, fmt.Errorf("the column %s has the type %s, which would %s", limit.Column, limit.Type, loss)}
			}
		}
	}
	return nil
}

// loss returns what the column would do to a string or a number, or "". Only a string has a notation.
func (l *paramLimit) loss(value any) string {
	switch v := value.(type) {
	case string:
		return cmp.Or(l.Precision.Guess(v, l.Notation), l.Precision.Loss(v))
	case decimal:
		return l.Precision.Loss(string(v))
	case int64:
		return l.Precision.Loss(strconv.FormatInt(v, 10))
	}
	return ""
}
