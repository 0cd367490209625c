package merge

import (
	"cmp"
	"maps"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
)

// Origin is a definition or package as a source last sent it. Its JSON form is stored in the ODB.
type Origin struct {
	Key
	Kind           string `json:"kind,omitempty"`
	Name           string `json:"name,omitempty"` // in the source
	SourceID       string `json:"source_id,omitempty"`
	SourceRevision int64  `json:"source_revision,omitempty"`
	Restore        string `json:"restore,omitempty"`  // see [RestoreKey]
	Adopted        bool   `json:"adopted,omitempty"`  // the source did not create it
	Edited         bool   `json:"edited,omitempty"`   // in a project folder, so the exporting cluster may lack these values
	Declined       bool   `json:"declined,omitempty"` // its creation was declined, so its absence is no local change

	Fields map[string]string `json:"fields,omitempty"` // fingerprints by JSON pointer

	// Only the entry of the source itself has these.
	Applied    promotionapi.Attribution `json:"applied,omitzero"`
	Request    string                   `json:"request,omitempty"`     // identifies the request that created Applied.Revision
	LastChange int64                    `json:"last_change,omitempty"` // see [lastChange]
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
		o.Restore == other.Restore && o.Adopted == other.Adopted && o.Edited == other.Edited && o.Declined == other.Declined && o.LastChange == other.LastChange &&
		o.Applied.Revision == other.Applied.Revision && maps.Equal(o.Fields, other.Fields)
}

// Stamp records a source's latest promotion. One that created no revision has the revision 0, and
// does not replace an earlier attribution.
func (all Origins) Stamp(source projectapi.ProjectSource, applied promotionapi.Attribution, request string) {
	key := Key{source.ID, sourceItem}
	o, known := all[key]
	if !known || applied.Revision != 0 {
		o.Applied, o.Request = applied, request
	}
	changed := lastChange(source)
	if !source.Partial && changed < o.LastChange { // a downgrade
		o.SourceRevision, o.LastChange = 0, 0
	}
	o.SourceRevision, o.LastChange = max(o.SourceRevision, source.Revision, changed), max(o.LastChange, changed)
	o.Key, o.Name = key, source.Name
	all[key] = o
}

// Latest returns the entry that describes a source's latest promotion, or the zero value.
func (all Origins) Latest(source string) Origin { return all[Key{source, sourceItem}] }

// lastChange returns the source's newest revision that affects a project. Unlike the cluster's
// revision, it can also be derived from a project folder.
func lastChange(source projectapi.ProjectSource) int64 {
	last := source.LastDeletion
	for _, d := range source.Definitions {
		last = max(last, d.Revision)
	}
	return cmp.Or(last, source.Revision)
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
