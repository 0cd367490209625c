package recordops

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/decimal"
	"signalbox.internal/node/service"
)

// fold computes one total for several groups. `values` has the values of all, and `ends` the index after the last one
// of each. For the `op` sum, it returns the sums. For first, min and max, it returns the index of the first such
// value, or -1. Values are numbers unless they have a `type`.
func fold(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
	args := gjson.ParseBytes(raw)
	op, values := args.Get("op").Str, args.Get("values").Array()
	compare := func(a, b gjson.Result) (int, error) { return compareDecimals(ctx, c, a, b) }
	if valueType := args.Get("type").Str; valueType != "" {
		var err error
		if compare, err = orderOf(valueType); err != nil {
			return nil, err
		}
	}
	totals := []any{}
	start := 0
	for _, bound := range args.Get("ends").Array() {
		end := int(bound.Int())
		if end < start || end > len(values) {
			return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "records.fold: the ends do not divide the values")
		}
		var total any
		var err error
		if op == "sum" {
			total, err = sumOf(ctx, c, values[start:end])
		} else {
			total, err = extremeOf(compare, op, values[:end], start)
		}
		if err != nil {
			return nil, err
		}
		totals = append(totals, total)
		start = end
	}
	return totals, nil
}

// sumOf adds as the SDK's decimal.add does. That operation handles what is not a decimal text, and reports errors.
func sumOf(ctx context.Context, c *service.Call, values []gjson.Result) (string, error) {
	sum := "0"
	for _, value := range values {
		if next, ok := library.Calculate("decimal.add", sum, value.Str, 0); ok {
			sum = next
			continue
		}
		result, err := c.Host(ctx, "decimal.add", fmt.Appendf(nil, `{"a":%q,"b":%s}`, sum, value.Raw))
		if err != nil {
			return "", err
		}
		sum = gjson.ParseBytes(result).Str
	}
	return sum, nil
}

// extremeOf returns the index of the first value, minimum or maximum in values[start:], or -1 if that is empty.
func extremeOf(compare order, op string, values []gjson.Result, start int) (int, error) {
	if start == len(values) {
		return -1, nil
	}
	better := 1
	if op == "min" {
		better = -1
	}
	best := start
	for i := start + 1; i < len(values) && op != "first"; i++ {
		order, err := compare(values[i], values[best])
		if err != nil {
			return 0, err
		}
		if order == better {
			best = i
		}
	}
	return best, nil
}

// order returns -1, 0 or 1 as a is less than, equal to or greater than b.
type order func(a, b gjson.Result) (int, error)

// orderOf returns the order that conditions apply to a type.
func orderOf(valueType string) (order, error) {
	less, err := comparison("less", valueType)
	return func(a, b gjson.Result) (int, error) {
		switch x, y := argumentOf(a)[0], argumentOf(b)[0]; {
		case holds(less, x, y):
			return -1, nil
		case holds(less, y, x):
			return 1, nil
		}
		return 0, nil
	}, err
}

// compareDecimals is to decimal.cmp what sumOf is to decimal.add.
func compareDecimals(ctx context.Context, c *service.Call, a, b gjson.Result) (int, error) {
	x, errX := decimal.Parse(a.Str)
	y, errY := decimal.Parse(b.Str)
	if errX == nil && errY == nil {
		return x.Cmp(y), nil
	}
	result, err := c.Host(ctx, "decimal.cmp", fmt.Appendf(nil, `{"a":%s,"b":%s}`, a.Raw, b.Raw))
	return int(gjson.ParseBytes(result).Int()), err
}
