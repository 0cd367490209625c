package function

import (
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var numbersParam = Param{Name: "numbers", Type: "decimal"}

var listFunctions = []*Function{
	{
		Name: "sum", Params: []Param{numbersParam}, Result: "decimal", List: true,
		Title:       Text{"sum", "Summe"},
		Description: Text{"Adds the numbers of a list. Without any, the sum is 0.", "Addiert die Zahlen einer Liste. Ohne Zahlen ist die Summe 0."},
		Examples:    []Example{{list(list("1.50", nil, "2")), "3.50"}, {list(list()), "0"}},
		run:         total(operand{"0", true}, convert.Add),
	},
	{
		Name: "min", Params: []Param{numbersParam}, Result: "decimal", List: true,
		Title:       Text{"minimum", "Minimum"},
		Description: Text{"Returns the smallest number of a list.", "Liefert die kleinste Zahl einer Liste."},
		Examples:    []Example{{list(list("10", "9.5", nil)), "9.5"}},
		run:         total(operand{}, convert.Minimum),
	},
	{
		Name: "max", Params: []Param{numbersParam}, Result: "decimal", List: true,
		Title:       Text{"maximum", "Maximum"},
		Description: Text{"Returns the largest number of a list.", "Liefert die größte Zahl einer Liste."},
		Examples:    []Example{{list(list("10", "9.5", nil)), "10"}},
		run:         total(operand{}, convert.Maximum),
	},
	{
		Name: "count", Params: []Param{{Name: "values", Type: "any"}}, Result: "integer", List: true,
		Title:       Text{"count", "Anzahl"},
		Description: Text{"Counts the values of a list that are not empty.", "Zählt die Werte einer Liste, die nicht leer sind."},
		Examples:    []Example{{list(list("a", " ", "b")), "2"}},
		run: func(c *call) (any, error) {
			count := 0
			for _, v := range value.AsList(c.arg(0)) {
				if !convert.IsEmpty(v) {
					count++
				}
			}
			return strconv.Itoa(count), nil
		},
	},
}

// total returns the function that combines the numbers of a list.
func total(initial operand, combine operator) func(c *call) (any, error) {
	return func(c *call) (any, error) { return c.aggregate(initial, value.AsList(c.arg(0)), combine) }
}
