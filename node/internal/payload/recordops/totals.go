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
// of each. For the `op` sum, it returns the sums. For min and max, it returns the index of the first such value, or -1.
func fold(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
	args := gjson.ParseBytes(raw)
	op, values := args.Get("op").Str, args.Get("values").Array()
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
			total, err = extremeOf(ctx, c, op, values[:end], start)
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

// extremeOf returns the index of the first minimum or maximum in values[start:], or -1 if that is empty.
func extremeOf(ctx context.Context, c *service.Call, op string, values []gjson.Result, start int) (int, error) {
	if start == len(values) {
		return -1, nil
	}
	better := 1
	if op == "min" {
		better = -1
	}
	best := start
	for i := start + 1; i < len(values); i++ {
		order, err := compareDecimals(ctx, c, values[i], values[best])
		if err != nil {
			return 0, err
		}
		if order == better {
			best = i
		}
	}
	return best, nil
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
