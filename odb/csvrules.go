package odb

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/timezone"
)

var (
	csvDateFormat = message.Template{Code: "csv_date_format", Text: "must be a day, month and year without a time, such as dd.MM.yyyy, MM/dd/yyyy or yyyyMMdd"}
	csvDelimiter  = message.Template{Code: "csv_delimiter", Text: "must be auto, tab or a single character such as ;"}
	csvQuote      = message.Template{Code: "csv_quote", Text: "must be auto, none or a single character other than the delimiter"}
)

// CSVRules say how the tables that a channel takes are written.
type CSVRules struct {
	Delimiter  string `json:"delimiter" title:"Delimiter" help:"Field delimiter: a single character, tab, or auto to detect it from the first lines." default:"auto" example:";" class:"portable"`
	Quote      string `json:"quote" title:"Quote" help:"Quote character. auto: the double quote, or the single quote if the entire first line is single-quoted; none: quotes are ordinary text; any other value is used as the quote character." default:"auto" class:"portable"`
	Header     string `json:"header" title:"Header" help:"Whether the first line contains column names. auto follows the header parameter of Content-Type and defaults to present. Without a header, each row is an array." enum:"auto,present,absent" default:"auto" class:"portable"`
	Charset    string `json:"charset" title:"Character set" help:"auto uses the byte order mark, then Content-Type, then UTF-8. An explicit character set overrides Content-Type for all data without a byte order mark." enum:"auto,utf-8,utf-16le,utf-16be,windows-1250,windows-1251,windows-1252,windows-1253,windows-1254,windows-1255,windows-1256,windows-1257,windows-1258,windows-874,iso-8859-1,iso-8859-2,iso-8859-3,iso-8859-4,iso-8859-5,iso-8859-6,iso-8859-7,iso-8859-8,iso-8859-9,iso-8859-10,iso-8859-13,iso-8859-14,iso-8859-15,iso-8859-16,koi8-r,koi8-u,ibm437,ibm850,ibm852,ibm866,macintosh,shift_jis,euc-jp,gb18030,big5,euc-kr" default:"auto" class:"portable"`
	Skip       int    `json:"skip,omitempty" title:"Lines to skip" help:"Number of lines above the header to ignore, such as a title or account details. Blank lines count." min:"0" max:"1000" class:"portable"`
	Decimal    string `json:"decimal,omitempty" title:"Decimal mark" help:"Decimal mark of numbers in text: comma (1.249,50) or point (1,249.50). If unset, only plain numbers such as 1249.50 are accepted, and in a table with semicolons 1.250 is rejected as ambiguous. Applies to all text that is converted by the service's schema." example:"comma" class:"portable"`
	DateFormat string `json:"date_format,omitempty" title:"Date format" help:"Format of dates in text, using dd, MM, MMM, yy and yyyy. Dates such as 2026-11-23 are always accepted. Applies to all text that is converted by the service's schema." example:"dd.MM.yyyy" class:"portable"`
	Zone       string `json:"zone,omitempty" title:"Time zone" help:"IANA time zone of dates and times without a UTC offset, such as the date cells of a workbook. If unset, a date and time must have an offset. Applies to all text that is converted by the service's schema." example:"Europe/Berlin" class:"portable"`

	RejectErrorCells bool `json:"reject_error_cells" title:"Reject error cells" help:"A row of a workbook is invalid if one of its cells has an error such as #N/A or #REF!. Otherwise, the error is passed as text." default:"true" was:"false" class:"portable"`
}

// Separator is the character that Delimiter means; zero for auto.
func (r CSVRules) Separator() rune {
	switch r.Delimiter {
	case "", "auto":
		return 0
	case "tab", `\t`:
		return '\t'
	}
	c, _ := utf8.DecodeRuneInString(r.Delimiter)
	return c
}

// Around is the character that Quote means; zero for auto, -1 for none.
func (r CSVRules) Around() rune {
	switch r.Quote {
	case "", "auto":
		return 0
	case "none":
		return -1
	}
	c, _ := utf8.DecodeRuneInString(r.Quote)
	return c
}

// DecimalMark returns the character that Decimal names; zero if it names none.
func (r CSVRules) DecimalMark() byte {
	switch strings.ToLower(r.Decimal) {
	case ",", "comma":
		return ','
	case ".", "point", "dot":
		return '.'
	}
	return 0
}

// dateFormat is the grammar of shape.ParseDateFormat, which this package cannot import.
var dateFormat = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(strings.NewReplacer("D", "d{1,2}", "M", "m{1,4}", "Y", "(yy|yyyy)", "_", "[-./, ]{0,2}").
		Replace(`(?i)^(D_M_Y|M_D_Y|Y_M_D)\.?$`))
})

func (r CSVRules) validate(f *Faults) {
	if r.Decimal != "" && r.Decimal != "auto" && r.DecimalMark() == 0 {
		f.Add("/csv/decimal", "must be comma or point, got %q", r.Decimal)
	}
	if r.DateFormat != "" && !dateFormat().MatchString(r.DateFormat) {
		f.Report("/csv/date_format", csvDateFormat.New().Extended(", got %q", r.DateFormat))
	}
	if r.Zone != "" {
		if _, err := timezone.Load(r.Zone); err != nil {
			f.Report("/csv/zone", invalid.Zone.New("example", "Europe/Berlin", "value", fmt.Sprintf("%.60q", r.Zone)))
		}
	}
	separator, quote := r.Separator(), r.Around()
	oneOrNamed := utf8.RuneCountInString(r.Delimiter) <= 1 || strings.Contains(" auto tab \\t ", " "+r.Delimiter+" ")
	if !oneOrNamed || separator == utf8.RuneError || strings.ContainsRune("\"\r\n", separator) {
		f.Report("/csv/delimiter", csvDelimiter.New().Extended(", got %q", r.Delimiter))
	}
	oneOrNamed = len(r.Quote) <= 1 || strings.Contains(" auto none ", " "+r.Quote+" ")
	if !oneOrNamed || strings.ContainsRune("\r\n", quote) || quote != 0 && quote == separator {
		f.Report("/csv/quote", csvQuote.New().Extended(", got %q", r.Quote))
	}
}
