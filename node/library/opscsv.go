package library

import "context"

func csvOps() map[string]work {
	return map[string]work{"csv.parse": csvParse, "csv.format": csvFormat}
}

func csvParse(_ context.Context, a *arguments) (any, error) {
	data, isText := a.data()
	o := CSVOptions{
		Delimiter: a.char("delimiter"), NoHeader: !a.flag("header", true), Columns: a.texts("columns"),
		Comment: a.char("comment"), LazyQuotes: a.flag("lazyQuotes", false), Trim: a.flag("trim", false),
		Charset: a.textOr("charset", ""), Quote: a.quote(), Skip: int(min(a.integerOr("skip", 0), MaxArguments)),
	}
	types := a.columnTypes(!o.NoHeader || len(o.Columns) > 0)
	if isText && o.Charset != "" {
		a.wrong("charset", "applies only to base64: text is already decoded")
	}
	if isText {
		o.Charset = "utf-8"
	}
	if err := a.done(); err != nil {
		return nil, err
	}
	table, err := ReadCSV(data, o)
	if err != nil {
		return nil, err
	}
	if err := types.convert(table); err != nil {
		return nil, err
	}
	return table.Rows, nil
}

// quote reads the character around fields; the empty text is none.
func (a *arguments) quote() rune {
	const left = "\x00"
	s := a.textOr("quote", left)
	switch {
	case s == left:
		return 0
	case s == "":
		return NoQuote
	case len(s) > 1:
		a.wrong("quote", "must be a single character or empty")
	}
	return rune(s[0])
}

func csvFormat(_ context.Context, a *arguments) (any, error) {
	rows := a.list("rows")
	o := CSVFormat{
		Delimiter: a.char("delimiter"), NoHeader: !a.flag("header", true), Columns: a.texts("columns"),
		CRLF: a.flag("crlf", false), EscapeFormulas: a.flag("escapeFormulas", false),
	}
	if err := a.done(); err != nil {
		return nil, err
	}
	out, err := FormatCSV(rows, o)
	return string(out), err
}
