package xlsx

import (
	"math"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/library/shape"
)

// precision is the number of significant digits that Excel retains.
const precision = 15

// numeric returns the stored value and the default format of a cell that is written as
// a number or a date.
func numeric(cell Cell, as Type, comma bool) (value, format string, ok bool) {
	text := strings.TrimSpace(cell.Text)
	switch {
	case as == AsText:
		return "", "", false
	case cell.Kind == Number:
		return fromNumber(text)
	case as == AsDate || cell.Kind == Date:
		return fromDate(text)
	case as == AsNumber && comma:
		plain, _ := shape.Notation{Decimal: ','}.Number(text) // empty if it is not a number
		return fromDecimal(plain.String())
	case as == AsNumber:
		return fromDecimal(text)
	}
	return "", "", false
}

// fromNumber rejects the integers that Excel would round, which are usually identifiers,
// and the decimals that no float can hold.
func fromNumber(text string) (value, format string, ok bool) {
	if digits := strings.TrimPrefix(text, "-"); isDigits(digits) {
		return text, "0", len(digits) <= precision
	}
	number, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(number) || math.IsInf(number, 0) {
		return "", "", false
	}
	if len(text) > precision && !strings.ContainsAny(text, "eE") {
		shortest := strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
		return shortest, "", shortest == strconv.FormatFloat(number, 'f', -1, 64)
	}
	return strconv.FormatFloat(number, 'G', -1, 64), "", true
}

// fromDecimal accepts a plain decimal that Excel can hold exactly, and shows its decimal places.
func fromDecimal(text string) (value, format string, ok bool) {
	unsigned, negative := strings.CutPrefix(text, "-")
	if !negative {
		unsigned = strings.TrimPrefix(text, "+")
	}
	whole, fraction, _ := strings.Cut(unsigned, ".")
	significant := strings.TrimLeft(whole+strings.TrimRight(fraction, "0"), "0")
	if !isDigits(whole+fraction) || len(significant) > precision || len(text) > 100 {
		return "", "", false
	}
	number, err := strconv.ParseFloat(text, 64)
	if fraction == "" {
		format = "0"
	} else if width := len("0.") + len(fraction); width <= len(fixedFormat) {
		format = fixedFormat[:width]
	}
	return strconv.FormatFloat(number, 'f', -1, 64), format, err == nil
}

// fromDate converts ISO 8601 text to a serial day number. It rejects dates before March
// 1900, on which spreadsheet programs disagree.
func fromDate(text string) (value, format string, ok bool) {
	const day, unixEpoch, firstSerial = 86_400_000.0, 25_569, 61
	text = strings.Replace(text, " ", "T", 1)
	for _, form := range [...]struct{ layout, format string }{
		{time.DateOnly, dateFormat},
		{time.RFC3339, dateTimeFormat},
		{"2006-01-02T15:04:05", dateTimeFormat},
		{"2006-01-02T15:04:05Z07", dateTimeFormat},
		{"2006-01-02T15:04:05Z0700", dateTimeFormat},
		{"2006-01-02T15:04", dateTimeFormat},
		{"2006-01-02T15:04Z07:00", dateTimeFormat},
		{time.TimeOnly, timeFormat},
		{"15:04", timeFormat},
	} {
		t, err := time.Parse(form.layout, text)
		if err != nil {
			continue
		}
		_, offset := t.Zone()
		serial := float64(t.UnixMilli()+int64(offset)*1000)/day + unixEpoch
		if form.format == timeFormat {
			serial = float64(t.Sub(t.Truncate(24*time.Hour)).Milliseconds()) / day
		}
		return strconv.FormatFloat(serial, 'f', -1, 64), form.format, form.format == timeFormat || serial >= firstSerial
	}
	return "", "", false
}
