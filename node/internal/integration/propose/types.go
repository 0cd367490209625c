package propose

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/edi"
)

const clock = `\d\d?:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?[AaPp][Mm])?`

var (
	commaNumber     = regexp.MustCompile(`^[-+]?(\d+|[1-9]\d{0,2}([.'\p{Zs}]\d{3})+)(,\d+)?-?$`)
	pointNumber     = regexp.MustCompile(`^[-+]?(\d+|[1-9]\d{0,2}([,'\p{Zs}]\d{3})+)(\.\d+)?-?$`)
	ambiguousNumber = regexp.MustCompile(`^[-+]?[1-9]\d{0,2}[.,]\d{3}-?$`)
	plainFraction   = regexp.MustCompile(`^-?\d+\.\d+$`)
	identifierValue = regexp.MustCompile(`^(\+|-?0\d|\d{9,}$|\d+( \d+)+$)`)
	identifierName  = regexp.MustCompile(`(?i)(^|[^a-z])(id|no|nr|key|ref|sku|ean|gtin|upc|isbn|pin|plz|tel|fax|ip|rev)\W*$|` +
		`(zip|code|phone|telefon|mobile?|number|nummer|nr|version|release|revision|firmware|serial|account|konto|leitzahl)\W*$|(?-i:[a-z](Id|ID|No|Key|Ref))$`)

	yearFirst = regexp.MustCompile(`^\d{4}([-/.])\d\d[-/.]\d\d([T ]` + clock + ` ?(?:Z|[-+]\d\d:?\d*)?)?$`)
	localDate = regexp.MustCompile(`^([0-3]?\d)([./-])([0-3]?\d)[./-](\d{4}|\d\d)(,? ` + clock + `)?$`)
	timeOfDay = regexp.MustCompile(`^([01]\d|2[0-3])(:[0-5]\d){1,2}$`)
)

func count[T any](values []T, matches func(T) bool) int {
	n := 0
	for _, value := range values {
		if matches(value) {
			n++
		}
	}
	return n
}

// valueType returns decimal for every number, because a later value may have a fraction.
func valueType(value any) string {
	switch value.(type) {
	case bool:
		return "boolean"
	case json.Number:
		return "decimal"
	}
	text, _ := value.(string)
	if text = strings.TrimSpace(text); text == "" || text[0] > '9' {
		return "text"
	}
	switch isDate := yearFirst.MatchString(text) || localDate.MatchString(text); {
	case isDate && strings.Contains(text, ":"):
		return "datetime"
	case isDate:
		return "date"
	case timeOfDay.MatchString(text):
		return "time"
	case commaNumber.MatchString(text) || pointNumber.MatchString(text):
		return "decimal"
	}
	return "text"
}

func (l leaf) typeIn(format string) string {
	switch format {
	case "hl7":
		return l.hl7Type()
	case edi.EDIFACT, edi.X12:
		return l.ediType(format)
	case "xlsx": // Excel turns every identifier that consists of digits into a number
		l.values = slices.Clone(l.values)
		for i, value := range l.values {
			if number, ok := value.(json.Number); ok {
				l.values[i] = number.String()
			}
		}
	}
	return l.fieldType()
}

// isQuoted reports whether a source that has numbers sent only strings. The decimal columns of a database are strings
// too, and are recognized by a fraction.
func (l leaf) isQuoted(source model.Source) bool {
	texts, format := l.texts(), cmp.Or(source.Format, "json")
	if format != "json" && format != "jsonl" || len(texts) < len(l.values) {
		return false
	}
	fromDatabase := source.Query != nil || source.Channel["transport"] == "sql"
	return !fromDatabase || !slices.ContainsFunc(texts, plainFraction.MatchString)
}

// fieldType returns the type of more than half of the values, text for an identifier, and nothing without values.
func (l leaf) fieldType() string {
	if len(l.values) == 0 {
		return ""
	}
	types := map[string]int{}
	for _, value := range l.values {
		types[valueType(value)]++
	}
	if types["datetime"] > 0 {
		types["datetime"] += types["date"]
	}
	texts, named := l.texts(), identifierName.MatchString(withoutLists(l.path.String()))
	for _, name := range []string{"datetime", "date", "time", "boolean", "decimal"} {
		switch {
		case types[name]*2 <= len(l.values):
		case named && len(texts) > 0, name == "decimal" && slices.ContainsFunc(texts, identifierValue.MatchString):
			return "text"
		case named && count(l.values, isInteger) == len(l.values):
			return "integer"
		default:
			return name
		}
	}
	return "text"
}

func isInteger(value any) bool {
	number, _ := value.(json.Number)
	_, err := number.Int64()
	return err == nil
}

// decimalMark returns the mark with which more of the values are numbers.
func decimalMark(values []string) string {
	switch comma, point := count(values, commaNumber.MatchString), count(values, pointNumber.MatchString); {
	case comma > point:
		return "comma"
	case point > comma:
		return "point"
	}
	return ""
}

// dateFormat returns the format that the values prove. Dates with dots start with the day; others need a day above 12.
func dateFormat(values []string) string {
	var separator, year, fallback string
	var dayFirst, monthFirst bool
	for _, value := range values {
		if parts := localDate.FindStringSubmatch(value); parts != nil {
			first, _ := strconv.Atoi(parts[1])
			second, _ := strconv.Atoi(parts[3])
			dayFirst, monthFirst = dayFirst || first > 12, monthFirst || second > 12
			if separator == "" {
				separator, year = parts[2], strings.Repeat("y", len(parts[4]))
			}
		} else if parts := yearFirst.FindStringSubmatch(value); parts != nil && parts[1] != "-" {
			fallback = "yyyy" + parts[1] + "MM" + parts[1] + "dd"
		}
	}
	switch {
	case separator == "":
		return fallback
	case monthFirst && !dayFirst:
		return "MM" + separator + "dd" + separator + year
	case dayFirst && !monthFirst, separator == ".":
		return "dd" + separator + "MM" + separator + year
	}
	return ""
}
