package function

import (
	"math"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
)

var (
	divisionByZero = reject.Reason{Code: "division_by_zero", Text: "cannot divide {value} by zero"}
	invalidPlaces  = reject.Reason{Code: "invalid_places", Text: "{function}: the number of places is {value}; expected 0 to 1000"}
)

var (
	numberParam = Param{Name: "number", Type: "decimal"}
	moreNumbers = Param{Name: "other", Type: "decimal", Variadic: true}
	placesParam = Param{Name: "places", Type: "integer", Label: Text{"Decimal places", "Nachkommastellen"}, Constant: true}
)

var numberFunctions = []*Function{
	{
		Name: "add", Params: []Param{numberParam, moreNumbers}, Result: "decimal",
		Title: Text{"add", "addieren"},
		Description: Text{
			"Adds numbers. The sum has the decimal places of the most precise one.",
			"Addiert Zahlen. Die Summe hat die Nachkommastellen der genauesten Zahl.",
		},
		Examples: []Example{{list("1.50", "2", "0.1"), "3.60"}, {list("1", nil), nil}},
		run:      arithmetic(convert.Add),
	},
	{
		Name: "subtract", Params: []Param{numberParam, moreNumbers}, Result: "decimal",
		Title:       Text{"subtract", "subtrahieren"},
		Description: Text{"Subtracts the other numbers from the first.", "Zieht die weiteren Zahlen von der ersten ab."},
		Examples:    []Example{{list("10", "0.25"), "9.75"}},
		run:         arithmetic(convert.Subtract),
	},
	{
		Name: "multiply", Params: []Param{numberParam, moreNumbers}, Result: "decimal",
		Title: Text{"multiply", "multiplizieren"},
		Description: Text{
			"Multiplies numbers. The product has the decimal places of all of them together.",
			"Multipliziert Zahlen. Das Produkt hat die Nachkommastellen aller Zahlen zusammen.",
		},
		Examples: []Example{{list("19.99", "1.19"), "23.7881"}},
		run:      arithmetic(convert.Multiply),
	},
	{
		Name: "divide", Result: "decimal",
		Params: []Param{numberParam, {Name: "divisor", Type: "decimal", Label: Text{"Divided by", "Geteilt durch"}}, placesParam},
		Title:  Text{"divide", "dividieren"},
		Description: Text{
			"Divides, and rounds halves away from zero. A divisor of zero rejects the record.",
			"Dividiert und rundet kaufmännisch. Ist der Divisor null, wird der Datensatz abgelehnt.",
		},
		Examples: []Example{{list("2", "3", "2"), "0.67"}},
		run: func(c *call) (any, error) {
			a, b, places := c.operand(0), c.operand(1), c.operand(2)
			if empty, ok := firstEmpty(a, b); ok {
				return empty, nil
			}
			if convert.CompareNumbers(b.text, "0") == 0 {
				return nil, divisionByZero.New("value", reject.Content(a.text))
			}
			return divideTo("divide", a.text, b.text, places)
		},
	},
	{
		Name: "round", Params: []Param{numberParam, placesParam}, Result: "decimal",
		Title:       Text{"round", "runden"},
		Description: Text{"Rounds halves away from zero, or adds trailing zeros.", "Rundet kaufmännisch oder ergänzt Nullen am Ende."},
		Examples:    []Example{{list("-2.345", "2"), "-2.35"}, {list("7", "2"), "7.00"}},
		run: func(c *call) (any, error) {
			a, places := c.operand(0), c.operand(1)
			if a.text == "" {
				return a.value(), nil
			}
			return divideTo("round", a.text, "1", places)
		},
	},
	{
		Name: "abs", Params: []Param{numberParam}, Result: "decimal",
		Title:       Text{"absolute value", "Betrag"},
		Description: Text{"Removes the minus sign.", "Entfernt das Minuszeichen."},
		Examples:    []Example{{list("-12.50"), "12.50"}},
		run: func(c *call) (any, error) {
			a := c.operand(0)
			a.text = strings.Replace(a.text, "-", "", 1)
			return a.value(), nil
		},
	},
}

// operator combines two numbers.
type operator func(a, b string) (string, error)

// arithmetic applies an operator from left to right. An empty operand gives an empty result.
func arithmetic(combine operator) func(c *call) (any, error) {
	return func(c *call) (any, error) {
		isComplete := true
		for i := range c.args {
			isComplete = c.operand(i).isPresent && isComplete
		}
		if !isComplete {
			return nil, nil
		}
		return c.aggregate(operand{}, c.args, combine)
	}
}

// aggregate is like arithmetic, but ignores empty operands.
func (c *call) aggregate(total operand, values []any, combine operator) (_ any, err error) {
	for _, v := range values {
		switch next := c.operandOf(v); {
		case !next.isPresent:
		case !total.isPresent:
			total = next
		default:
			if total.text, err = combine(total.text, next.text); err != nil {
				return nil, err
			}
		}
	}
	return total.value(), nil
}

func divideTo(function, a, b string, places operand) (any, error) {
	count := places.float()
	if math.IsNaN(count) || count < 0 || count > convert.MaxPlaces {
		return nil, invalidPlaces.New("function", function, "value", places.cited())
	}
	return convert.Divide(a, b, int(count))
}

// float returns NaN for an absent operand.
func (o operand) float() float64 {
	if !o.isPresent {
		return math.NaN()
	}
	return convert.FloatOf(o.text)
}

// cited returns an operand for a rejection.
func (o operand) cited() reject.Content {
	if !o.isPresent {
		return "empty"
	}
	return reject.Content(o.text)
}
