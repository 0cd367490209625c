package modbus

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
)

// table is one of a device's four address spaces.
type table struct {
	name                      string
	bits                      bool
	read, writeOne, writeMany byte // function codes; 0 if the table is read-only
	maxRead, maxWrite         int  // addresses in one request
}

var tables = map[string]table{
	"coil":     {"coil", true, 1, 5, 15, 2000, 1968},
	"discrete": {"discrete", true, 2, 0, 0, 2000, 0},
	"holding":  {"holding", false, 3, 6, 16, 125, 123},
	"input":    {"input", false, 4, 0, 0, 125, 0},
}

// limit returns how many addresses take the space of so many registers.
func (t table) limit(registers int) int {
	if t.bits {
		return 16 * registers
	}
	return registers
}

// span is consecutive addresses of a table.
type span struct {
	table         table
	address, size int
}

func (s span) end() int { return s.address + s.size }

func (s span) String() string {
	if s.size == 1 {
		return fmt.Sprintf("%s:%d", s.table.name, s.address)
	}
	return fmt.Sprintf("%s:%d to %d", s.table.name, s.address, s.end()-1)
}

// bytes is the size of the span's data in a request or response.
func (s span) bytes() int {
	if s.table.bits {
		return (s.size + 7) / 8
	}
	return 2 * s.size
}

// register is a span with consecutive values of one type.
type register struct {
	span
	kind  valueType
	order string // empty for the connection's
	list  bool
	text  bool   // the registers are one string
	mask  uint16 // selects one bit of the register; 0 for all
}

// newRegister checks that count values fit in one read. kind and order can be empty.
func newRegister(tableName string, address, count int, kind, order string) (register, error) {
	t, known := tables[tableName]
	r := register{span: span{table: t, address: address}, kind: valueTypes[cmp.Or(kind, "uint16")], order: order}
	switch {
	case !known:
		return r, fmt.Errorf("the table must be holding, input, coil or discrete, got %.20q", tableName)
	case t.bits && kind+order != "":
		return r, fmt.Errorf("the table %s contains bits, which have no type or byte order", tableName)
	case r.kind.words == 0:
		return r, fmt.Errorf("the type must be uint16, int16, uint32, int32, uint64, int64, float32 or float64, got %.20q", kind)
	case order != "" && order != "abcd" && order != "cdab" && order != "badc" && order != "dcba":
		return r, fmt.Errorf("the order must be abcd, cdab, badc or dcba, got %.20q", order)
	case count < 1 || count > t.maxRead/r.kind.words:
		return r, fmt.Errorf("one request reads 1 to %d such values, got %d", t.maxRead/r.kind.words, count)
	}
	if r.size = count * r.kind.words; address < 0 || address > 1<<16-r.size {
		return r, errors.New("all addresses must be between 0 and 65535")
	}
	return r, nil
}

// bitMask returns the mask of the types bit0 to bit15, and otherwise 0.
func bitMask(kind string) uint16 {
	for n := range 16 {
		if kind == "bit"+strconv.Itoa(n) {
			return 1 << n
		}
	}
	return 0
}

var registerSyntax = regexp.MustCompile(`^([a-z]+):(\d{1,9})(?::(\w+)(?::(\w+))?)?(?:\[(\d{1,9})\])?$`)

// parseRegister parses TABLE:ADDRESS[:TYPE[:ORDER]] with an optional count in brackets.
func parseRegister(text string) (register, error) {
	m := registerSyntax.FindStringSubmatch(text)
	if m == nil {
		return register{}, errors.New("must be TABLE:ADDRESS[:TYPE[:ORDER]] with an optional count, such as holding:100:float32 or coil:0[8]")
	}
	address, errAddress := strconv.Atoi(m[2])
	count, errCount := strconv.Atoi(cmp.Or(m[5], "1"))
	kind, mask := m[3], bitMask(m[3])
	switch {
	case kind == "string" && m[5] == "":
		return register{}, errors.New("a string needs its number of registers, such as holding:20:string[8] for 16 characters")
	case mask != 0 && m[5] != "":
		return register{}, errors.New("a bit has no count; give each bit its own name")
	}
	r, err := newReadRegister(m[1], address, count, kind, m[4])
	r.list = m[5] != ""
	return r, cmp.Or(errAddress, errCount, err)
}

// newReadRegister is like newRegister, but also accepts the types that cannot be written: bits and strings.
func newReadRegister(tableName string, address, count int, kind, order string) (register, error) {
	text, mask := kind == "string", bitMask(kind)
	switch {
	case text || mask != 0:
		kind = "uint16"
	case kind != "" && valueTypes[kind].words == 0:
		return register{}, fmt.Errorf("the type must be uint16, int16, uint32, int32, uint64, int64, float32, float64, bit0 to bit15 or string, got %.20q", kind)
	}
	r, err := newRegister(tableName, address, count, kind, order)
	r.text, r.mask = text, mask
	return r, err
}
