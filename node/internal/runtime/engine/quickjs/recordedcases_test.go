package quickjs_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

// caseBuilder generates the cases of TestRecordedConversions. It runs only with -update.
type caseBuilder struct {
	random     *rand.Rand
	recordings []recording
	// dates and numbers are generated values, by the source's notation.
	dates, numbers map[string][]string
}

// options are those of a converter.
type options map[string]any

// choices are the possible values of options.
type choices map[string][]any

func conversionCases() []recording {
	b := &caseBuilder{random: rand.New(rand.NewPCG(83, 3)), dates: map[string][]string{}, numbers: map[string][]string{}}
	b.generateNumbers()
	b.generateDates()
	b.addConverters()
	b.addColumns()
	b.addComparisons()
	b.addArithmetic()
	b.addTextFunctions()
	b.addDateFunctions()
	// Similar calls compress better when they are adjacent.
	slices.SortStableFunc(b.recordings, func(x, y recording) int { return strings.Compare(x.function, y.function) })
	return b.recordings
}

func pick[T any](b *caseBuilder, list []T) T { return list[b.random.IntN(len(list))] }

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// sample returns about a percentage of the values, in runs of neighbors, which compress better.
func (b *caseBuilder) sample(values []string, percent int) []string {
	var some []string
	for run := range slices.Chunk(values, 6) {
		if b.random.IntN(100) < percent {
			some = append(some, run...)
		}
	}
	return some
}

// add records a function for all combinations of its arguments, or for a random `limit` of them.
func (b *caseBuilder) add(function string, limit int, arguments ...[]string) {
	calls := [][]string{nil}
	for _, values := range arguments {
		var longer [][]string
		for _, call := range calls {
			for _, value := range values {
				longer = append(longer, append(slices.Clone(call), value))
			}
		}
		calls = longer
	}
	one := recording{function: function}
	for _, call := range calls {
		if b.random.IntN(len(calls)) < limit {
			one.calls = append(one.calls, call)
		}
	}
	b.recordings = append(b.recordings, one)
}

// repeatConfidentially records some calls of the last function again, with hidden content.
func (b *caseBuilder) repeatConfidentially() {
	last := b.recordings[len(b.recordings)-1]
	b.recordings = append(b.recordings, recording{function: last.function, confidential: true, calls: last.calls[:min(len(last.calls), 120)]})
}

const allCalls = 1 << 30

// mutate deletes, inserts or replaces one character of ASCII text, and returns a literal.
func (b *caseBuilder) mutate(text string) string {
	at := b.random.IntN(len(text))
	inserted := pick(b, []string{"", "", "0", "1", "3", "9", " ", ".", ",", "-", "+", ":", "/", "e", "T", "Z", `\u00a0`, `\ud83d`})
	return `"` + text[:at] + inserted + text[at+b.random.IntN(2):] + `"`
}

func (b *caseBuilder) digits(count int) string {
	text := make([]byte, count)
	for i := range text {
		text[i] = pick(b, []byte("001234556789"))
	}
	return string(text)
}

func (b *caseBuilder) generateNumbers() {
	marks := map[string][2]string{"": {".", ""}, "unknown": {".", ""}, "point": {".", ","}, "comma": {",", "."}}
	for _, notation := range sortedKeys(marks) {
		for range 90 {
			text := pick(b, []string{"", "", "-"}) + strconv.Itoa(b.random.IntN(pick(b, []int{2, 10, 100, 1000})))
			separator := pick(b, []string{"", marks[notation][1]})
			for range pick(b, []int{0, 0, 0, 1, 1, 2, 4}) {
				text += separator + b.digits(3)
			}
			if places := pick(b, []int{0, 0, 1, 2, 2, 2, 3, 4, 6, 7, 13}); places > 0 {
				text += marks[notation][0] + b.digits(places)
			}
			b.numbers[notation] = append(b.numbers[notation], pick(b, []string{`"` + text + `"`, `"` + text + `"`, `"` + text + `"`, b.mutate(text)}))
		}
	}
}

func (b *caseBuilder) generateDates() {
	for _, pattern := range sortedKeys(dateLayouts) {
		for _, layout := range dateLayouts[pattern] {
			for range 4 {
				zone := time.FixedZone("", pick(b, []int{0, 7200, -12600}))
				at := time.Unix(b.random.Int64N(3_000_000_000)-1_300_000_000, b.random.Int64N(1e9)).In(zone)
				b.dates[pattern] = append(b.dates[pattern], `"`+at.Format(layout)+`"`, b.mutate(at.Format(layout)))
			}
			skipped := time.Date(2024, 3, 31, 2, 30, 0, 0, time.UTC)
			b.dates[pattern] = append(b.dates[pattern], `"`+skipped.Format(layout)+`"`)
		}
	}
	unix := slices.Concat(literals(`0|1|86400|1718409600|1718409600000|1718461815.123456789|1718461815.1234567891|99999999999999|999|1000|1e9|-1`), expressions(`1718461815|1718461815250`))
	b.dates["unix"], b.dates["unix_ms"] = unix, unix
}

// valuesFor returns a percentage of the values that suit a converter, and those at its limits.
func (b *caseBuilder) valuesFor(factory string, o options, percent int) []string {
	text := func(name string) string {
		value, _ := o[name].(string)
		return value
	}
	values := slices.Concat(emptyValues, b.sample(typedValues, percent))
	switch factory {
	case "toText":
		if o["kind"] != nil || o["values"] != nil {
			return slices.Concat(values, kindValues, b.sample(textValues, percent/2))
		}
		return slices.Concat(values, b.sample(textValues, percent))
	case "toBoolean":
		return slices.Concat(values, b.sample(booleanValues, 2*percent))
	case "toJson":
		return slices.Concat(values, b.sample(jsonValues, 2*percent), b.sample(textValues, percent/2))
	case "toTime":
		return slices.Concat(values, b.sample(timeValues, 4*percent))
	case "toDate", "toDateTime":
		values = slices.Concat(values, b.sample(dateValues, percent), b.sample(b.dates[text("read")], 4*percent), clockChanges[text("zone")])
		if text("localZone") != text("zone") {
			values = append(values, clockChanges[text("localZone")]...)
		}
		return values
	}
	for _, limit := range []string{text("min"), text("max")} {
		if text("decimal") == "comma" {
			limit = strings.Replace(limit, ".", ",", 1)
		}
		if limit != "" {
			values = append(values, literals(limit+"|"+limit+"0|"+limit+"5")...)
		}
	}
	return slices.Concat(values, b.sample(numberValues, percent), b.sample(b.numbers[text("decimal")], percent))
}

func (b *caseBuilder) addConverter(factory string, o options, percent int) {
	encoded, _ := json.Marshal(o)
	function := fmt.Sprintf(`%s("f", %s)`, factory, escapeNonASCII(string(encoded)))
	if !slices.ContainsFunc(b.recordings, func(one recording) bool { return one.function == function }) {
		b.add(function, allCalls, b.valuesFor(factory, o, percent))
	}
}

// addCombinations adds converters with random options, of which each is set with a probability of one in `rarity`.
func (b *caseBuilder) addCombinations(factory string, count, rarity int, possible choices) {
	general := choices{"required": {true}, "nullable": {true}, "exact": {true}, "maxLength": {3, 10, 19}, "maxBytes": {4, 12, 24}}
	for range count {
		o := options{}
		for _, name := range sortedKeys(general) {
			if b.random.IntN(8) == 0 {
				o[name] = pick(b, general[name])
			}
		}
		for _, name := range sortedKeys(possible) {
			if b.random.IntN(rarity) == 0 {
				o[name] = pick(b, possible[name])
			}
		}
		b.addConverter(factory, o, 12)
	}
}

func (b *caseBuilder) addConverters() {
	for factory := range strings.FieldsSeq("toText toBoolean toJson toInteger toDecimal toDate toTime toDateTime") {
		b.addConverter(factory, options{}, 100)
		b.repeatConfidentially()
	}
	for _, o := range []options{
		{"decimal": "comma"},
		{"decimal": "point"},
		{"decimal": "unknown", "guessed": true},
		{"as": "number"},
		{"round": 2},
		{"zeros": "reject"},
		{"digits": 6},
		{"digits": 7},
		{"digits": 17},
		{"digits": 15, "int64": true},
	} {
		b.addConverter("toDecimal", o, 100)
	}
	b.addConverter("toJson", options{"as": "text"}, 100)
	b.addConverter("toText", options{"exact": true, "maxLength": 3}, 100)
	b.addConverter("toText", options{"maxBytes": 2}, 100)
	b.addConverter("toDateTime", options{"zone": "Europe/Berlin", "localZone": "America/New_York"}, 100)
	for _, zone := range sortedKeys(clockChanges) {
		b.addConverter("toDateTime", options{"zone": zone}, 10)
		b.addConverter("toDateTime", options{"localZone": zone, "unique": true}, 10)
		b.addConverter("toDateTime", options{"zone": zone, "localZone": zone, "unique": true}, 0)
	}
	b.repeatConfidentially()
	var patterns, zones []any
	for _, pattern := range sortedKeys(dateLayouts) {
		b.addConverter("toDate", options{"read": pattern}, 15)
		b.addConverter("toDateTime", options{"read": pattern, "zone": "Europe/Berlin"}, 25)
		patterns = append(patterns, pattern)
	}
	for _, zone := range sortedKeys(clockChanges) {
		zones = append(zones, zone, "UTC")
	}
	members := []any{[]string{"red", "green", "Red", "it's"}, []string{"Straße", "k", "ΟΔΟΣ", "İstanbul", "1", "true"}, strings.Split("abcdefghijklmnopqrstuv", "")}
	b.addCombinations("toText", 24, 2, choices{"kind": {"uuid", "bits", "set", "affinity"}, "values": members, "default": {"red", " 1 ", "too long a default"}})
	b.addCombinations("toBoolean", 12, 2, choices{"as": {"number", "text"}, "default": {"true", "0", "maybe"}})
	b.addCombinations("toJson", 14, 2, choices{"as": {"text"}, "default": {"{}", "[1", "a"}})
	numeric := choices{
		"decimal": {"comma", "comma", "point", "unknown"}, "guessed": {true}, "round": {0, 1, 2, 8}, "scale": {-2, 0, 1, 2, 2, 4}, "zeros": {"pad", "pad", "trim", "reject"},
		"min": {"0", "1", "-99.99", "-100000"}, "max": {"0.99", "100", "999.99", "99999999"}, "digits": {6, 7, 15, 17}, "int64": {true},
		"as": {"number", "comma"}, "default": {"0", "1.250", "-7", "x"},
	}
	b.addCombinations("toDecimal", 70, 3, numeric)
	b.addCombinations("toInteger", 35, 4, numeric)
	b.addCombinations("toDate", 10, 2, choices{"read": patterns, "write": {"dd.MM.yyyy", "EEE, d MMM yy", "yyyyMMdd"}, "default": {"2024-01-02", "02.01.2024"}})
	b.addCombinations("toTime", 20, 2, choices{
		"read": {"hl7", "HHmm", "HHmmss", "HH:mm"}, "write": {"HHmmss", "h:mm a", "HH:mm:ss.SSS"}, "scale": {0, 3, 6}, "truncate": {0, 1, 3}, "default": {"12:00", "1200"},
	})
	b.addCombinations("toDateTime", 45, 3, choices{
		"read": patterns, "zone": zones, "localZone": zones, "unique": {true}, "scale": {0, 3, 6}, "truncate": {0, 1, 3}, "default": {"2024-03-31T02:30", "2024-01-02"},
		"write": {"dd.MM.yyyy HH:mm", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX", "yyyyMMddHHmmssxx", "rfc1123", "yyyy 'x' HH"},
	})
	b.addConverter("toDateTime", options{"zone": "Europe/Berlin", "min": "1970-01-01T00:00:01Z", "max": "2038-01-19T03:14:07Z"}, 100)
}

var columnTypes = map[string]string{
	"postgres": `smallint|integer|bigint|oid|numeric|numeric(12,2)|numeric(5,0)|numeric(3,-2)|numeric(2,4)|numeric(38,10)|money|real|double precision|timestamp|timestamp(0)
timestamptz|time|time(3)|date|name|"char"|bit(4)|bytea|text|varchar(3)|boolean|uuid|jsonb`,
	"mysql": `tinyint|tinyint(1)|mediumint|int unsigned|bigint unsigned|bit(1)|bit(16)|bit(64)|year|decimal(5,2) unsigned|float|double|float(7,2)|float(12,6)|double(16,4)|double(30,20)
datetime|datetime(6)|timestamp|time|tinytext|varbinary(4)|enum('red','green','it''s')|set('red','green','blue')|json`,
	"sqlite": `INTEGER|REAL|NUMERIC|DECIMAL(10,2)|TEXT|VARCHAR(5)|DATETIME|DATE|BOOLEAN|JSON|STRING`,
}

// addColumns adds the converters that the generator emits for each column type.
func (b *caseBuilder) addColumns() {
	sources := []model.Source{
		{Format: "json"},
		{Format: "csv"},
		{Format: "hl7", Zone: "America/New_York"},
		{Format: "csv", Decimal: "point", DateFormat: "M/d/yyyy H:mm"},
		{Format: "csv", Decimal: "comma", DateFormat: "dd.MM.yyyy", Zone: "Europe/Berlin"},
	}
	for _, driver := range sortedKeys(columnTypes) {
		for _, declared := range expressions(columnTypes[driver]) {
			for _, fieldType := range []string{"", pick(b, []string{"", "text", "integer", "decimal"})} {
				field := model.Field{Declared: declared, Type: fieldType, Required: b.random.IntN(3) == 0}
				conversion := columns.Convert(field, columns.Context{Source: pick(b, sources), Driver: driver, Key: field.Required, Output: columns.Row})
				o := options{}
				for _, option := range conversion.Options {
					o[option.Name] = option.Value
				}
				b.addConverter(conversion.Factory, o, 16)
			}
		}
	}
}

func (b *caseBuilder) addComparisons() {
	operands := map[string][]string{
		"text":     slices.Concat(literals(`a|A| a |ab|b|ba|10|9|\u00e9|e\u0301|\ud83d\ude00|\ud83d|\ude00|\uff5e|\ud7ff|a\x00|\u0085a|true`), expressions(`10|true|{"#text": "a"}|["a"]`)),
		"integer":  slices.Concat(literals(`0|-0|9|10| 10 |-10|9007199254740992|9007199254740993`), expressions(`10|9007199254740993n`)),
		"decimal":  slices.Concat(literals(`0|-0.00|1.5|1.50|-1.5|10|0.3|0.30000000000000000001|-0.30000000000000000001`), expressions(`1.5|long("0.30000000000000000001")`)),
		"date":     literals(`2024-03-31|2024-04-01|0001-01-01|9999-12-31`),
		"time":     literals(`09:05:00|09:05|09:05:00.5|14:30:00`),
		"boolean":  expressions(`true|false|"true"|"false"|1`),
		"datetime": literals(`2024-06-15T12:00:00Z|2024-06-15T14:00:00+02:00|2024-06-15T12:00|2024-06-15|2024-06-15T12:00:00.5Z|2024-06-15T12:00:00.50Z|2024-06-15T12:00:00.499999999Z|0001-01-01T00:00:00+14:00|never`),
	}
	for _, kind := range sortedKeys(operands) {
		values := slices.Concat(expressions(`undefined|null|" "`), operands[kind])
		for relation := range strings.FieldsSeq("equal not_equal less at_most greater at_least contains not_contains starts_with ends_with") {
			limit := 60
			if relation == "equal" || relation == "less" || kind == "text" {
				limit = 400
			}
			b.add(fmt.Sprintf("comparison(%q, %q)", relation, kind), limit, values, values)
		}
		b.add(fmt.Sprintf(`comparison("one_of", %q)`, kind), 100, values, b.lists(values, 8))
		b.add(fmt.Sprintf(`comparison("empty", %q)`, kind), allCalls, values)
		b.add(fmt.Sprintf(`comparison("not_empty", %q)`, kind), allCalls, values)
	}
	ordered := literals(`\ud83d\ude00|\uff5e|\ud83d|\ue000|\ud7ff|a`)
	b.add(`comparison("less")`, allCalls, ordered, ordered)
	b.add(`comparison("equal")`, allCalls, typedValues, literals(`1`))
	b.repeatConfidentially()
	b.add(`comparison("empty")`, allCalls, slices.Concat(emptyValues, typedValues, surrounded("")))
}

// lists returns array literals with up to four of the values.
func (b *caseBuilder) lists(values []string, count int) []string {
	all := []string{"[]", "[undefined]"}
	for range count {
		elements := make([]string, 1+b.random.IntN(4))
		for i := range elements {
			elements[i] = pick(b, values)
		}
		all = append(all, "["+strings.Join(elements, ", ")+"]")
	}
	return all
}

func (b *caseBuilder) addArithmetic() {
	numbers := slices.Concat([]string{"undefined", `"-0"`}, plainNumbers)
	places := slices.Concat([]string{"undefined"}, literals(`0|1|2|2|5|25|-1|1001`))
	for name := range strings.FieldsSeq("add subtract multiply") {
		b.add("fn."+name, 300, numbers, numbers)
		b.add("fn."+name, 40, numbers, numbers, numbers)
	}
	b.add("fn.divide", 600, numbers, numbers, places)
	b.repeatConfidentially()
	b.add("fn.divide", allCalls, literals(`1`), literals(`3`), literals(`1000`))
	b.add("fn.round", allCalls, numbers, places)
	b.add("fn.abs", allCalls, numbers)
	lists := append(b.lists(numbers, 60), `["1.5", "1.50"]`, `["1.50", "1.5"]`, `["-0"]`, `["0.3", "0.30000000000000000001"]`)
	for name := range strings.FieldsSeq("sum min max") {
		b.add("fn."+name, allCalls, lists)
	}
	b.add("withComma", allCalls, slices.Concat(emptyValues, typedValues, literals(`1.5| 1.5 |1.2.3|a`)), expressions(`undefined|true`))
}

func (b *caseBuilder) addTextFunctions() {
	values := slices.Concat(emptyValues, typedValues, textValues)
	for function := range strings.FieldsSeq("text foldCase fn.upper fn.lower fn.length") {
		b.add(function, allCalls, values)
	}
	b.repeatConfidentially()
	words := slices.Concat(emptyValues, expressions(`12.5|true|["a"]|{"#text": " a-b "}`),
		literals(`abcdef| a-b--c |a b\u00a0c\ufeffd\u0085e\u180ef\u2028g|-|aaa|a\ud83d\ude00b\ud83d\ude00|e\u0301e\u0301|a\ud83d-\ude00|a\x00b|a.b$&c`))
	separators := slices.Concat(expressions(`undefined|null|1|["a"]`), literals(`-|| |, |--|a|aa|.|$&|\ud83d\ude00|\ud83d|\ude00|\u0301`))
	positions := slices.Concat([]string{"undefined"}, literals(`0|1|2|3|5|7|-1|-2|-9|1001|99999999999999999999`))
	b.add("fn.substring", allCalls, words, positions)
	b.repeatConfidentially()
	b.add("fn.substring", 400, words, positions, positions)
	b.add("fn.replace", allCalls, words, separators)
	b.add("fn.replace", 400, words, separators, separators)
	b.add("fn.split", 700, words, separators, positions)
	b.add("fn.split", allCalls, literals(`a b\u00a0c\ufeffd\u0085e\u180ef\u2028g`), literals(``), positions)
	b.add("fn.pad", allCalls, words, positions)
	b.repeatConfidentially()
	b.add("fn.pad", 300, words, positions, separators)
	b.add("fn.prefix", 200, separators, words)
	b.add("fn.join", 300, separators, words, words)
	b.add("joinList", 150, separators, b.lists(b.lists(words, 12), 12))
	b.add("fn.first", 300, slices.Concat(emptyValues, typedValues), words)
	b.add("fn.count", allCalls, b.lists(slices.Concat(emptyValues, emptyValues, typedValues), 60))
}

func (b *caseBuilder) addDateFunctions() {
	days := slices.Concat([]string{"undefined"}, literals(`2024-01-31|2024-02-29|2023-12-31|2024-03-31|1582-10-10|1969-12-31|0001-01-01|0099-03-01|9999-12-31`))
	instants := slices.Concat([]string{"undefined"}, literals(`2024-03-31T00:30:00Z|2024-03-31T01:30:00+01:00|2024-10-27T02:30:00.123456789+02:00|2024-12-31T23:59:59.5-03:30
2024-06-15T12:00:00+00:00|1890-06-01T23:30:00Z|0001-01-01T00:00:00Z|9999-12-31T23:59:59Z|2024-06-15T12:00|2024-06-15|never`))
	amounts := slices.Concat([]string{"undefined"}, literals(`0|1|-1|12|-13|25|1440|100000|-100000|99999999999|99999999999999999999`))
	b.add("fn.addMonths", allCalls, days, amounts)
	b.add("fn.addDays", allCalls, days, amounts)
	b.repeatConfidentially()
	b.add("fn.addHours", allCalls, instants, amounts)
	b.add("fn.addMinutes", allCalls, instants, amounts)
	b.add("fn.daysBetween", allCalls, days, days)
	zones := literals(`|UTC|Europe/Berlin|America/New_York|Pacific/Apia|Africa/Monrovia`)
	b.add("fn.datePart", allCalls, zones, instants)
	b.add("fn.formatDate", 300, zones, instants, literals(`dd.MM.yyyy HH:mm|EEEE, MMMM d, yy h:mm a|yyyy-MM-dd'T'HH:mm:ss.SSSXXX| yyyy 'o''clock' |rfc1123|unix|`))
	b.repeatConfidentially()
}
