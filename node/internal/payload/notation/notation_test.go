package notation_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/notation"
)

func TestEvidence(t *testing.T) {
	t.Parallel()
	for read, byEvidence := range map[string]map[notation.Evidence][]string{
		"comma": {
			notation.None:       {"", "7", "1 000", "zwölf", "1.2.3", "5.", "01.03.2027"},
			notation.Ambiguous:  {"3.125", "3,125", "-13.405"},
			notation.Configured: {"12,50", "1.249,00", "1.000.000", "0,125", "1 249,5", "12,5-", "4,00638E+12"},
			notation.Other:      {"12.50", "1,249.00", "1,000,000", "0.125", "1234.567", "$12.50", "12.50 EUR"},
		},
		"point":        {notation.Configured: {"12.50"}, notation.Other: {"12,50"}, notation.Ambiguous: {"1,250"}},
		notation.Plain: {notation.None: {"1,250"}, notation.Other: {"12,50"}, notation.Ambiguous: {"1.250"}},
		"dd/MM/yyyy": {
			notation.None:       {"", "03/03/2027", "2027-03-04", "15/15/2027", "soon"},
			notation.Ambiguous:  {"03/04/2027", "3/4/2027 10:00"},
			notation.Configured: {"15/03/2027", "15/3/2027 10:00"},
			notation.Other:      {"03/15/2027", "03.15.2027"},
			notation.Respelled:  {"15.03.2027", "03.03.2027", "03/04/27"},
		},
		"MM/dd/yy HH:mm": {notation.Configured: {"03/15/27 10:00"}, notation.Other: {"15/03/27 10:00"}},
		"ddMMyyyy":       {notation.Configured: {"15032027"}, notation.Other: {"03152027"}, notation.Ambiguous: {"03042027"}},
	} {
		for want, values := range byEvidence {
			for _, value := range values {
				if got := notation.ClassifierOf(read)(value); got != want {
					t.Errorf("%s, %q: got the evidence %d; want %d", read, value, got, want)
				}
			}
		}
	}
	for _, read := range []string{"", "auto", "unix", "hl7", "yyyy/MM/dd", "dd-MMM-yyyy", "MMM d, yyyy"} {
		if notation.ClassifierOf(read) != nil {
			t.Errorf("%q is checked, although it cannot be mistaken", read)
		}
	}
}

// row has the columns 0, 1 and so on. A cell that starts with # is a number without a notation.
type row []string

func (r row) Visit(path []string, visit func(any)) {
	i, _ := strconv.Atoi(path[0])
	for cell := range strings.SplitSeq(r[i], "+") {
		if number, ok := strings.CutPrefix(cell, "#"); ok {
			visit(json.Number(number))
		} else {
			visit(cell)
		}
	}
}

// conflicts returns the conflicting columns of a table whose rows are separated by spaces, and how many it needed.
func conflicts(reads []string, table string) (names string, read int) {
	var columns []notation.Column
	for i, one := range reads {
		columns = append(columns, notation.Column{Path: []string{strconv.Itoa(i)}, Read: one})
	}
	check := notation.NewCheck(columns)
	for line := range strings.FieldsSeq(table) {
		if check.Done() {
			break
		}
		read++
		check.Add(notation.Position{Record: read, Line: 1}, row(strings.Split(line, ";")))
	}
	for _, conflict := range check.Conflicts() {
		names += conflict.Path[0]
	}
	return names, read
}

func TestConflicts(t *testing.T) {
	t.Parallel()
	number, numbers, invoice := []string{"comma"}, []string{"comma", "comma", "comma"}, []string{"dd/MM/yyyy", "comma"}
	for name, c := range map[string]struct {
		reads       []string
		table, want string
		read        int
	}{
		"two values":                   {number, "12.50 7 0.5", "0", 3},
		"one value and a misread":      {number, "3.125 2.5 1.250", "0", 3},
		"one typing error":             {number, "3 12.50 7", "", 3},
		"typing error, confirmed":      {number, "3.125 12.50 7,5", "", 3},
		"typing error that confirms":   {number, "12.50 0.5 1,5 2.375", "0", 4},
		"errors beside a confirmation": {number, "12.50 0.5 1,5", "", 3},
		"two values of one record":     {number, "3 12.50+0.5", "", 2},
		"misread in the same record":   {number, "12.50+2.375", "0", 1},
		"number cells":                 {number, "12.50 0.5 #1.5 7", "", 4},
		"number cells and a misread":   {number, strings.Repeat("#1.5 ", 12) + "2.5 1.250", "0", 14},
		"numbers without a mark":       {[]string{notation.Plain}, "#11 2,5 1.250", "0", 3},
		"integer cells":                {number, "#3125 12.50 0.5", "0", 3},
		"one of several columns":       {numbers, "1,5;52.52;1 2,5;9.5;2", "1", 2},
		"misread in another column":    {numbers, "12.50;1;1 2;2.375;1", "0", 2},
		"another column confirms":      {numbers, "1,5;1.000;1 2;3;2.5", "", 2},
		"short file":                   {invoice, "03/04/2027;7 03/15/2027;8 03/03/2027;3.125 03/03/2027;12.50", "01", 4},
		"nothing would be misread":     {invoice, "03/15/2027;8 03/03/2027;12.50", "", 2},
		"one date with dots":           {invoice, "03/04/2027;8 15.03.2027;9", "", 2},
		"every column confirmed":       {invoice, strings.Repeat("15/03/2027;2,5 ", 12), "", 10},
		"no decimal mark":              {[]string{notation.Plain}, "1.250 2,5", "0", 2},
		"integers without a mark":      {[]string{notation.Plain}, strings.Repeat("7 ", 1200), "", 1000},
	} {
		if got, read := conflicts(c.reads, c.table); got != c.want || read != c.read {
			t.Errorf("%s: got the columns %q after %d rows; want %q after %d", name, got, read, c.want, c.read)
		}
	}
}

func TestReplacedPlaceholderProvesNothing(t *testing.T) {
	t.Parallel()
	check := notation.NewCheck([]notation.Column{{Path: []string{"0"}, Read: "comma", Edits: []notation.Edit{{Old: "n/a", New: "0,00"}}}})
	for i, cell := range []string{"n/a", "12.50", "13.50", "3.125"} {
		check.Add(notation.Position{Record: i}, row{cell})
	}
	if got := check.Conflicts(); len(got) != 1 {
		t.Errorf("got the conflicts %v; want the column", got)
	}
}

func TestParts(t *testing.T) {
	t.Parallel()
	for cell, c := range map[string]struct {
		part notation.Part
		read bool // whether the part is 12.50, rather than 1,5 or nothing
	}{
		"1,5/12.50":      {notation.Part{Split: true, Separator: "/", Position: 2}, true},
		"12.50/1,5":      {notation.Part{Split: true, Separator: "/", Position: 2}, false},
		"1,5 \t 12.50 7": {notation.Part{Split: true, Position: -2}, true},
		"12.50":          {notation.Part{Split: true, Position: 2}, false},
		"12.50 x":        {notation.Part{Split: true, Position: -3}, false},
		"ää12.501,5":     {notation.Part{Position: 3, Length: 5}, true},
		"1,512.50":       {notation.Part{Position: -5}, true},
		"x12.50":         {notation.Part{Position: -99, Length: 99}, true},
		"y12.50":         {notation.Part{Position: 99}, false},
	} {
		check := notation.NewCheck([]notation.Column{{Path: []string{"0"}, Read: "comma", Edits: []notation.Edit{{Part: c.part}}}})
		check.Add(notation.Position{Record: 1}, row{cell})
		check.Add(notation.Position{Record: 2}, row{cell})
		if got := check.Conflicts(); (got != nil) != c.read {
			t.Errorf("%+v of %q: got the conflicts %v", c.part, cell, got)
		}
	}
}

// spelling is a value in the configured notation and in the other one.
type spelling struct {
	own, other string
	ambiguous  bool // either text is valid in both, with different meanings
}

func randomSpelling(random *rand.Rand, read string) spelling {
	if read == "comma" {
		places := random.IntN(4)
		text := strconv.FormatFloat(1+998*random.Float64(), 'f', places, 64)
		return spelling{strings.Replace(text, ".", ",", 1), text, places == 3}
	}
	day, month := 1+random.IntN(18), 1+random.IntN(12)
	return spelling{fmt.Sprintf("%02d/%02d/2027", day, month), fmt.Sprintf("%02d/%02d/2027", month, day), day <= 12 && day != month}
}

// The model knows in which notation each value was written. A column in the other one must fail if a value would be
// misread and more values show that than one typing error hides. A column in the configured one passes with one typing
// error, unless that is its only evidence and a value is ambiguous.
func TestGeneratedColumns(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	for range 5000 {
		read, inOther, hasTypo := []string{"comma", "dd/MM/yyyy"}[random.IntN(2)], random.IntN(2) == 0, random.IntN(2) == 0
		var cells []string
		var evident, typos, ambiguous int
		for range 1 + random.IntN(1+random.IntN(30)) {
			value := randomSpelling(random, read)
			isEvident := !value.ambiguous && value.own != value.other
			isTypo := isEvident && hasTypo && typos == 0
			cells = append(cells, map[bool]string{false: value.own, true: value.other}[inOther != isTypo])
			switch {
			case isTypo:
				typos++
			case isEvident:
				evident++
			case value.ambiguous:
				ambiguous++
			}
		}
		random.Shuffle(len(cells), func(i, j int) { cells[i], cells[j] = cells[j], cells[i] })
		want := ambiguous > 0 && evident < typos
		if inOther {
			want = ambiguous > 0 && evident > typos || typos == 0 && evident > 1
		}
		if got, _ := conflicts([]string{read}, strings.Join(cells, " ")); (got != "") != want {
			t.Fatalf("%s, %v: got the conflicts %q; want a failure: %t", read, cells, got, want)
		}
	}
}

// FuzzClassifier checks that the two notations of a pair draw opposite conclusions.
func FuzzClassifier(f *testing.F) {
	for _, seed := range []string{"3.125", "1.249,00", "−1'000.5e3", "03/15/2027", "15/03/2027 10:00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		for read, opposite := range map[string]string{"comma": "point", "dd/MM/yyyy": "MM/dd/yyyy"} {
			if notation.ClassifierOf(read)(value) == notation.Configured && notation.ClassifierOf(opposite)(value) != notation.Other {
				t.Errorf("%q confirms %s, but does not contradict %s", value, read, opposite)
			}
		}
		if classify := notation.ClassifierOf(value); classify != nil {
			classify("03/04/2027")
		}
	})
}
