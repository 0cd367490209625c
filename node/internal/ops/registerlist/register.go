package registerlist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/connector/modbus"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/wire/deviceapi"
)

// vocabulary has each value of a field, followed by its unambiguous synonyms.
var vocabulary = map[string][]string{
	"table": {
		"holding modbusholdingregister holdingregister holdingregisters halteregister hr 4x fc3 fc03 fc0x03",
		"input modbusinputregister inputregister inputregisters eingangsregister ir 3x fc4 fc04 fc0x04",
		"coil coils 0x fc1 fc01 fc0x01",
		"discrete discreteinput discreteinputs di 1x fc2 fc02 fc0x02",
	},
	"type": {
		"uint16 u16 int16u unsigned16 word ushort", "int16 i16 s16 sint16 signed16 short",
		"uint32 u32 int32u unsigned32 dword udint", "int32 i32 s32 sint32 signed32 dint",
		"uint64 u64 int64u unsigned64 ulint", "int64 i64 s64 sint64 signed64 lint",
		"float32 f32 float real single", "float64 f64 double lreal", "string str ascii utf8 text",
	},
	"order": {"abcd bigendian highwordfirst mswfirst", "cdab wordswap wordswapped lowwordfirst lswfirst", "badc byteswap byteswapped", "dcba"},
}

// term translates a row's field.
func (p *parser) term(r row, field string) (string, error) {
	return p.translate(field, p.cell(r, field).Text)
}

// translate returns the value for a vendor's word, and asks about one that is missing or unknown.
func (p *parser) translate(field, text string) (string, error) {
	word := simplify(text)
	isFunction := field == "table" && functionHeading.MatchString(p.heading(field))
	var choices []string
	for _, line := range vocabulary[field] {
		words := strings.Fields(line)
		if slices.Contains(words, word) || isFunction && slices.Contains(words, "fc"+word) {
			return words[0], nil
		}
		choices = append(choices, words[0])
	}
	name := field
	if text != "" {
		name += "." + text
	}
	if value := p.ask(name, text, append(choices, "skip")...); value != "" && value != "skip" {
		return value, nil
	}
	return "", fmt.Errorf("the %s %.40q is not known; use %s", field, text, strings.Join(choices, ", "))
}

var (
	functionHeading = regexp.MustCompile(`^fc$|fun[ck]tion`)
	markedHex       = regexp.MustCompile(`(?i)^(?:(?:0x|16#|\$)([\da-f]+)|([\da-f]+) ?h)$`)
	suggestsHex     = regexp.MustCompile(`(?i)^(0\d{1,3}|[\da-f]{0,3}[a-f][\da-f]{0,3})$`)
	modiconNumber   = regexp.MustCompile(`^[0134]\d{4,5}$`)
	modiconTables   = map[byte]string{'0': "coil", '1': "discrete", '3': "input", '4': "holding"}
)

func (p *parser) survey(rows []row) {
	for _, r := range rows {
		text := p.cell(r, "address").Text
		if text == "" {
			continue
		}
		if markedHex.MatchString(text) || suggestsHex.MatchString(text) {
			p.maybeHex = cmp.Or(p.maybeHex, text)
		}
		if kind := p.cell(r, "type").Text; sizedString.MatchString(kind) && !ownString.MatchString(kind) {
			p.maybeCharacters = cmp.Or(p.maybeCharacters, kind)
		}
		if n, err := p.number(r, "scale"); err == nil && (n > 1 || n <= 0 || divisorHeading.MatchString(p.heading("scale"))) {
			p.maybeDivisor = cmp.Or(p.maybeDivisor, p.cell(r, "scale").Text)
		}
	}
}

func (p *parser) register(r row) (deviceapi.Register, error) {
	out := deviceapi.Register{Name: p.cell(r, "name").Text, Unit: p.cell(r, "unit").Text}
	switch extra := r.cells[min(len(r.cells), len(p.header.cells)):]; {
	case r.err != nil:
		return out, errors.New(records.Reason(r.err))
	case !xlsx.Blank(extra) || r.commas && len(extra) > 0:
		return out, errors.New("the row has more cells than the header; name every column, and quote values that contain the delimiter")
	case p.cell(r, "address").Text == "":
		return out, errors.New("the row has no address")
	case out.Name == "":
		return out, errors.New("the row has no name")
	}
	table, address, err := p.address(r)
	if err != nil {
		return out, err
	}
	out.Register = fmt.Sprintf("%s:%d", table, address)
	if table == "holding" || table == "input" {
		var format string
		format, err = p.format(r)
		out.Register += ":" + format
	} else if length := p.cell(r, "length").Text; length != "" && length != "1" {
		out.Register += "[" + length + "]"
	}
	err = cmp.Or(err, p.conversion(r, &out), modbus.CheckRegister(out.Register))
	if err == nil {
		out.Missing, err = p.markers(r, out.Register)
	}
	return out, err
}

// address returns the table and the zero-based address of a row.
func (p *parser) address(r row) (table string, address uint64, err error) {
	text := p.cell(r, "address").Text
	numbering := p.ask("numbering", text, "zero", "one", "modicon")
	digits, base := text, 10
	switch hex := markedHex.FindStringSubmatch(text); {
	case numbering == "":
		return "", 0, errors.New("the numbering is not set")
	case numbering == "modicon" && !modiconNumber.MatchString(text):
		return "", 0, fmt.Errorf("the address %.40q is not a number such as 40001, 30001, 10001 or 00001; check the numbering", text)
	case numbering == "modicon":
		table, digits = modiconTables[text[0]], text[1:]
	case hex != nil:
		digits, base = hex[1]+hex[2], 16
	case p.maybeHex != "" || p.given["radix"] != "" || strings.Contains(p.heading("address"), "hex"):
		if p.ask("radix", text, "decimal", "hex") != "decimal" {
			base = 16
		}
	}
	if address, err = strconv.ParseUint(digits, base, 20); err != nil {
		return "", 0, fmt.Errorf("the address %.40q is not an integer from 0 to 65535; give only the first register of a value", text)
	}
	if numbering != "zero" {
		if address == 0 {
			return "", 0, fmt.Errorf("the address %s does not exist if numbers start at 1; check the numbering", text)
		}
		address--
	}
	if table != "" && p.cell(r, "table").Text == "" {
		return table, address, nil
	}
	named, err := p.term(r, "table")
	if err == nil && table != "" && named != table {
		err = fmt.Errorf("the address %s is in the table %s, but the row says %s; check the numbering", text, table, named)
	}
	return named, address, err
}
