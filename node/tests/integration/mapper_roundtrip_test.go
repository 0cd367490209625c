package integration_test

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
)

// A record has its ID, the number of its target, and a value for one of that target's columns, so that a rejection
// affects only this value. The columns are split among targets because a preview shows 100 results of each.
const columnsPerTarget = 5

// probe is a value for a column. Its index is the record's ID.
type probe struct {
	column int
	text   string
	valid  bool
}

// TestRoundTrip checks that a value is equal in the source, the preview and the database, or else is rejected.
func TestRoundTrip(t *testing.T) {
	t.Parallel()
	for driver, own := range ownTypes {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			b, random, types := newBuilder(t, driver), testkit.Rand(t), slices.Concat(commonTypes, own)
			if driver == "postgres" {
				b.sql(t, "CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN amount AS numeric(12,2)")
			}
			t.Run("report", func(t *testing.T) { checkReport(t, b) })
			rounds, generated := 1, 4
			if testkit.In(testkit.Chaos) {
				rounds, generated = 3, 12
			}
			for _, format := range sourceFormats {
				t.Run(format.source.Format, func(t *testing.T) {
					testkit.NoRerun(t)
					trip := roundTrip{builder: b, types: types, format: format}
					trip.deploy(t)
					for range rounds {
						trip.check(t, probesFor(types, random, generated))
					}
				})
			}
		})
	}
}

func probesFor(types []columnType, random *rand.Rand, generated int) []probe {
	var probes []probe
	for i, c := range types {
		for n, text := range strings.Split(strings.TrimSuffix(c.valid+"|"+c.edges, "|"), "|") {
			probes = append(probes, probe{i, text, n <= strings.Count(c.valid, "|")})
		}
		for range generated {
			probes = append(probes, probe{i, c.generate(random), c.declared == "text"})
		}
	}
	return probes
}

type roundTrip struct {
	*builder
	types  []columnType
	format sourceFormat
	model  model.Model
}

func (r *roundTrip) deploy(t *testing.T) {
	t.Helper()
	m := r.newModel(t, "from"+r.format.source.Format, r.format.source)
	declarations := join(r.types, ", ", func(n int, c columnType) string { return fmt.Sprintf("c%d %s", n, c.declared) })
	r.sql(t, fmt.Sprintf("CREATE TABLE %s (id integer, %s)%s", m.Name, declarations, map[string]string{"mysql": " CHARSET utf8mb4"}[r.driver]))
	for i := range columnsPerTarget + 2 {
		m.Source.Fields = append(m.Source.Fields, model.SourceField{Path: r.format.path(i + 1)})
	}
	table := r.describe(t, m).Targets[0]
	table.Fields[0].Value, m.Targets = &model.Value{From: r.format.path(1)}, nil
	for fields := range slices.Chunk(table.Fields[1:], columnsPerTarget) {
		for i := range fields {
			fields[i].Value = &model.Value{From: r.format.path(i + 3)}
			fields[i].Round = nil // the editor proposes to round times, which changes them on purpose
		}
		target, number := table, strconv.Itoa(len(m.Targets))
		target.Name, target.Fields = "part"+number, append(fields, table.Fields[0])
		target.When = &model.Condition{Field: r.format.path(2), Is: "equal", Value: number}
		m.Targets = append(m.Targets, target)
	}
	r.save(t, m, "")
	r.model = m
}

func (r *roundTrip) check(t *testing.T, probes []probe) {
	t.Helper()
	zone, err := time.LoadLocation(berlin)
	kittest.Check(t, err)
	var rows [][]cell
	for id, p := range probes {
		row := make([]cell, columnsPerTarget+2)
		row[0].text, row[1].text = strconv.Itoa(id), strconv.Itoa(p.column/columnsPerTarget)
		row[2+p.column%columnsPerTarget] = cell{p.text, r.types[p.column].kind}
		rows = append(rows, row)
	}
	content := r.format.write(rows)
	shown, run := r.shown(t, content), r.deliver(t, r.model, content)
	stored := r.takeRows(t)
	if want := (integrationapi.Counts{Read: int64(len(probes)), Written: int64(len(stored)), Rejected: int64(len(probes) - len(stored))}); run.Counts != want || run.Error != "" {
		t.Fatalf("got the run %+v; want %+v", run, want)
	}
	for i, p := range probes {
		id, c := strconv.Itoa(i), r.types[p.column]
		value, isStored := stored[id]
		correct := c.same(p.text, value, zone) && c.same(shown[id], value, zone)
		if !isStored {
			onlyDatabaseChecks := c.declared == "mood" || c.declared == "json" && c.kind == "text"
			correct = !p.valid && (shown[id] == "" || onlyDatabaseChecks)
		} else if c.kind == "token" || r.driver != "sqlite" && strings.HasPrefix(c.declared, "decimal") {
			correct = correct && shown[id] == value
		}
		if !correct {
			t.Errorf("%s: the source has %q, the preview %q, and the database %q", c.declared, p.text, shown[id], value)
		}
	}
}

// shown returns the preview's values by ID.
func (r *roundTrip) shown(t *testing.T, content string) map[string]string {
	t.Helper()
	values := map[string]string{}
	for _, target := range r.preview(t, r.model, content).Data.Targets {
		for _, record := range target.Records {
			var row map[string]any
			kittest.Check(t, decodeExact(string(record), &row))
			for name, value := range row {
				if name != "id" && value != nil {
					values[fmt.Sprint(row["id"])] += fmt.Sprint(value)
				}
			}
		}
	}
	return values
}

// takeRows returns the table's values by ID, and empties it.
func (r *roundTrip) takeRows(t *testing.T) map[string]string {
	t.Helper()
	inHex := map[string]string{"postgres": "encode(convert_to(CAST(%s AS text), 'UTF8'), 'hex')", "mysql": "hex(CAST(%s AS char))", "sqlite": "nullif(hex(%s), '')"}[r.driver]
	columns := join(r.types, ", ", func(n int, c columnType) string {
		return fmt.Sprintf(inHex, strings.ReplaceAll(cmp.Or(c.selected, "@"), "@", fmt.Sprint("c", n)))
	})
	values := map[string]string{}
	for line := range strings.Lines(r.sql(t, fmt.Sprintf("SELECT id, coalesce(%s, '') FROM %s", columns, r.model.Name))) {
		id, encoded, _ := strings.Cut(strings.TrimSpace(strings.Replace(line, "\t", "|", 1)), "|")
		value, err := hex.DecodeString(encoded)
		kittest.Check(t, err)
		values[id] += string(value)
	}
	r.sql(t, "DELETE FROM "+r.model.Name)
	return values
}
