package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"signalbox.internal/build/testkit"
)

const notRun = "not run"

// row is a line of the bench tier's table.
type row struct {
	test   string
	cells  [6]string // see testkit.RowMarker
	cached bool
}

func (r row) verdict() string { return r.cells[len(r.cells)-1] }

func (r row) heading() string {
	if r.cached {
		return r.test + " (reused from an earlier run)"
	}
	return r.test
}

// belongsTo reports whether a test or one of its subtests logged the row.
func (r row) belongsTo(test string) bool { return strings.HasPrefix(r.test+"/", test+"/") }

func (r *report) violatedBound(test string) bool {
	return slices.ContainsFunc(r.rows, func(one row) bool { return one.verdict() == testkit.Failed && one.belongsTo(test) })
}

// collect adds the measurements that a test logged, whether or not it passed.
func (r *report) collect(test *result) {
	for line := range strings.Lines(strings.Join(test.output, "")) {
		_, text, _ := strings.Cut(line, testkit.RowMarker)
		if cells := strings.Split(strings.TrimSpace(text), testkit.RowSeparator); len(cells) == len(row{}.cells) {
			r.rows = append(r.rows, row{test: test.name(), cells: [6]string(cells), cached: test.cached})
		}
	}
}

// tableRows returns the measurements, and a row for each test that was skipped or failed without violating a bound.
func (r *report) tableRows() []row {
	rows := slices.Clone(r.rows)
	for _, reason := range slices.Sorted(maps.Keys(r.skipped)) {
		for _, name := range r.skipped[reason] {
			rows = append(rows, row{test: name, cells: [6]string{"skipped, see above", "-", "-", "-", "-", notRun}})
		}
	}
	for _, e := range r.failed {
		if !r.violatedBound(e.name) {
			rows = append(rows, row{test: e.name, cells: [6]string{"error, see above", "-", "-", "-", "-", testkit.Failed}})
		}
	}
	return rows
}

// printTable writes the rows under the names of their tests, then the number of each verdict.
func (r *report) printTable(out io.Writer) {
	rows := r.tableRows()
	var aligned strings.Builder
	columns := tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0)
	fmt.Fprintln(columns, "WORK\tRESULT\tBASELINE\tTARGET\tBOUND\tVERDICT")
	for _, one := range rows {
		fmt.Fprintln(columns, "  "+strings.Join(one.cells[:], "\t"))
	}
	_ = columns.Flush() // a strings.Builder cannot fail

	// Test names are inserted after the alignment, so that they do not widen the first column.
	lines, count := strings.Split(aligned.String(), "\n"), map[string]int{}
	fmt.Fprintf(out, "\n%s\n", lines[0])
	for i, one := range rows {
		if i == 0 || one.test != rows[i-1].test {
			fmt.Fprintln(out, one.heading())
		}
		fmt.Fprintln(out, lines[i+1])
		count[one.verdict()]++
	}
	fmt.Fprintf(out, "targets: %d met, %d missed within their bounds, %d failed, %d not run\n",
		count[testkit.Met], count[testkit.Missed], count[testkit.Failed], count[notRun])
}
