package integration_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
)

// valueState is the state of a value in the model. Of the inputs of an empty result, the highest state applies.
type valueState int

const (
	statePresent valueState = iota
	stateEmpty
	stateNull // of JSON or SQL
	stateNil  // of HL7 or XML
	stateAbsent
)

// statesRecords exceeds the size from which a batch shares statements.
const statesRecords = 80

type stateValue struct {
	state valueState
	text  string
}

// stateRecord has the values of the fields a and b.
type stateRecord [2]stateValue

// stateSource writes records in one format.
type stateSource struct {
	settings, steps, paths string // paths are those of the key, a and b
	states                 []valueState
	// spell returns a field. Without it, the fields are rows of the table facts.
	spell           func(name string, v stateValue) string
	head, row, tail string
}

func spellAs(present, empty, null, absent string) func(string, stateValue) string {
	return func(name string, v stateValue) string {
		return strings.NewReplacer("NAME", name, "TEXT", v.text).Replace([]string{present, empty, null, null, absent}[v.state])
	}
}

func stateSources() map[string]stateSource {
	const (
		file     = "channel: {transport: file, connection: inbox}, "
		optional = ", fields: [id, {path: a, optional: true}, {path: b, optional: true}]"
		plain    = "id a b"
	)
	cell, inJSON := spellAs("TEXT", " ", "", ""), spellAs(`,"NAME":"TEXT"`, `,"NAME":""`, `,"NAME":null`, "")
	text, ofJSON := []valueState{stateEmpty}, []valueState{stateEmpty, stateNull, stateAbsent}
	return map[string]stateSource{
		"csv":   {settings: file + "format: csv", paths: plain, states: text, spell: cell, head: "id;a;b\n", row: "%s;%s;%s\n"},
		"fixed": {settings: file + "format: fixed, columns: 'id:5,a:8,b:8'", paths: plain, states: text, spell: cell, row: "%-5s%-8s%-8s\n"},
		"jsonl": {settings: file + "format: jsonl" + optional, paths: plain, states: ofJSON, spell: inJSON, row: `{"id":"%s"%s%s}` + "\n"},
		"group": {settings: file + "format: jsonl" + optional, steps: "{group: {by: [id]}}", paths: plain, states: ofJSON, spell: inJSON, row: `{"id":"%s"%s%s}` + "\n"},
		"xml": {
			settings: file + "format: xml, records: 'all.one[]'" + optional, paths: plain, states: []valueState{stateEmpty, stateNil, stateAbsent},
			spell: spellAs("<NAME>TEXT</NAME>", "<NAME/>", `<NAME i:nil="true"/>`, ""),
			head:  `<all xmlns:i="http://www.w3.org/2001/XMLSchema-instance">`, row: "<one><id>%s</id>%s%s</one>\n", tail: "</all>",
		},
		"hl7": {
			settings: file + "format: hl7, fields: [{path: ZAA-1.2, optional: true}, {path: ZBB-1, optional: true}]", paths: "PID-3 ZAA-1.2 ZBB-1", states: []valueState{stateEmpty, stateNil, stateAbsent},
			spell: func(name string, v stateValue) string {
				if name == "a" {
					return spellAs("ZAA|x^TEXT\r", "ZAA|x\r", "ZAA|\"\"\r", "")(name, v)
				}
				return spellAs("ZBB|TEXT\r", "ZBB|\r", "ZBB|\"\"\r", "")(name, v)
			},
			row: "MSH|^~\\&|A|B|C|D|20270301||ADT^A08|%[1]s|P|2.5\rPID|1||%[1]s\r%s%s",
		},
		"query": {settings: "job: {}, query: {connection: source, sql: 'SELECT id, a, b FROM facts ORDER BY id'}", paths: plain, states: []valueState{stateEmpty, stateNull}},
		"lookup": {
			settings: "job: {}, query: {connection: source, sql: 'SELECT id FROM facts ORDER BY id'}", paths: "id $x.a $y.b", states: ofJSON,
			steps: `{name: x, lookup: {on_missing: empty, query: {connection: source, sql: "SELECT a FROM facts WHERE id = :id AND COALESCE(a, '') <> '-'", params: {id: id}}}},
				{name: y, lookup: {on_missing: empty, query: {connection: source, sql: "SELECT b FROM facts WHERE id = :id AND COALESCE(b, '') <> '-'", params: {id: id}}}}`,
		},
	}
}

// stateRoute is a way from the fields a and b to a column.
type stateRoute struct {
	column, value string
	of            func(a, b stateValue) stateValue
}

var stateRoutes = []stateRoute{
	{"copied", "@a", func(a, _ stateValue) stateValue { return a }},
	{"preset", "@b", func(_, b stateValue) stateValue { return b }}, // its column has a default
	{"raised", "{op: upper, args: [@a]}", func(a, _ stateValue) stateValue { return stateValue{a.state, strings.ToUpper(a.text)} }},
	{"joined", "$joined", func(a, b stateValue) stateValue {
		if text := a.text + b.text; text != "" {
			return stateValue{text: text}
		}
		return stateValue{state: max(a.state, b.state)}
	}},
	{"chosen", "$chosen", func(a, b stateValue) stateValue {
		if a.state == statePresent {
			return b
		}
		return stateValue{state: stateNil}
	}},
	{"filled", "{from: @a, default: none}", func(a, _ stateValue) stateValue {
		if a.state == statePresent {
			return a
		}
		return stateValue{text: "none"}
	}},
}

const stateSteps = `{name: low, compute: {op: lower, args: [@b]}}, {name: joined, compute: {template: '{#a}{$low}'}},
	{name: chosen, compute: {op: if, if: {field: @a, is: not_empty}, args: [$low, {constant: null}]}}`

// stateTable is a table target. It stores NULL for the states that erase, and retains its value for the others.
type stateTable struct {
	name, settings string
	erases         []valueState
}

var stateTables = []stateTable{
	{"usual", "mode: upsert", []valueState{stateNull, stateNil}},
	{"retaining", "mode: upsert, on_empty: retain", []valueState{stateNil}},
	{"erasing", "mode: upsert, on_empty: erase", []valueState{stateEmpty, stateNull, stateNil}},
	{"updated", "mode: update", []valueState{stateNull, stateNil}},
	{"mirrored", "mode: mirror", []valueState{stateEmpty, stateNull, stateNil, stateAbsent}},
}

// stateDocument is a file target, with the text of a field in each state.
type stateDocument struct {
	name, settings, options string
	spell                   func(string, stateValue) string
	head, row, tail         string
}

func stateDocuments() []stateDocument {
	const present, null, row = `,"NAME":"TEXT"`, `,"NAME":null`, `{"id":"%s"%s}` + "\n"
	return []stateDocument{
		{name: "omit.jsonl", settings: "format: jsonl", spell: spellAs(present, "", null, ""), row: row},
		{name: "null.jsonl", settings: "format: jsonl", options: ", on_empty: null", spell: spellAs(present, null, null, ""), row: row},
		{name: "text.jsonl", settings: "format: jsonl", options: ", on_empty: text", spell: spellAs(present, `,"NAME":""`, null, ""), row: row},
		{name: "rows.csv", settings: "format: csv, for: program, header: false", spell: spellAs(",TEXT", ",", ",", ","), row: "%s%s\n"},
		{
			name: "nil.xml", settings: "format: xml", head: `<?xml version="1.0" encoding="UTF-8"?>` + "\n<records>\n", row: "<record><id>%s</id>%s</record>\n", tail: "</records>\n",
			spell: spellAs("<NAME>TEXT</NAME>", "", `<NAME xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:nil="true"/>`, ""),
		},
	}
}

// TestThreeStates sends seeded records from each source through each route to each target, and compares with a model.
func TestThreeStates(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	pool := newCasePool(t)
	for name, source := range stateSources() {
		for i, kind := range []string{"sqlite", "postgres", "mariadb"} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				t.Parallel()
				folder := caseFolder(t.TempDir())
				spec := kittest.Must(json.Marshal(source.caseOf(rand.New(rand.NewPCG(uint64(i), uint64(len(source.settings)))))))(t)
				for file, text := range map[string]string{"integration.yaml": source.integration(), "case.yaml": string(spec)} {
					if err := os.WriteFile(folder.path(file), []byte(text), 0o600); err != nil {
						t.Fatal(err)
					}
				}
				runCase(t, pool, folder, kind, nil)
			})
		}
	}
}

func (s stateSource) integration() string {
	fields := func(options string) string {
		list := "{to: id, value: @id}"
		for _, route := range stateRoutes {
			list += fmt.Sprintf(", {to: %s, value: %s%s}", route.column, route.value, options)
		}
		return list
	}
	var targets []string
	for _, table := range stateTables {
		targets = append(targets, fmt.Sprintf("{name: %s, connection: db, sql: {driver: sqlite, table: %[1]s, key: id, %s}, fields: [%s]}", table.name, table.settings, fields("")))
	}
	for _, d := range stateDocuments() {
		targets = append(targets, fmt.Sprintf("{name: %s, connection: out, file: {name: %[1]s, if_exists: replace, %s}, fields: [%s]}", d.name, d.settings, fields(d.options)))
	}
	steps, paths := strings.TrimPrefix(s.steps+", "+stateSteps, ", "), strings.Fields(s.paths)
	text := fmt.Sprintf("{version: 1, name: states, source: {%s}, steps: [%s], targets: [%s]}", s.settings, steps, strings.Join(targets, ", "))
	return strings.NewReplacer("@id", paths[0], "@a", paths[1], "#a", paths[1], "@b", paths[2], "\n", " ", "\t", "").Replace(text)
}

func stateKey(i int) string { return fmt.Sprintf("k%03d", i) }

// caseOf returns a case with two runs. Its tables start with half of the keys, except that an update needs all.
func (s stateSource) caseOf(r *rand.Rand) map[string]any {
	var setup []string
	stored := map[string][][]any{}
	for _, table := range stateTables {
		setup = append(setup, "CREATE TABLE "+table.name+
			" (id varchar(8) PRIMARY KEY, copied text, preset varchar(20) DEFAULT 'preset', raised text, joined text, chosen text, filled text NOT NULL)")
		var values []string
		for i := range statesRecords {
			row := []any{stateKey(i), nil, "preset", nil, nil, nil, nil}
			if i%2 == 0 || table.name == "updated" {
				row = []any{stateKey(i), "old", "old", "old", "old", "old", "old"}
				values = append(values, "('"+stateKey(i)+"'"+strings.Repeat(", 'old'", len(stateRoutes))+")")
			}
			stored[table.name] = append(stored[table.name], row)
		}
		setup = append(setup, "INSERT INTO "+table.name+" VALUES "+strings.Join(values, ", "))
	}
	spec := map[string]any{"about": "seeded", "setup": setup, "runs": []any{s.runOf(r, stored), s.runOf(r, stored)}}
	if s.spell == nil {
		spec["source_setup"] = "CREATE TABLE facts (id varchar(8), a varchar(20), b varchar(20))"
	}
	return spec
}

// runOf returns a run with random records, and applies them to the stored rows.
func (s stateSource) runOf(r *rand.Rand, stored map[string][][]any) map[string]any {
	records := make([]stateRecord, statesRecords)
	for i := range records {
		for j := range records[i] {
			records[i][j] = stateValue{text: fmt.Sprintf("v%d", r.IntN(1000))}
			if r.IntN(3) > 0 {
				records[i][j] = stateValue{state: s.states[r.IntN(len(s.states))]}
			}
		}
	}
	rows, files := map[string]any{}, map[string]string{}
	for _, table := range stateTables {
		for i, record := range records {
			stored[table.name][i] = table.write(stored[table.name][i], record)
		}
		rows[table.name] = slices.Clone(stored[table.name])
	}
	for _, d := range stateDocuments() {
		files[d.name] = d.content(records)
	}
	run := map[string]any{"counts": map[string]int{"written": statesRecords}, "rows": rows, "files": files}
	s.addInput(run, records)
	return run
}

func (t stateTable) write(stored []any, record stateRecord) []any {
	row := slices.Clone(stored)
	for i, route := range stateRoutes {
		switch v := route.of(record[0], record[1]); {
		case v.state == statePresent:
			row[i+1] = v.text
		case slices.Contains(t.erases, v.state):
			row[i+1] = nil
		}
	}
	return row
}

func (d stateDocument) content(records []stateRecord) string {
	text := d.head
	for i, record := range records {
		fields := ""
		for _, route := range stateRoutes {
			fields += d.spell(route.column, route.of(record[0], record[1]))
		}
		text += fmt.Sprintf(d.row, stateKey(i), fields)
	}
	return text + d.tail
}

func (s stateSource) addInput(run map[string]any, records []stateRecord) {
	spell, row := s.spell, s.row
	if spell == nil {
		spell, row = spellAs("'TEXT'", "''", "NULL", "'-'"), "('%s', %s, %s)"
	}
	var rows []string
	for i, record := range records {
		rows = append(rows, fmt.Sprintf(row, stateKey(i), spell("a", record[0]), spell("b", record[1])))
	}
	if s.spell == nil {
		run["source_before"] = []string{"DELETE FROM facts", "INSERT INTO facts VALUES " + strings.Join(rows, ", ")}
	} else {
		run["input"] = s.head + strings.Join(rows, "") + s.tail
	}
}
