package payload

import (
	"encoding/json"
	"fmt"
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
	notation   bool                      // a channel setting would fix a mismatch

	header map[string]bool // header problems that are listed
	faults odb.Faults
	more   int
}

// maxMismatches bounds the conversion errors that are retained to reword violations. It exceeds
// the number that is listed, because the validator visits the fields of a row in another order.
const maxMismatches = 20 * service.MaxViolations

func (p *problems) mismatch(m shape.Mismatch) {
	p.notation = p.notation || m.Option != shape.NoOption || m.Misread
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

// check validates the input here instead of in the call if that gives a better error: one with
// line numbers, or with the setting to change. The rejected body can then be resent after that
// change.
func (p *problems) check(input []byte, schema json.RawMessage) error {
	if len(schema) == 0 || p.table == nil && !p.notation {
		return nil
	}
	last := ""
	p.rules.prepared(schema).validator().Validate(input, func(v service.Violation) {
		if pointer := v.Pointer(); pointer == last && last != "" {
			return // reworded already
		} else if m, ok := p.mismatches[pointer]; ok {
			v, last = p.rules.worded(m), pointer
			delete(p.mismatches, pointer)
		}
		p.add(v)
	})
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
