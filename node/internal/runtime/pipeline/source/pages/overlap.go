package pages

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var idNames = []string{"id", "ID", "Id", "_id", "uuid", "guid"}

// digest has enough bits to distinguish millions of records.
type digest [12]byte

// overlap finds records that appear on two pages. The list has then shifted while it was read, so other records can be
// on none.
type overlap struct {
	run     *pipeline.Run
	records map[digest]int32 // the page of each
	keys    map[digest]int32 // the same for the keys of a mirror
	scratch []byte

	sharesKeys  bool // records of one page share a key, as lines do
	keyEvidence string
}

func newOverlap(run *pipeline.Run) *overlap {
	return &overlap{run: run, records: map[digest]int32{}, keys: map[digest]int32{}}
}

func (o *overlap) digestOf(v any) digest {
	o.scratch = value.Append(o.scratch[:0], v)
	sum := sha256.Sum256(o.scratch)
	return digest(sum[:])
}

// add adds a page, and returns the evidence that it repeats a record. Without a mirror, records without an ID may be
// equal.
func (o *overlap) add(records []any, number int) (evidence string, _ error) {
	page, idName := int32(number), idNameOf(records) //nolint:gosec // no run reads that many pages
	if !o.run.Mirrors && idName == "" {
		return "", nil
	}
	for _, record := range records {
		content := o.digestOf(record)
		if first, isKnown := o.records[content]; isKnown {
			if first != page && evidence == "" {
				evidence = fmt.Sprintf("pages %d and %d have the same record", first, page)
			}
			continue
		}
		o.records[content] = page
		if !o.run.Mirrors || o.sharesKeys {
			continue
		}
		if err := o.addKey(record, idName, page); err != nil {
			return "", err
		}
	}
	return evidence, nil
}

func idNameOf(records []any) string {
	isSet := func(name string) bool { return len(records) > 0 && !value.IsMissing(value.Get(records[0], name)) }
	if i := slices.IndexFunc(idNames, isSet); i >= 0 {
		return idNames[i]
	}
	return ""
}

// repeatedKey returns the evidence that a record was repeated with other values.
func (o *overlap) repeatedKey() string {
	if o.sharesKeys {
		return ""
	}
	return o.keyEvidence
}

// addKey treats records as different if their IDs are, or their keys in any mirrored table.
func (o *overlap) addKey(record any, idName string, page int32) error {
	parts, err := o.mirroredKeys(record)
	if idName != "" {
		parts = append(parts, value.Get(record, idName))
	}
	if err != nil || len(parts) == 0 {
		return err
	}
	key := o.digestOf(parts)
	previous, isKnown := o.keys[key]
	o.keys[key] = page
	if previous == page {
		o.sharesKeys = true
	} else if isKnown && o.keyEvidence == "" {
		o.keyEvidence = fmt.Sprintf("pages %d and %d have the same key", previous, page)
	}
	return nil
}

func (o *overlap) mirroredKeys(record any) (all []any, _ error) {
	for _, keysOf := range o.run.MirrorKeys {
		keys, err := keysOf(o.run, record, o.run.Meta)
		if reject.Is(err) {
			return nil, nil // the run rejects that record
		}
		if err != nil {
			return nil, err
		}
		all = append(all, keys...)
	}
	return all, nil
}
