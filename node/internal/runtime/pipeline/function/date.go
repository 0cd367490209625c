package function

import "signalbox.internal/node/internal/runtime/pipeline/convert"

var (
	dateParam     = Param{Name: "date", Type: "date"}
	dateTimeParam = Param{Name: "time", Type: "datetime"}
	amountParam   = Param{
		Name: "amount", Type: "integer", Constant: true,
		Label: Text{"Amount (negative to subtract)", "Anzahl (negativ zum Abziehen)"},
	}
)

var dateFunctions = []*Function{
	{
		Name: "add_months", Params: []Param{dateParam, amountParam}, Result: "date",
		Title: Text{"add months", "Monate addieren"},
		Description: Text{
			"Adds months to a date. If the month is too short, the result is its last day.",
			"Addiert Monate zu einem Datum. Ist der Monat zu kurz, ist das Ergebnis sein letzter Tag.",
		},
		Examples: []Example{{list("2027-01-31", "1"), "2027-02-28"}},
		run:      shift("months"),
	},
	{
		Name: "add_days", Params: []Param{dateParam, amountParam}, Result: "date",
		Title:       Text{"add days", "Tage addieren"},
		Description: Text{"Adds days to a date.", "Addiert Tage zu einem Datum."},
		Examples:    []Example{{list("2027-03-01", "-1"), "2027-02-28"}},
		run:         shift("days"),
	},
	{
		Name: "add_hours", Params: []Param{dateTimeParam, amountParam}, Result: "datetime",
		Title:       Text{"add hours", "Stunden addieren"},
		Description: Text{"Adds hours to a date and time.", "Addiert Stunden zu einem Zeitpunkt."},
		Examples:    []Example{{list("2027-03-01T22:00:00+01:00", "3"), "2027-03-02T01:00:00+01:00"}},
		run:         shift("hours"),
	},
	{
		Name: "add_minutes", Params: []Param{dateTimeParam, amountParam}, Result: "datetime",
		Title:       Text{"add minutes", "Minuten addieren"},
		Description: Text{"Adds minutes to a date and time.", "Addiert Minuten zu einem Zeitpunkt."},
		Examples:    []Example{{list("2027-03-01T10:00:00Z", "90"), "2027-03-01T11:30:00Z"}},
		run:         shift("minutes"),
	},
	{
		Name: "days_between", Result: "integer",
		Params: []Param{{Name: "from", Type: "date", Label: Text{"From", "Von"}}, {Name: "to", Type: "date", Label: Text{"To", "Bis"}}},
		Title:  Text{"days between", "Tage dazwischen"},
		Description: Text{
			"Counts the days from one date to another. The result is negative if the second is earlier.",
			"Zählt die Tage von einem Datum bis zu einem anderen. Das Ergebnis ist negativ, wenn das zweite früher liegt.",
		},
		Examples: []Example{{list("2027-02-01", "2027-03-01"), "28"}},
		run: func(c *call) (any, error) {
			from, to := c.operand(0), c.operand(1)
			if empty, ok := firstEmpty(from, to); ok {
				return empty, nil
			}
			return convert.DaysBetween(from.text, to.text), nil
		},
	},
	{
		Name: "date_part", Params: []Param{dateTimeParam}, Result: "date", Zone: true,
		Title: Text{"without the time", "ohne Uhrzeit"},
		Description: Text{
			"Returns the day of a date and time in the source's time zone.",
			"Liefert den Tag eines Zeitpunkts in der Zeitzone der Quelle.",
		},
		Examples: []Example{{list("Europe/Berlin", "2027-03-01T23:30:00Z"), "2027-03-02"}},
		run:      func(c *call) (any, error) { return formatted(c.operand(0), c.operand(1), "yyyy-MM-dd") },
	},
	{
		Name: "format_date", Result: "text", Zone: true,
		Params: []Param{
			dateTimeParam,
			{Name: "pattern", Type: "text", Label: Text{"Pattern, such as dd.MM.yyyy", "Muster, etwa dd.MM.yyyy"}, Constant: true},
		},
		Title: Text{"format as text", "als Text formatieren"},
		Description: Text{
			"Writes a date and time with a pattern, in the source's time zone.",
			"Schreibt einen Zeitpunkt nach einem Muster, in der Zeitzone der Quelle.",
		},
		Examples: []Example{{list("Europe/Berlin", "2027-03-01T09:30:00Z", "dd.MM.yyyy HH:mm"), "01.03.2027 10:30"}},
		run:      func(c *call) (any, error) { return formatted(c.operand(0), c.operand(1), c.operand(2).text) },
	},
}

// shift returns the function that adds a number of months, days, hours or minutes.
func shift(unit string) func(c *call) (any, error) {
	return func(c *call) (any, error) {
		date, count := c.operand(0), c.operand(1)
		if empty, ok := firstEmpty(date, count); ok {
			return empty, nil
		}
		return convert.Shift(date.text, unit, count.float())
	}
}

func formatted(zone, date operand, pattern string) (any, error) {
	if date.text == "" {
		return date.value(), nil
	}
	return convert.FormatInZone(date.text, pattern, zone.text)
}
