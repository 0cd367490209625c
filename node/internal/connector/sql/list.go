package sql

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// list is the value of a list parameter, as in IN (:ids).
type list []any

// maxListValues is above the number of parameters that any database accepts.
const maxListValues = 1 << 16

// emptySubquery has no rows in MySQL and Oracle.
const emptySubquery = "(SELECT NULL FROM DUAL WHERE 1 = 0)"

func listFromJSON(text json.RawMessage) (any, error) {
	values := list{}
	for r := newJSONReader(text); r.more(']'); {
		if len(values) == maxListValues {
			return nil, fmt.Errorf("has more than %d values, which no database accepts; %s", maxListValues, splitAdvice)
		}
		v, err := r.param()
		if err != nil {
			return nil, fmt.Errorf("has an invalid element at index %d: it %w", len(values), err)
		}
		values = append(values, v)
	}
	return values, nil
}

const splitAdvice = "split the list, or insert it into a table with execMany and join that table"

// listUse is one occurrence of "[NOT] IN (:name)" in a statement.
type listUse struct {
	name     string
	from, to int // bytes of the whole clause
	negated  bool
}

// expand replaces each list parameter with one parameter per element.
func (s *link) expand(st statement) (statement, error) {
	var sizes map[string]int
	for name, v := range st.Params {
		if values, ok := v.(list); ok {
			if sizes == nil {
				sizes = map[string]int{}
			}
			sizes[name] = len(values)
		}
	}
	if sizes == nil {
		return st, nil
	}
	sh, err := s.shape(st.SQL)
	if err != nil {
		return st, err
	}
	if _, err := sh.values(st.Params); err != nil {
		return st, err
	}
	uses, err := findLists(st.SQL, s.dialect.lexis, sizes)
	if err != nil {
		return st, err
	}
	if err := s.pad(sh, sizes); err != nil {
		return st, err
	}
	st.SQL, st.Params = s.dialect.rewrite(st.SQL, uses, sizes), flatten(st.Params, sizes)
	return st, nil
}

// findLists locates the lists in a statement that [parseSQL] accepts.
func findLists(text string, lex lexis, lists map[string]int) ([]listUse, error) {
	type token struct {
		text string
		at   int
	}
	var uses []listUse
	var last [4]token // the latest is last
	s := scanner{text: text, lex: lex}
	open := "" // a list that needs its closing parenthesis
	for s.pos < len(text) {
		at, comment := s.pos, s.commentStarts()
		if err := s.step(); err != nil {
			return nil, err
		}
		word := strings.TrimSpace(text[at:s.pos])
		if comment || word == "" {
			continue
		}
		if open != "" {
			if word != ")" || last[2].text != "(" || !strings.EqualFold(last[1].text, "in") {
				break
			}
			use := listUse{name: open, from: last[1].at, to: s.pos}
			if strings.EqualFold(last[0].text, "not") {
				use.from, use.negated = last[0].at, true
			}
			uses, open = append(uses, use), ""
		}
		if _, isList := lists[word[1:]]; isList && isParam(word) {
			open = word[1:]
		}
		last = [4]token{last[1], last[2], last[3], {word, at}}
	}
	if open != "" {
		return nil, errors.New("the parameter :" + open + " is an array, which is allowed only as IN (:" + open + "); for a JSON column, use JSON.stringify")
	}
	return uses, nil
}

// pad checks the database's limits and rounds the sizes up to powers of two as far as the limits
// allow. Otherwise each length of a list would be a separate prepared statement.
func (s *link) pad(sh *shape, sizes map[string]int) error {
	total, uses := 0, map[string]int{}
	var names []string
	for _, name := range sh.names {
		size, isList := sizes[name]
		if !isList {
			total++
			continue
		}
		if limit := s.dialect.maxList; limit > 0 && size > limit {
			return fmt.Errorf("the list :%s has %d values, but %s allows at most %d; %s", name, size, s.spec.Driver, limit, splitAdvice)
		}
		if uses[name]++; uses[name] == 1 {
			names = append(names, name)
		}
		total += size
	}
	spare := s.dialect.maxParams - total
	if spare < 0 {
		longest := slices.MaxFunc(names, func(a, b string) int { return sizes[a] - sizes[b] })
		return fmt.Errorf("with the list :%s, the statement has %d parameters, but %s allows at most %d; %s",
			longest, total, s.spec.Driver, s.dialect.maxParams, splitAdvice)
	}
	for _, name := range names {
		size := sizes[name]
		if size == 0 {
			continue
		}
		padded := min(1<<bits.Len(uint(size-1)), size+spare/uses[name])
		if s.dialect.maxList > 0 {
			padded = min(padded, s.dialect.maxList)
		}
		sizes[name], spare = padded, spare-(padded-size)*uses[name]
	}
	return nil
}

// elementName names an element of a list. The separator keeps it apart from ordinary names.
func elementName(name string, i int) string { return name + "\u00b7" + strconv.Itoa(i) }

func (d dialect) rewrite(text string, uses []listUse, sizes map[string]int) string {
	var b strings.Builder
	at := 0
	for _, use := range uses {
		b.WriteString(text[at:use.from])
		at = use.to
		in, empty := "IN (", d.emptyIn
		if use.negated {
			in, empty = "NOT IN (", d.emptyOut
		}
		if sizes[use.name] == 0 {
			b.WriteString(empty)
			continue
		}
		b.WriteString(in)
		for i := range sizes[use.name] {
			if i > 0 {
				b.WriteByte(',')
			}
			b.WriteString(":" + elementName(use.name, i))
		}
		b.WriteByte(')')
	}
	b.WriteString(text[at:])
	return b.String()
}

// flatten returns params with the elements of lists as separate values. A padded list repeats its
// last element.
func flatten(params map[string]any, sizes map[string]int) map[string]any {
	flat := make(map[string]any, len(params))
	for name, v := range params {
		values, isList := v.(list)
		if !isList {
			flat[name] = v
			continue
		}
		for i := range sizes[name] {
			flat[elementName(name, i)] = values[min(i, len(values)-1)]
		}
	}
	return flat
}
