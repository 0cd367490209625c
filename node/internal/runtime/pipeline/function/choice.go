package function

import (
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var choiceFunctions = []*Function{
	{
		Name:        "first",
		Params:      []Param{{Name: "value", Type: "any"}, {Name: "other", Type: "any", Variadic: true}},
		Title:       Text{"first that is not empty", "erster nicht leerer Wert"},
		Description: Text{"Returns the first value that is not empty.", "Liefert den ersten Wert, der nicht leer ist."},
		Examples:    []Example{{list(nil, " ", "mobile", "office"), "mobile"}},
		run: func(c *call) (any, error) {
			for _, v := range c.args {
				if !convert.IsEmpty(v) {
					return v, nil
				}
			}
			return nil, nil
		},
	},
	{
		Name: "if", Conditional: true,
		Params: []Param{
			{Name: "then", Type: "any", Label: Text{"Then", "Dann"}, Constant: true},
			{Name: "otherwise", Type: "any", Optional: true, Label: Text{"Otherwise", "Sonst"}, Constant: true},
		},
		Title: Text{"if, then, otherwise", "wenn, dann, sonst"},
		Description: Text{
			"Returns the first value if the condition holds, and otherwise the second.",
			"Liefert den ersten Wert, wenn die Bedingung erfüllt ist, und sonst den zweiten.",
		},
		Examples: []Example{{list(true, "express", "standard"), "express"}, {list(false, "express"), nil}},
		run: func(c *call) (any, error) {
			if value.IsTruthy(c.arg(0)) {
				return c.arg(1), nil
			}
			return c.arg(2), nil
		},
	},
}
