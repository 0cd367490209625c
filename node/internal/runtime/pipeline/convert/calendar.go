package convert

import (
	"cmp"
	"errors"
	"math"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/dates"
	"signalbox.internal/node/library/fault"
)

var outsideCalendar = reject.Reason{Code: "date_calculation", Text: "{value}: {reason}"}

// blameDate rejects the record if its values have caused the error of a calculation with a date.
func blameDate(date string, err error) error {
	if e, ok := errors.AsType[*fault.Error](err); ok && (isMalformed(e) || e.Code == fault.Arguments) {
		return outsideCalendar.New("value", reject.Excerpt(date), "reason", reject.Content(e.Message))
	}
	return serviceError(err)
}

// Shift adds a number of months, days, hours or minutes to a date in plain notation.
func Shift(date, unit string, count float64) (string, error) {
	if count != math.Trunc(count) || math.Abs(count) >= math.MaxInt64 {
		return "", blameDate(date, fault.New(fault.Arguments, "argument %q is not an integer", unit))
	}
	t, err := dates.Instant(date, nil)
	if err == nil {
		t, err = dates.Add(t, amountOf(unit, int64(count)))
	}
	switch {
	case err != nil:
		return "", blameDate(date, err)
	case unit == "months" || unit == "days":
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

// DaysBetween returns the days from one date in plain notation to another, or NaN if either is invalid.
func DaysBetween(from, to string) string {
	first, isValidFrom := readPlain(from)
	second, isValidTo := readPlain(to)
	if !isValidFrom || !isValidTo {
		return "NaN"
	}
	return string(value.Float(float64(second.unixMilli()-first.unixMilli()) / (daySeconds * 1000)))
}

// FormatInZone writes a date in plain notation with a pattern. An empty zone is UTC.
func FormatInZone(date, pattern, zoneName string) (string, error) {
	result, err := formatDate(date, pattern, cmp.Or(zoneName, "UTC"))
	return result, blameDate(date, err)
}
