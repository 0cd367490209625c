package zato

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
)

// nameAll gives every object that becomes a definition its name. Names that need
// no cleaning keep theirs, whatever comes with them; among others that meet, one
// whose type comes first does. So a file gives the same names each time.
func (c *converter) nameAll() {
	order := slices.Clone(c.jobs)
	rank := func(j *job) int {
		if importer.CleanName(j.o.name) == j.o.name {
			return int(j.o.typ.family)
		}
		return 100 + int(j.o.typ.family)
	}
	slices.SortStableFunc(order, func(a, b *job) int {
		return cmp.Or(rank(a)-rank(b), strings.Compare(a.o.name, b.o.name))
	})
	taken := map[string]bool{}
	for _, j := range order {
		if kind := j.o.typ.kind; kind != "" && !j.left() {
			j.as = freeName(taken, kind, j.o)
			taken[kind+"/"+j.as] = true
		}
	}
}

// freeName finds a name for an object that no other has.
func freeName(taken map[string]bool, kind string, o *object) string {
	base := importer.CleanName(o.name)
	if base == "" {
		base = o.typ.word + "-" + importer.Digest(o.name)
	}
	if !taken[kind+"/"+base] {
		return base
	}
	for _, suffix := range []string{o.typ.word, importer.Digest(o.name), importer.Digest(o.section + "/" + o.name)} {
		if name := importer.CleanName(base + "-" + suffix); name != "" && !taken[kind+"/"+name] {
			return name
		}
	}
	return importer.CleanName(o.typ.word + "-" + importer.Digest(o.name) + "-" + importer.Digest(place(o.file, o.line)))
}
