package layout

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
)

// randomLayout has orders with items between a header and a trailer. Each level has totals.
func randomLayout(random *rand.Rand, isFixed bool) *Layout {
	width := func(least int) int { return map[bool]int{true: least + random.IntN(4)}[isFixed] }
	number := func(name string, least int, total *model.LineTotal) model.Column {
		return model.Column{Name: name, Width: width(least), Sign: []string{"", "trailing"}[random.IntN(2)], Total: total}
	}
	amount := number("amount", 23, nil)
	amount.Decimals, amount.Fill = new(random.IntN(4)), map[bool]string{true: []string{"", " "}[random.IntN(2)]}[isFixed]
	item := []model.Column{{Name: "text", Width: width(6)}, {Width: width(1)}, amount}
	random.Shuffle(len(item), func(i, j int) { item[i], item[j] = item[j], item[i] })
	sum := &model.LineTotal{Op: "sum", From: []string{"item.amount"}}
	return New([]model.Line{
		{Name: "head", Starts: "H", Once: true, Columns: []model.Column{number("lines", 4, &model.LineTotal{Op: "count"})}},
		{Name: "order", Starts: "10", Columns: []model.Column{number("sum", 26, sum), {Name: "text", Width: width(6)}}},
		{Name: "item", Starts: "2", Under: "order", Columns: item},
		{Name: "close", Starts: "80", Under: "order", Once: true, Columns: []model.Column{number("items", 3, &model.LineTotal{Op: "count", From: []string{"item"}})}},
		{Name: "end", Starts: "END", Once: true, Columns: []model.Column{number("sum", 27, sum)}},
	})
}

// randomFile returns a file, and for each item its text, its amount, the text of its order and the items of that.
func randomFile(t *testing.T, random *rand.Rand, l *Layout, isFixed bool) (lines, items []string) {
	t.Helper()
	text := func() string { return []string{"", "a", "Ünï", `"x",y`, "0 1", "語"}[random.IntN(6)] }
	w, places := l.NewWriter(Writing{IsFixed: isFixed}), *l.Find("item").Column("amount").Decimals
	var body []Row
	for range random.IntN(4) {
		var list []any
		order, count := text(), random.IntN(4)
		for range count {
			digits := fmt.Sprintf("%04d", 1+random.Uint64N([]uint64{20, 1e6, 1e19}[random.IntN(3)]))
			whole := "0" + digits[:len(digits)-places]
			amount := []string{"", "-"}[random.IntN(2)] + strings.TrimLeft(whole[:len(whole)-1], "0") + whole[len(whole)-1:]
			amount = strings.TrimSuffix(amount+"."+digits[len(digits)-places:], ".")
			own := text()
			list, items = append(list, value.Of("text", own, "amount", amount)), append(items, fmt.Sprintf("%s|%s|%s|%d", own, amount, order, count))
		}
		rows, err := w.Body(value.Of("order", value.Of("text", order, "item", list)))
		body = append(body, rows...)
		if err != nil {
			t.Fatal(err)
		}
	}
	head, tail, err := w.Ends(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range slices.Concat(head, body, tail) {
		line := strings.Join(row.Cells, "") + "\n"
		if !isFixed {
			line = string(new(library.CSVFormat).AppendRow(nil, row.Cells))
		}
		lines = append(lines, line)
	}
	return lines, items
}

func readItems(l *Layout, isFixed bool, text string) (items []string, _ error) {
	reading := Reading{Format: map[bool]string{true: "fixed", false: "csv"}[isFixed], Records: "item", Parent: parent.Settings{Used: [][]string{{"text", "close"}}}}
	format, options := l.Lines(reading), records.Options{CSV: library.CSVOptions{Delimiter: ','}}
	if err := format.Verify(strings.NewReader(text), options); err != nil {
		return nil, err
	}
	reader, err := format.Read(strings.NewReader(text), options)
	for err == nil {
		var r records.Record
		if r, err = reader.Next(); err == nil {
			at := func(names ...string) string { return value.AsString(value.Get(r.Value, names...)) }
			items = append(items, strings.Join([]string{at("text"), at("amount"), at("$parent", "text"), strings.Trim(at("$parent", "close", "items"), "+")}, "|"))
		}
	}
	if errors.Is(err, io.EOF) {
		return items, nil
	}
	return nil, fmt.Errorf("after the first pass: %w", err)
}

func TestRoundTrip(t *testing.T) {
	random := testkit.Rand(t)
	for i := range 500 {
		isFixed := i%3 > 0
		l := randomLayout(random, isFixed)
		lines, want := randomFile(t, random, l, isFixed)
		text := strings.Join(lines, "")
		trimmed := make([]string, len(lines))
		for i, line := range lines {
			trimmed[i] = strings.TrimRight(line, " \n")
		}
		for _, saved := range []string{text, "\ufeff" + strings.Join(trimmed, "\r\n"), text + "\n\x1a"} {
			got, err := readItems(l, isFixed, saved)
			if isShiftSuspected := err != nil && saved[0] != 'H' && strings.Contains(err.Error(), "padded by bytes"); isShiftSuspected {
				continue // a trimmed line can have as many bytes as its kind has positions
			}
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("%q: got %q, %v; want %q", saved, got, err, want)
			}
		}
		for i := range lines {
			for _, damaged := range [][]string{lines[:i], slices.Delete(slices.Clone(lines), i, i+1), slices.Insert(slices.Clone(lines), i, lines[i])} {
				if _, err := readItems(l, isFixed, strings.Join(damaged, "")); err == nil || !strings.HasPrefix(err.Error(), "line ") {
					t.Fatalf("%q: got %v, want an error by line", damaged, err)
				}
			}
		}
	}
}

func TestNumbers(t *testing.T) {
	for _, c := range []struct {
		text, sign string
		places     int
		want       string
	}{
		{"00125", "", 2, "1.25"},
		{"5", "", 3, "0.005"},
		{"-  125", "", 0, "-125"},
		{"+000", "", 1, "0.0"},
		{"-000", "", 0, "0"},
		{"12.5", "", 2, "12.5"},
		{"125-", "trailing", 1, "-12.5"},
		{"125", "trailing", 1, "12.5"},
		{"125-", "", 1, ""},
		{"-125", "trailing", 1, ""},
		{"1 250", "", 2, ""},
		{"1e3", "", 2, ""},
		{"12,5", "", 2, ""},
		{"12{", "", 2, ""},
		{"-", "", 0, ""},
		{".", "", 0, ""},
	} {
		column := Column{Column: model.Column{Sign: c.sign}, places: c.places}
		if got, ok := column.readNumber(c.text, '.'); got != c.want || ok != (c.want != "") {
			t.Errorf("%+v: got %q, %t", c, got, ok)
		}
	}
}

func FuzzLines(f *testing.F) {
	f.Add(uint64(1), "H0002\nEND000000000000000000000000000\n")
	f.Add(uint64(2), "H,5\n10,1,a\n2,,1,1\n80,1\nEND,1\n")
	f.Fuzz(func(t *testing.T, seed uint64, text string) {
		isFixed := seed%2 == 1
		if _, err := readItems(randomLayout(rand.New(rand.NewPCG(seed, 1)), isFixed), isFixed, text); err != nil && strings.HasPrefix(err.Error(), "after") {
			t.Error(err)
		}
	})
}
