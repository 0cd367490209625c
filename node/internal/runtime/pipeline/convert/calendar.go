package convert

import (
	"cmp"
	"errors"
	"math"
	"time"

	"signalbox.internal/node/library/dates"
	"signalbox.internal/node/library/fault"
)

// withinCalendar returns the result of a calculation with a date, and rejects the record if its values caused the error.
func withinCalendar(date, result string, err error) (Value, error) {
	if e, ok := errors.AsType[*fault.Error](err); ok && (isMalformed(e) || e.Code == fault.Arguments) {
		return Value{}, Rejection{{date, excerpt}, {": ", wording}, {e.Message, content}}
	}
	return text(result), err
}

// shift returns the function that adds a number of months, days, hours or minutes.
func shift(unit string) Function {
	return func(args Arguments) (Value, error) {
		if empty, ok := args.firstEmpty(2); ok {
			return empty, nil
		}
		result, err := shifted(args[0].Text, unit, floatOf(args[1].Text))
		return withinCalendar(args[0].Text, result, err)
	}
}

func shifted(date, unit string, count float64) (string, error) {
	if count != math.Trunc(count) || math.Abs(count) >= math.MaxInt64 {
		return "", fault.New(fault.Arguments, "argument %q is not an integer", unit)
	}
	t, err := dates.Instant(date, nil)
	if err != nil {
		return "", err
	}
	if t, err = dates.Add(t, amountOf(unit, int64(count))); err != nil {
		return "", err
	}
	if unit == "months" || unit == "days" {
		return t.Format(time.DateOnly), nil
	}
	return dates.RFC3339(t), nil
}

func amountOf(unit string, count int64) dates.Amount {
	switch unit {
	case "months":
		return dates.Amount{Months: count}
	case "days":
		return dates.Amount{Days: count}
	case "hours":
		return dates.Amount{Hours: count}
	}
	return dates.Amount{Minutes: count}
}

func daysBetween(args Arguments) (Value, error) {
	if empty, ok := args.firstEmpty(2); ok {
		return empty, nil
	}
	from, isValidFrom := readPlain(args[0].Text)
	to, isValidTo := readPlain(args[1].Text)
	if !isValidFrom || !isValidTo {
		return text("NaN"), nil
	}
	return text(floatText(float64(to.unixMilli()-from.unixMilli()) / (daySeconds * 1000))), nil
}

// formatInZone has the arguments zone, value and pattern.
func formatInZone(args Arguments) (Value, error) {
	value := args.at(1)
	if value.Text == "" {
		return value, nil
	}
	result, err := formatDate(value.Text, args.at(2).Text, cmp.Or(args.at(0).Text, "UTC"))
	return withinCalendar(value.Text, result, err)
}
