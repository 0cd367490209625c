package layout

import (
	"fmt"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/decimal"
	"signalbox.internal/node/library/fault"
)

// This file reads the values of a line, and verifies its totals.

// claim is a total as the file states it.
type claim struct {
	column *Column
	kind   *Kind
	line   int
	number string // in plain notation
}

// readColumns sets the values of a line. An invalid number rejects its record, unless it is outside one or in a total.
func (p *parser) readColumns(n *node, cells []string, isInRecord bool) error {
	for i, c := range n.kind.Columns {
		text := cells[i]
		isTallied := p.isFirst && (c.total != nil || c.IsSummed())
		isRead := c.IsNumber && c.Name != "" && (n.object != nil || p.isFirst && !isInRecord)
		number, isValid := text, true
		if text != "" && (isTallied || isRead) {
			number, isValid = p.numberOf(c, text)
		}
		switch {
		case isValid:
		case isTallied || !isInRecord:
			return c.notNumber(text)
		case p.current.Err == nil:
			p.current.Err = lineError{p.number, c.notNumber(text)}
		}
		if isTallied {
			if err := p.count(n, c, number, cells); err != nil {
				return err
			}
		}
		if c.IsNumber && isValid {
			text = number
		}
		if n.object != nil && c.Name != "" {
			n.values[n.kind.shape.Place(c.field)] = p.boxes.Text(text)
		}
	}
	return nil
}

var lacksPoint = reject.Reason{
	Code: "column_needs_point", Text: "{field}: {value} has two readings, because its column has implied decimals; write it with a decimal point, as in 125.00",
}

// RequirePoint rejects a value of a column with implied places that lacks its decimal point. Only a correction can.
func RequirePoint(field string, v any) error {
	if text, isText := v.(string); isText && strings.TrimSpace(text) != "" && !strings.Contains(text, ".") {
		return lacksPoint.New("field", field, "value", reject.Excerpt(text)).WithFields(field)
	}
	return nil
}

func (c *Column) notNumber(text string) error {
	return fmt.Errorf("the column %s has %s, which is not a number; correct it, or check the column's width and sign, and the decimal mark", fault.Quote(c.Name), fault.Quote(text))
}

// numberOf returns a text in plain notation. Without implied places, it can have thousands separators too.
func (p *parser) numberOf(c *Column, text string) (string, bool) {
	mark := byte('.')
	if p.Decimal == "comma" {
		mark = ','
	}
	if number, ok := c.readNumber(text, mark); ok || c.IsNumber {
		return number, ok
	}
	number, err := p.toDecimal(text)
	return value.AsString(number), err == nil
}

func (p *parser) count(n *node, c *Column, number string, cells []string) error {
	if number == "" {
		number = "0"
	}
	if c.total != nil {
		scope := &p.open[c.total.depth]
		scope.claims = append(scope.claims, claim{c, n.kind, p.number, number})
	}
	return p.tally.add(c, number, cells)
}

var totalNames = map[string]string{"count": "count of the lines", "sum": "sum of the lines", "blocks": "number of blocks"}

func (p *parser) verifyTotals(n *node) error {
	for _, c := range n.claims {
		actual, err := p.totalOf(c.column, p.tally)
		if err != nil {
			return err
		}
		if stated, err := decimal.Parse(c.number); err != nil || stated.Cmp(actual) != 0 {
			const format = "%s.%s is %s, but the %s is %s, so the file is incomplete or altered; ask its sender for a new one"
			return lineError{c.line, fmt.Errorf(format, c.kind.Name, c.column.Name, c.number, totalNames[c.column.Total.Op], actual)}
		}
	}
	return nil
}
