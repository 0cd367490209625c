package notation

import (
	"encoding/json"
	"iter"
	"maps"
	"weak"

	evidence "signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	rowsMisread = reject.Reason{
		Code: "other_notation_rows",
		Text: "the input has another notation, so this attempt wrote nothing: {details}; " +
			"correct the values, or change source.decimal or source.date_format",
	}
	lookupMisread = reject.Reason{
		Code: "other_notation_lookup",
		Text: `the rows of the lookup "{field}" have another notation: {details}; correct the values, or change the field's read`,
	}
)

// rowCheck examines rows that are values already.
type rowCheck struct {
	*evidence.Check
	count int
	row   any
}

func (c *rowCheck) add(row any) {
	c.count++
	c.row = row
	if value.AsObject(row) == nil {
		c.row = value.Of("value", row)
	}
	c.Add(evidence.Position{Record: c.count, Line: c.count}, c)
}

// Visit implements [evidence.Record] for the current row.
func (c *rowCheck) Visit(path []string, visit func(any)) { visitPath(c.row, path, visit) }

func visitPath(v any, path []string, visit func(any)) {
	switch typed := v.(type) {
	case *value.Object:
		if len(path) == 0 { // an XML element with attributes
			visitPath(typed.Get("#text"), nil, visit)
			return
		}
		visitPath(typed.Get(path[0]), path[1:], visit)
	case []any:
		for _, element := range typed {
			visitPath(element, path, visit)
		}
	default:
		if len(path) > 0 && path[0] != "#text" {
			return
		}
		if number, ok := v.(value.Number); ok {
			v = json.Number(number)
		}
		visit(v)
	}
}

// InNotation passes on the rows of a query or of JSON pages, and yields a rejection after the last if they have another
// notation.
func InNotation(lists iter.Seq2[[]any, error], columns []Column) iter.Seq2[[]any, error] {
	return func(yield func([]any, error) bool) {
		check := &rowCheck{Check: evidence.NewCheck(columns)}
		for list, err := range lists {
			for i := 0; i < len(list) && !check.Done(); i++ {
				check.add(list[i])
			}
			if !yield(list, err) || err != nil {
				return
			}
		}
		if conflicts := check.Conflicts(); conflicts != nil {
			yield(nil, rowsMisread.New("details", describe(conflicts, "record")))
		}
	}
}

// minPruned is the number of rows from which a [LookupNotation] forgets those that the lookup no longer has.
const minPruned = 10_000

// LookupNotation checks the rows that a lookup finds. Each counts once, however many records it matches.
type LookupNotation struct { //nolint:revive // Lookup would read as a verb
	name    string
	check   rowCheck
	seen    map[weak.Pointer[value.Object]]bool
	pruneAt int
}

// NewLookupNotation returns the check for the lookup of a field, such as $customer.
func NewLookupNotation(field string, columns []Column) *LookupNotation {
	return &LookupNotation{
		name: field[min(1, len(field)):], check: rowCheck{Check: evidence.NewCheck(columns)},
		seen: map[weak.Pointer[value.Object]]bool{}, pruneAt: minPruned,
	}
}

// Add examines a row, unless it is nil or has been added before.
func (l *LookupNotation) Add(row any) {
	if row == nil || l.check.Done() {
		return
	}
	if object := value.AsObject(row); object == nil || l.isNew(object) {
		l.check.add(row)
	}
}

func (l *LookupNotation) isNew(row *value.Object) bool {
	key := weak.Make(row)
	if l.seen[key] {
		return false
	}
	if len(l.seen) >= l.pruneAt {
		maps.DeleteFunc(l.seen, func(row weak.Pointer[value.Object], _ bool) bool { return row.Value() == nil })
		l.pruneAt = max(minPruned, 2*len(l.seen))
	}
	l.seen[key] = true
	return true
}

// Verify returns a rejection if the rows so far have another notation.
func (l *LookupNotation) Verify() error {
	conflicts := l.check.Conflicts()
	if conflicts == nil {
		return nil
	}
	return lookupMisread.New("field", l.name, "details", describe(conflicts, ""))
}
