package merge

import (
	"maps"

	"signalbox.internal/node/api"
)

// Origin is a definition or package as a source last sent it. Its JSON form is stored in the ODB.
type Origin struct {
	Key
	Kind           string `json:"kind,omitempty"`
	Name           string `json:"name,omitempty"` // in the source
	SourceID       string `json:"source_id,omitempty"`
	SourceRevision int64  `json:"source_revision,omitempty"`
	Adopted        bool   `json:"adopted,omitempty"` // the source did not create it

	Fields  map[string]string `json:"fields,omitempty"` // fingerprints by JSON pointer
	Applied api.Attribution   `json:"applied,omitzero"` // only in the entry of the source itself
}

// Key identifies an [Origin].
type Key struct {
	Source string `json:"source"`
	// ID is the ID of the definition on this cluster, KIND/NAME for a service or package, or
	// "source" for the entry that describes the source's latest promotion.
	ID string `json:"id"`
}

// Origins is everything that was promoted to a cluster. The Fields of its entries are shared: read only.
type Origins map[Key]Origin

const (
	sourceItem = "source"
	unknown    = "?" // the fingerprint of a field whose difference was never settled
)

// Equal reports whether two origins are the same.
func (o Origin) Equal(other Origin) bool {
	return o.Key == other.Key && o.Name == other.Name && o.SourceID == other.SourceID && o.SourceRevision == other.SourceRevision &&
		o.Adopted == other.Adopted && o.Applied.Revision == other.Applied.Revision && maps.Equal(o.Fields, other.Fields)
}

// Stamp records a source's latest promotion. One that created no revision has the revision 0, and
// does not replace an earlier attribution.
func (all Origins) Stamp(source api.ProjectSource, applied api.Attribution) {
	key := Key{source.ID, sourceItem}
	o, known := all[key]
	if !known || applied.Revision != 0 {
		o.Applied = applied
	}
	if !source.Partial || source.Revision > o.SourceRevision {
		o.SourceRevision = source.Revision
	}
	o.Key, o.Name = key, source.Name
	all[key] = o
}

func (all Origins) clone() Origins {
	out := make(Origins, len(all))
	maps.Copy(out, all)
	return out
}

// setField stores a fingerprint; that of a default is empty.
func setField(fields map[string]string, pointer, fingerprint string) {
	if fingerprint == "" {
		delete(fields, pointer)
	} else {
		fields[pointer] = fingerprint
	}
}
