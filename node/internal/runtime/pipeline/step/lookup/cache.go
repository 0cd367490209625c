package lookup

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The size of each kind of a run's caches, and the overhead of an entry and of a field, in estimated bytes.
const (
	cacheSize = 8 << 20
	entrySize = 200
	fieldSize = 40
)

// budget is what the lookups of a run share.
type budget struct {
	// singles have the results of single queries and requests. They are expensive, so recent ones matter: full caches
	// start over.
	singles     []map[any][]any
	singlesSize int
	// The results of batches are cheap to read again, so full caches retain what they have, and accept no more.
	batchedSize int
}

// cache retains the matches and misses of one lookup that is repeatable, by the ID of their key.
type cache struct {
	singles, batched map[any][]any
	budget           *budget
	findOne          find
	picker           picker
	names            []string // those of the first key
}

// newCache returns a cache whose rows have only some fields, unless those are nil.
func newCache(run *pipeline.Run, findOne find, fields []string) *cache {
	c := &cache{singles: map[any][]any{}, batched: map[any][]any{}, budget: run.Shared[budget](), findOne: findOne, picker: picker{fields: fields}}
	c.budget.singles = append(c.budget.singles, c.singles)
	return c
}

// encodedID is the JSON of a key that is not one plain value.
type encodedID string

// idOf returns a comparable value.
func (c *cache) idOf(params *value.Object) any {
	if c.names == nil {
		c.names = params.Keys()
	}
	if len(c.names) == 1 {
		switch v := params.Get(c.names[0]); v.(type) {
		case []any, *value.Object:
		default:
			return v
		}
	}
	return encodedID(value.JSON(params))
}

// find returns the matches of a key that findAll has no result for.
func (c *cache) find(params *value.Object) ([]any, error) {
	id := c.idOf(params)
	if rows, ok := c.singles[id]; ok {
		return rows, nil
	}
	if c.budget.singlesSize > cacheSize {
		for _, full := range c.budget.singles {
			clear(full)
		}
		c.budget.singlesSize = 0
	}
	rows, err := c.findOne(params)
	if err != nil {
		return nil, err
	}
	for i, row := range rows {
		rows[i] = c.picker.pick(row)
	}
	c.budget.singlesSize += sizeOf(id, rows)
	c.singles[detach(id)] = rows
	return rows, nil
}

// findAll returns the matches of each key, or nil where find has to decide. It queries the missing keys together.
func (c *cache) findAll(list []*value.Object, query *batchQuery) ([][]any, error) {
	results, waiting := make([][]any, len(list)), make([]*key, len(list))
	var missing []*key
	byID := map[any]*key{}
	for i, params := range list {
		id := c.idOf(params)
		if results[i] = c.batched[id]; results[i] == nil {
			results[i] = c.singles[id]
		}
		if results[i] != nil {
			continue
		}
		if waiting[i] = byID[id]; waiting[i] == nil {
			waiting[i] = &key{id: id, params: params}
			byID[id], missing = waiting[i], append(missing, waiting[i])
		}
	}
	if err := query.resolve(missing); err != nil {
		return nil, err
	}
	for i, k := range waiting {
		if k != nil {
			results[i] = k.rows
		}
	}
	for _, k := range missing {
		if k.rows != nil && c.budget.batchedSize <= cacheSize {
			c.budget.batchedSize += sizeOf(k.id, k.rows)
			c.batched[detach(k.id)] = k.rows
		}
	}
	return results, nil
}

func sizeOf(id any, rows []any) int {
	size := entrySize + lengthOf(id)
	for _, row := range rows {
		size += lengthOf(row)
	}
	return size
}

func lengthOf(v any) (length int) {
	var members []any
	switch v := v.(type) {
	case string:
		return len(v)
	case encodedID:
		return len(v)
	case []any:
		members = v
	case *value.Object:
		members = v.Values()
	}
	for _, member := range members {
		length += fieldSize + lengthOf(member)
	}
	return length
}

// detach returns a copy of a value. Its texts can be parts of a whole batch or response, which a cache must not retain.
func detach(v any) any {
	switch v := v.(type) {
	case string:
		return strings.Clone(v)
	case value.Number:
		return value.Number(strings.Clone(string(v)))
	case []any:
		return detachAll(v)
	case *value.Object:
		return value.NewShape(cloneAll(v.Keys())...).New(detachAll(v.Values()))
	}
	return v
}

func detachAll(values []any) []any {
	copies := make([]any, len(values))
	for i, v := range values {
		copies[i] = detach(v)
	}
	return copies
}

func cloneAll(texts []string) []string {
	copies := make([]string, len(texts))
	for i, text := range texts {
		copies[i] = strings.Clone(text)
	}
	return copies
}

// picker copies the used fields of rows.
type picker struct {
	fields []string // nil for all
	except string   // a column that is never copied, unless it is empty

	// from has the keys of the latest row, and indexes the places in it of the keys of to.
	from, to *value.Shape
	indexes  []int
}

func (p *picker) pick(row any) any {
	o := value.AsObject(row)
	if list, ok := row.([]any); ok { // a record of an API
		if p.fields == nil {
			return detach(row)
		}
		var elements value.Builder
		for i, element := range list {
			elements.Set(strconv.Itoa(i), element)
		}
		o = elements.Object()
	}
	values := p.appendFields(make([]any, 0, len(p.indexes)), o)
	for i, v := range values {
		values[i] = detach(v)
	}
	return p.to.New(values)
}

// appendFields appends the values of a row's used fields, whose names are then those of to.
func (p *picker) appendFields(values []any, row *value.Object) []any {
	if p.from == nil || p.from != row.Shape() && !slices.Equal(p.from.Keys(), row.Keys()) {
		p.choose(row.Keys())
	}
	p.from = row.Shape()
	for _, index := range p.indexes {
		values = append(values, row.Values()[index])
	}
	return values
}

func (p *picker) choose(keys []string) {
	var names []string
	p.indexes = nil
	for i, name := range keys {
		if (p.except == "" || name != p.except) && (p.fields == nil || slices.Contains(p.fields, name)) {
			names, p.indexes = append(names, strings.Clone(name)), append(p.indexes, i)
		}
	}
	p.to = value.NewShape(names...)
}
