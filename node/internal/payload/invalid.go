package payload

import (
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// problems collects what is wrong with one body. Its memory does not depend on their number.
type problems struct {
	rules      *Rules
	table      *library.CSVTable         // nil for other formats
	mismatches map[string]shape.Mismatch // the first ones, by JSON pointer
	order      []string                  // their pointers
	misread    int                       // mismatches that the validator accepts and that are not retained
	total      int                       // of mismatches
	notation   bool                      // a channel setting would fix a mismatch

	header map[string]bool // header problems that are listed
	hint   string          // for the first of them; see columnHint
	faults odb.Faults
	more   int
}

// maxMismatches bounds the conversion errors that are retained to reword violations. It exceeds
// the number that is listed, because the validator visits the fields of a row in another order.
const maxMismatches = 20 * service.MaxViolations

func (p *problems) mismatch(m shape.Mismatch) {
	p.notation = p.notation || m.Option != shape.NoOption || m.Misread
	p.total++
	if len(p.order) == maxMismatches {
		if m.Misread {
			p.misread++
		}
		return
	}
	if p.mismatches == nil {
		p.mismatches = map[string]shape.Mismatch{}
	}
	pointer := service.Violation{Path: m.Path}.Pointer()
	p.mismatches[pointer], p.order = m, append(p.order, pointer)
}

// sampleRows is the number of rows that checkSample validates.
const sampleRows = 1000

// checkSample rejects a long table by its first rows if they show that its header or notation is
// wrong. Validating a bad row costs about ten times as much as reading it, so the other rows only
// contribute their conversion errors to the count.
func (p *problems) checkSample(schema json.RawMessage) error {
	if len(schema) == 0 || p.table == nil || len(p.table.Rows) <= sampleRows {
		return nil
	}
	sample, err := p.rules.Encode(p.table.Rows[:sampleRows])
	if err != nil {
		return err
	}
	p = &problems{rules: p.rules, table: p.table, mismatches: maps.Clone(p.mismatches), total: p.total}
	reworded := p.validate(sample, schema, func(v service.Violation) {
		if len(v.Path) > 0 { // the sample's length is not the table's
			p.add(v)
		}
	})
	switch {
	case reworded >= service.MaxViolations:
		p.more += p.total - reworded
	case len(p.header) == 0:
		return nil
	}
	return service.InvalidInput(p.rules.service, p.faults, p.more)
}

// check validates the input here instead of in the call if that gives a better error: one with
// line numbers, or with the setting to change. The rejected body can then be resent after that
// change.
func (p *problems) check(input []byte, schema json.RawMessage) error {
	if len(schema) == 0 || p.table == nil && !p.notation {
		return nil
	}
	if p.table != nil && len(p.table.Lines) == 0 {
		if err := checkHeader(p.table.Columns, p.rules.Shape(schema), p.rules.prepared(schema).validator()); err != nil {
			return service.InvalidInput(p.rules.service, odb.Faults{{Message: err.Error()}}, 0)
		}
	}
	p.validate(input, schema, p.add)
	for _, pointer := range p.order {
		if m := p.mismatches[pointer]; m.Misread {
			p.add(p.rules.worded(m))
		}
	}
	if len(p.faults) == 0 {
		return nil
	}
	return service.InvalidInput(p.rules.service, p.faults, p.more+p.misread)
}

// validate reports the violations of an input. Where a mismatch explains one, it reports and
// removes that instead, and returns how often it did.
func (p *problems) validate(input []byte, schema json.RawMessage, report func(service.Violation)) (reworded int) {
	last := ""
	if p.table != nil {
		p.hint = columnHint(p.table.Columns, p.rules.Shape(schema))
	}
	p.rules.prepared(schema).validator().Validate(input, func(v service.Violation) {
		pointer := v.Pointer()
		if reworded > 0 && pointer == last {
			return
		}
		if m, ok := p.mismatches[pointer]; ok {
			v, last = p.rules.worded(m), pointer
			delete(p.mismatches, pointer)
			reworded++
		}
		report(v)
	})
	return reworded
}

func (p *problems) add(v service.Violation) {
	index, field := v.Element()
	inRow := p.table != nil && index >= 0 && index < len(p.table.Lines)
	inHeader := inRow && v.Names && field == "" && p.table.HeaderLine > 0
	if inHeader && p.header[v.Message] {
		return
	}
	if len(p.faults) == service.MaxViolations {
		p.more++
		return
	}
	where := ""
	switch {
	case inHeader:
		if p.header == nil {
			p.header = map[string]bool{}
		}
		p.header[v.Message], where = true, fmt.Sprintf("line %d (header): ", p.table.HeaderLine)
		v.Message, p.hint = v.Message+p.hint, ""
	case inRow && field == "":
		where = fmt.Sprintf("line %d: ", p.table.Lines[index])
	case inRow:
		if i, err := strconv.Atoi(field); err == nil && p.table.HeaderLine == 0 {
			field = strconv.Itoa(i + 1)
		}
		where = fmt.Sprintf("line %d, field %s: ", p.table.Lines[index], shorten(field))
	}
	p.faults = append(p.faults, odb.Fault{Pointer: v.Pointer(), Message: where + v.Message})
}

// shorten quotes a field name that is long or contains control characters.
func shorten(name string) string {
	if quoted := fault.Quote(name); !strings.Contains(quoted, name) {
		return quoted
	}
	return name
}
