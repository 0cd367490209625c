package propose

import (
	"regexp"
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

// This file has the layouts of standard payment files, whose adjacent digits no sample could separate.

// The names of the lines that are the records of a known layout, and of the optional ones under those.
const (
	entryLine   = "entry"
	addendaLine = "addenda"
)

type knownLayout struct {
	firstLine *regexp.Regexp
	lines     func() []model.Line
	// values are those that the standard prescribes or the run provides, by LINE.COLUMN.
	values map[string]model.Value
}

var knownLayouts = []knownLayout{
	{regexp.MustCompile(`^101.{31}094101`), nacha, map[string]model.Value{
		"header.priority": {Constant: "01"}, "header.creation_date": {Template: "{$meta.time|yyMMdd}"}, "header.creation_time": {Template: "{$meta.time|HHmm}"},
		"header.record_size": {Constant: "094"}, "header.blocking_factor": {Constant: "10"}, "header.format_code": {Constant: "1"},
		"batch.service_class": {Constant: "200"}, "batch.originator_status": {Constant: "1"}, "batch.batch_number": {Constant: "1"},
		"entry.has_addenda": {Constant: "0"}, "entry.trace_number": {From: "$meta.line"},
		"batch_end.service_class": {Constant: "200"}, "batch_end.batch_number": {Constant: "1"},
	}},
	{regexp.MustCompile(`^0.{17}\d\d[A-Z]{3} {7}.{26}\d{6}.{12}\d{6}`), aba, map[string]model.Value{
		"header.reel": {Constant: "1"}, "entry.withholding_tax": {Constant: "0"},
	}},
}

func (t *Text) known() *knownLayout {
	for i, k := range knownLayouts {
		if t.Delimiter == "" && len(t.lines) > 0 && k.firstLine.MatchString(t.lines[0].text) {
			return &knownLayouts[i]
		}
	}
	return nil
}

// isKnown reports whether lines are those of a standard file, so that their names have its meanings.
func isKnown(lines []model.Line) bool {
	return slices.ContainsFunc(knownLayouts, func(k knownLayout) bool {
		return slices.EqualFunc(lines, k.lines(), func(a, b model.Line) bool { return a.Name == b.Name && a.Starts == b.Starts })
	})
}

// WithoutAddenda omits the addenda of a standard file from its fields. Most entries have none, so they are no rows.
func WithoutAddenda(lines []model.Line, fields []model.SourceField) []model.SourceField {
	if !isKnown(lines) {
		return fields
	}
	return slices.DeleteFunc(slices.Clone(fields), func(f model.SourceField) bool { return slices.Contains(namesOf(pathOf(f.Path)), addendaLine) })
}

// KnownValue returns the value that a standard file has in a column of a line, or nil.
func (t *Text) KnownValue(line, column string) *model.Value {
	if k := t.known(); k != nil {
		if v, exists := k.values[line+"."+column]; exists {
			return &v
		}
	}
	return nil
}

// Requires reports whether a payment in a standard file is invalid without a column.
func (t *Text) Requires(line, column string) bool {
	return t.known() != nil && line == entryLine && slices.Contains([]string{"routing", "bsb", "account", "transaction_code"}, column)
}

// linesFor adapts the layout. A written file has one batch, and a sender that does not fill its last block need not.
func (k *knownLayout) linesFor(t *Text, forWriting bool) []model.Line {
	lines := k.lines()
	isUnpadded := t.lines[len(t.lines)-1].text[0] == '9' && len(t.lines)%10 != 0
	for i := range lines {
		switch l := &lines[i]; {
		case forWriting && l.Name == "batch":
			l.Once = true
		case forWriting && l.Under == "batch":
			l.Under = ""
		case !forWriting && isUnpadded:
			l.PadTo = 0
			for j, c := range l.Columns {
				if c.Total != nil && c.Total.Op == "blocks" {
					l.Columns[j].Total = nil
				}
			}
		}
	}
	return lines
}

// SkipRepeatedFile inserts the step changed if the source is a NACHA file, whose header identifies it.
func SkipRepeatedFile(m *model.Model) {
	const file = "$parent.$parent."
	key := []string{
		file + "header.origin", file + "header.creation_date", file + "header.file_id_modifier",
		file + "trailer.entry_hash", file + "trailer.debit_total", file + "trailer.credit_total",
	}
	isMissing := func(path string) bool { return !hasElement(m.Source.Fields, pathOf(path)) }
	if m.ChangedStep() == nil && !slices.ContainsFunc(key, isMissing) {
		m.Steps = slices.Insert(m.Steps, 0, model.Step{Changed: &model.Changed{Key: append(key, "$meta.line"), ForgetAfter: "90d"}})
	}
}

func filler(width int) model.Column { return model.Column{Width: width} }

func leftText(name string, width int) model.Column {
	return model.Column{Name: name, Width: width, Align: "left"}
}

func rightText(name string, width int) model.Column {
	return model.Column{Name: name, Width: width, Align: "right"}
}

func unsigned(name string, width, places int) model.Column {
	return model.Column{Name: name, Width: width, Decimals: &places, Sign: "none"}
}

func totalOf(name string, width int, total model.LineTotal) model.Column {
	return model.Column{Name: name, Width: width, Sign: "none", Total: &total}
}

func countOf(lines ...string) model.LineTotal { return model.LineTotal{Op: "count", From: lines} }

func amountsOf(codes, subtracted []string) model.LineTotal {
	return model.LineTotal{Op: "sum", From: []string{"entry.amount"}, By: "transaction_code", Include: codes, Subtract: subtracted}
}

// nacha returns the layout of ACH files in the United States.
func nacha() []model.Line {
	credits := []string{"21", "22", "23", "24", "31", "32", "33", "34", "41", "42", "43", "44", "51", "52", "53", "54"}
	debits := []string{"26", "27", "28", "29", "36", "37", "38", "39", "46", "47", "48", "49", "55", "56"}
	totals := func(countWidth int) []model.Column {
		return []model.Column{
			totalOf("entry_count", countWidth, countOf(entryLine, addendaLine)),
			totalOf("entry_hash", 10, model.LineTotal{Op: "sum", From: []string{"entry.routing"}, LastDigits: true, SkipCheckDigit: true}),
			totalOf("debit_total", 12, amountsOf(debits, nil)), totalOf("credit_total", 12, amountsOf(credits, nil)),
		}
	}
	return []model.Line{
		{Name: "header", Starts: "1", Once: true, Columns: []model.Column{
			leftText("priority", 2), rightText("destination", 10), rightText("origin", 10), leftText("creation_date", 6), leftText("creation_time", 4),
			leftText("file_id_modifier", 1), leftText("record_size", 3), leftText("blocking_factor", 2), leftText("format_code", 1),
			leftText("destination_name", 23), leftText("origin_name", 23), leftText("reference", 8),
		}},
		{Name: "batch", Starts: "5", Columns: []model.Column{
			leftText("service_class", 3), leftText("company_name", 16), leftText("company_data", 20), leftText("company_id", 10),
			leftText("entry_class", 3), leftText("description", 10), leftText("descriptive_date", 6), leftText("effective_date", 6),
			leftText("settlement_day", 3), leftText("originator_status", 1), leftText("originating_bank", 8), unsigned("batch_number", 7, 0),
		}},
		{Name: entryLine, Starts: "6", Under: "batch", Columns: []model.Column{
			leftText("transaction_code", 2), rightText("routing", 9), leftText("account", 17),
			unsigned("amount", 10, 2), leftText("receiver_id", 15), leftText("receiver_name", 22), leftText("entry_data", 2),
			leftText("has_addenda", 1), leftText("trace_bank", 8), unsigned("trace_number", 7, 0),
		}},
		{Name: addendaLine, Starts: "7", Under: entryLine, Columns: []model.Column{leftText("addenda_type", 2), leftText("addenda_text", 91)}},
		{Name: "batch_end", Starts: "8", Under: "batch", Once: true, Columns: slices.Concat(
			[]model.Column{leftText("service_class", 3)}, totals(6),
			[]model.Column{leftText("company_id", 10), filler(25), leftText("originating_bank", 8), unsigned("batch_number", 7, 0)},
		)},
		{Name: "trailer", Starts: "9", Once: true, Columns: slices.Concat(
			[]model.Column{totalOf("batch_count", 6, countOf("batch")), totalOf("block_count", 6, model.LineTotal{Op: "blocks"})}, totals(8),
			[]model.Column{filler(39)},
		)},
		{Name: "padding", Starts: "9999999999999999", PadTo: 10, Columns: []model.Column{{Width: 78, Fill: "9"}}},
	}
}

// aba returns the layout of direct entry files in Australia.
func aba() []model.Line {
	credits, debits := []string{"50", "51", "52", "53", "54", "55", "56", "57"}, []string{"13"}
	return []model.Line{
		{Name: "header", Starts: "0", Once: true, Columns: []model.Column{
			leftText("funds_bsb", 7), rightText("funds_account", 9), filler(1), unsigned("reel", 2, 0), leftText("bank", 3), filler(7),
			leftText("user_name", 26), leftText("user_id", 6), leftText("description", 12), leftText("processing_date", 6),
			leftText("processing_time", 4), filler(36),
		}},
		{Name: entryLine, Starts: "1", Columns: []model.Column{
			leftText("bsb", 7), rightText("account", 9), leftText("indicator", 1), leftText("transaction_code", 2), unsigned("amount", 10, 2),
			leftText("account_name", 32), leftText("reference", 18), leftText("trace_bsb", 7), rightText("trace_account", 9),
			leftText("remitter", 16), unsigned("withholding_tax", 8, 2),
		}},
		{Name: "trailer", Starts: "7999-999", Once: true, Columns: []model.Column{
			filler(12), totalOf("net_total", 10, amountsOf(credits, debits)), totalOf("credit_total", 10, amountsOf(credits, nil)),
			totalOf("debit_total", 10, amountsOf(debits, nil)), filler(24), totalOf("entry_count", 6, countOf(entryLine)), filler(40),
		}},
	}
}
