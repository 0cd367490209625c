package state

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// dictionary translates by the table of its definition.
type dictionary struct {
	name    string
	id      string
	version int64
	updated int64 // versions repeat after a rescue or restore
	ignore  bool  // capital and small letters are the same
	systems []string
	rows    [][]string

	index []sync.Once // by system
	lines []map[string][]int32
}

// NewDictionary returns the dictionary of a definition.
func newDictionary(def odb.Definition, spec *odb.DictionarySpec) (*dictionary, error) {
	systems, rows, err := spec.Rows()
	if err != nil {
		return nil, err
	}
	return &dictionary{
		name: def.Name, id: def.ID, version: def.Version, updated: def.Updated.UnixMicro(), ignore: spec.IgnoreCase, systems: systems, rows: rows,
		index: make([]sync.Once, len(systems)), lines: make([]map[string][]int32, len(systems)),
	}, nil
}

// plain is what two codes have in common that count as equal.
func (d *dictionary) plain(code string) string {
	code = norm.NFC.String(strings.TrimSpace(code))
	if d.ignore {
		code = cases.Fold().String(code)
	}
	return code
}

func (d *dictionary) system(name string) (int, error) {
	i := slices.Index(d.systems, name)
	if i < 0 {
		return 0, fault(http.StatusInternalServerError, "dictionary.system", "the dictionary %s has no system %q; its systems are %s", d.name, name, strings.Join(d.systems, ", "))
	}
	return i, nil
}

// translate returns the code of another system; false when it has none for it.
func (d *dictionary) translate(from, to, code string) (string, bool, error) {
	source, err := d.system(from)
	if err != nil {
		return "", false, err
	}
	target, err := d.system(to)
	if err != nil {
		return "", false, err
	}
	d.index[source].Do(func() {
		lines := make(map[string][]int32, len(d.rows))
		for i, row := range d.rows {
			if row[source] != "" {
				key := d.plain(row[source])
				lines[key] = append(lines[key], int32(i))
			}
		}
		d.lines[source] = lines
	})
	for _, line := range d.lines[source][d.plain(code)] {
		if found := d.rows[line][target]; found != "" {
			return found, true, nil
		}
	}
	return "", false, nil
}

// dictionaries are those that are defined.
type dictionaries struct {
	all atomic.Pointer[map[string]*dictionary]
}

// apply makes the dictionaries those of the configuration. One that has not changed stays.
func (s *dictionaries) apply(snap *odb.Snapshot) {
	before, now := s.defined(), map[string]*dictionary{}
	for _, def := range odb.Each[*odb.DictionarySpec](snap) {
		if old := before[def.Name]; old != nil && old.id == def.ID && old.version == def.Version && old.updated == def.Updated.UnixMicro() {
			now[def.Name] = old
			continue
		}
		if d, err := newDictionary(def.Definition, def.S); err == nil { // a definition was validated
			now[def.Name] = d
		}
	}
	s.all.Store(&now)
}

func (s *dictionaries) defined() map[string]*dictionary {
	if all := s.all.Load(); all != nil {
		return *all
	}
	return nil
}

func (s *dictionaries) dictionary(name string) (*dictionary, error) {
	all := s.defined()
	if d := all[name]; d != nil {
		return d, nil
	}
	return nil, notDefined(codeNoDictionary, "dictionary", name, slices.Sorted(maps.Keys(all)))
}

type translation struct {
	Dictionary string   `json:"dictionary"`
	From       string   `json:"from"`
	To         string   `json:"to"`
	Code       string   `json:"code"`
	Default    jsonText `json:"default"` // for a code that is not there; nil: that is an error
}

func (s *dictionaries) translate(in translation) (any, error) {
	d, err := s.dictionary(in.Dictionary)
	if err != nil {
		return nil, err
	}
	code, there, err := d.translate(in.From, in.To, in.Code)
	switch {
	case err != nil:
		return nil, err
	case there:
		return code, nil
	case in.Default != nil:
		return in.Default, nil
	}
	return nil, fault(http.StatusUnprocessableEntity, "dictionary.code", "the dictionary %s has no %s code for %.80q in %s", d.name, in.To, in.Code, in.From)
}

func (s *dictionaries) dictionaryOps() map[string]service.Operation {
	return map[string]service.Operation{
		"dictionary.translate": op("dictionary.translate", func(_ context.Context, _ *service.Call, in translation) (any, error) { return s.translate(in) }),
	}
}
