package integration_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

type object = map[string]any

// keyed returns a record for each value of the column k.
func keyed(values ...any) (records []object) {
	for _, value := range values {
		records = append(records, object{"key": object{"k": value}})
	}
	return records
}

// compareLookups checks that each record has the same outcome in a batch as alone. It returns the outcomes, and the
// batch's number of queries.
func (s *site) compareLookups(db database, table string, records []object, settings object) (results []string, queries int) {
	s.t.Helper()
	settings["records"] = records
	settings["table"] = object{"connection": "db", "driver": db.driver, "table": table, "columns": settings["columns"]}
	if settings["columns"] == nil {
		delete(settings["table"].(object), "columns")
	}
	answer := s.Do("POST", "/lookups", kittest.JSON(s.t, settings), "Content-Type", "application/json")
	var got struct {
		Results, Alone []string
		Queries        int
	}
	if err := json.Unmarshal([]byte(answer.Body), &got); err != nil || len(got.Results) != len(records) {
		s.t.Fatalf("%s: got %.500s", table, answer.Body)
	}
	for i, record := range records {
		s.equal(fmt.Sprintf("%s, %v in a batch and alone", table, record), got.Results[i], got.Alone[i])
	}
	return got.Results, got.Queries
}

// keyColumns lists for each driver the types of a key, each with the values of its rows.
var keyColumns = map[string]map[string]string{
	"postgres": {
		"text": textRows, "varchar(3)": textRows, "char(3)": textRows, "text COLLATE \"C\"": textRows, "bigint": integerRows, "numeric(5,2)": decimalRows,
		"amount": decimalRows, "real": decimalRows, "date": dateRows, "timestamp": timeRows, "timestamptz": timeRows, "boolean": "(true), (false)",
		"uuid": "('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11')", "integer[]": "('{7}')",
	},
	"mysql": {
		"varchar(3)": textRows, "char(3)": textRows, "varchar(3) COLLATE utf8mb4_bin": textRows, "varchar(3) CHARACTER SET latin1": textRows, "varbinary(3)": textRows,
		"bigint": integerRows, "decimal(5,2)": decimalRows, "double": decimalRows, "date": dateRows, "datetime": timeRows, "enum('abc', '7')": "('abc'), ('7')",
	},
	"sqlite": {
		"text": textRows, "text COLLATE NOCASE": textRows, "text COLLATE RTRIM": textRows, "": textRows + ", (7)", "integer": integerRows,
		"numeric(5,2)": decimalRows, "real": decimalRows, "date": dateRows, "datetime": timeRows,
	},
}

const (
	textRows    = `('abc'), ('x'), ('X'), ('7'), ('007'), ('ä'), ('a"b'), ('d'), ('d'), (''), (NULL)`
	integerRows = "(0), (1), (7), (8), (8), (9007199254740993), (NULL)"
	decimalRows = "(7), (1.5), (1.26)"
	dateRows    = "('2027-03-01'), ('2027-03-02')"
	timeRows    = "('2027-03-01 00:00:00'), ('2027-03-01 10:00:00')"
)

// The database decides in a batch as it does for a single key.
func lookUpInBatches(s *site, db database) {
	s.Deploy("lookups", s.read("testdata", "lookups.ts"))
	s.Apply("{kind: channel, name: lookups, spec: {method: POST, path: /lookups, service: lookups}}")
	if db.driver == "postgres" {
		s.exec(db, "CREATE DOMAIN amount AS numeric(5,2)")
	}
	keys := keyed("abc", "ABC", "abc ", "abcd", "x", "Ä", "a", `a"b`, `a\b`, "a\nb", "NULL", "{7}", "d", "", nil, "7", "007", " 7", "7a", "7.0", 7, "8", true, "1.5", "1.50", 1.5, "1.255", "12e-1", "99999999999999999999",
		"9007199254740993", "9007199254740992", "2027-03-01", "2027-3-2", "2027-02-30", "2027-03-01 10:00:00", "2027-03-01T10:00:00Z", "2027-03-01T12:00:00+02:00",
		"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "abc")
	tables := 0
	for typ, rows := range keyColumns[db.driver] {
		tables++
		table := fmt.Sprint("keys_", tables)
		s.exec(db, fmt.Sprintf("CREATE TABLE %s (k %s, n integer DEFAULT 1)", table, typ), fmt.Sprintf("INSERT INTO %s (k) VALUES %s", table, rows))
		compare := func(s *site) {
			results, queries := s.compareLookups(db, table, keys, object{})
			if !strings.Contains(strings.Join(results, ""), "$row") {
				s.t.Errorf("no key has a match: %q", results)
			}
			if (db.driver != "postgres" || typ == "text") && queries > len(keys)/3 { // PostgreSQL rejects many of the keys
				s.t.Errorf("got %d queries for %d keys", queries, len(keys))
			}
		}
		s.sub(typ, compare)
		if db.driver != "postgres" { // an index can convert a key differently
			s.exec(db, fmt.Sprintf("CREATE INDEX %s_k ON %[1]s (k)", table))
			s.sub(typ+" with an index", compare)
		}
		if db.driver == "sqlite" {
			s.sub(typ+" after many keys", func(s *site) { lookUpAfterManyKeys(s, db, table, keys) })
		}
	}
	lookUpManyKeys(s, db)
}

// After 1,000 keys, SQLite joins the others with the table's index.
func lookUpAfterManyKeys(s *site, db database, table string, keys []object) {
	var first []object
	for i := range 1000 {
		first = append(first, keyed(1000+i)...)
	}
	records := []object{{"lines": first}}
	for _, key := range keys {
		records = append(records, object{"lines": []object{key}})
	}
	_, queries := s.compareLookups(db, table, records, object{"options": object{"each": []any{"lines", 0}, "onMissing": "empty"}})
	if queries > len(keys)/3 {
		s.t.Errorf("got %d queries", queries)
	}
}

func lookUpManyKeys(s *site, db database) {
	s.exec(db, "CREATE TABLE components (k integer, plant varchar(5), name varchar(9))",
		"INSERT INTO components VALUES "+numbered(3000, "(0, 'all', 'many %d')", ","), "INSERT INTO components VALUES "+numbered(600, "(%d, 'P%[1]d', 'part %[1]d')", ","))
	var many, pairs, lists []object
	for i := range 600 {
		many = append(many, keyed(fmt.Sprint(i+5))...)
	}
	for i := 1; i <= 20; i++ {
		pairs = append(pairs, object{"key": object{"k": fmt.Sprint(i), "plant": fmt.Sprint("P", i|1)}})
		lists = append(lists, object{"lines": keyed(i, 590+i, i+1)})
	}
	lists = append(lists, object{}, object{"lines": append(keyed(1), object{})}, object{"lines": append(keyed(999), object{})}, object{"lines": keyed(2)})
	hot, each := slices.Concat(keyed("0"), many[:20]), []any{"lines", 0}
	for name, c := range map[string]struct {
		records  []object
		settings object
		queries  int
	}{
		"many keys":          {many, object{"columns": []string{"name"}}, map[string]int{"postgres": 2, "mysql": 3, "sqlite": 2}[db.driver]},
		"one key":            {keyed("5", "5", "5", "5"), object{}, 1},
		"several columns":    {pairs, object{"options": object{"onMissing": "empty"}}, 1},
		"very many matches":  {hot, object{}, 2},
		"first match":        {hot, object{"options": object{"onSeveral": "first"}}, 3},
		"elements":           {lists, object{"options": object{"each": each}}, 1},
		"elements that skip": {lists, object{"options": object{"each": each, "onMissing": "skip"}}, 1},
		"before a group":     {pairs, object{"grouped": true, "options": object{"onMissing": "skip"}}, 1},
	} {
		s.sub(name, func(s *site) {
			_, queries := s.compareLookups(db, "components", c.records, c.settings)
			s.equal("queries", queries, c.queries)
		})
	}
}

// A key that PostgreSQL cannot parse rejects only its record, although the error aborts the transaction of a preview.
func lookUpUnparsableKeys(s *site, db database) {
	s.exec(db, "CREATE TABLE numbers (id integer, code integer)", "INSERT INTO numbers VALUES "+numbered(6, "(%d, %[1]d)", ","))
	m, err := generate.Parse([]byte(strings.NewReplacer("customers", "numbers", "table: orders", "table: previewed").Replace(s.read("testdata", "lookup.yaml"))))
	s.must(err)
	s.Apply("{kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}")
	sample := &integrationapi.Sample{Content: []byte("id;customer\n1;x\n" + numbered(6, "%d;%[1]d\n", ""))}
	preview := kittest.Must(s.API.Call(s.t.Context(), integrationapi.PreviewIntegration, wire.WithBody(integrationapi.PreviewRequest{Model: m, Sample: sample})))(s.t)
	if preview.Data == nil || preview.Data.Counts != (integrationapi.PreviewCounts{Read: 7, Written: 6, Rejected: 1}) {
		s.t.Errorf("got the preview %+v, %+v, %s; want 6 written records and one rejected", preview.Data, preview.Problems, preview.Error)
	}
}
