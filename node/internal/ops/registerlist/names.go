package registerlist

import (
	"fmt"
	"regexp"
	"strings"

	"signalbox.internal/node/wire/deviceapi"
)

var reservedName = regexp.MustCompile(`^(reserved|reserviert)$`)

// isGap reports whether a row only marks unused addresses: it is named "reserved", and has a range or no type.
func (p *parser) isGap(r row) bool {
	untyped := p.columns["type"] >= 0 && p.cell(r, "type").Text == ""
	return reservedName.MatchString(simplify(p.cell(r, "name").Text)) && (untyped || strings.ContainsAny(p.cell(r, "address").Text, "-–"))
}

// repeatedNames returns the names that get their address, after asking about them. All rows with such a name
// get it, so that a name does not move to another register when the vendor reorders the list.
func (p *parser) repeatedNames(rows []row) map[string]bool {
	seen, repeated := map[string]bool{}, map[string]bool{}
	for _, r := range rows {
		name := p.cell(r, "name").Text
		if name == "" || p.cell(r, "address").Text == "" {
			continue
		}
		if seen[name] && p.ask("duplicates", name, "address", "first") == "address" {
			repeated[name] = true
		}
		seen[name] = true
	}
	return repeated
}

// makeNamesUnique appends the address to the repeated names, and turns remaining duplicates into errors.
func makeNamesUnique(rows []deviceapi.RegisterRow, repeated map[string]bool) {
	registers := map[[2]string]string{} // by name and written address; empty if they are in several tables
	for _, r := range rows {
		if r.Register == nil {
			continue
		}
		key := [2]string{r.Register.Name, r.Address}
		if earlier, ok := registers[key]; ok && earlier != r.Register.Register {
			registers[key] = ""
		} else {
			registers[key] = r.Register.Register
		}
	}
	named := map[string]int{}
	for i, r := range rows {
		if r.Register == nil {
			continue
		}
		name, advice := r.Register.Name, "rename one of them, or set duplicates=address"
		if repeated[name] {
			suffix := r.Address
			if registers[[2]string{name, r.Address}] == "" {
				suffix = r.Register.Register
			}
			name, advice = name+" "+suffix, "remove or rename one of them"
		}
		if first := named[name]; first != 0 {
			rows[i].Register, rows[i].Error = nil, fmt.Sprintf("row %d has the name %.40q too; %s", first, name, advice)
		} else {
			r.Register.Name, named[name] = name, r.Row
		}
	}
}
