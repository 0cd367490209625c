package changed

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	keyless = reject.Reason{
		Code: "key_empty",
		Text: "the key for detecting changes is empty; fill it in, or filter the record in an earlier step",
	}
	memoryFull = reject.Reason{
		Code: "memory_full",
		Text: "the integration remembers the maximum number of keys; set or shorten forget_after, or run signalbox integrations forget, then resend the record",
	}
	keyNotSingle = reject.Reason{Code: "key_not_single", Text: "{field}: {reason}"}
)

// SkippedKeys is shared within a call. During [Comparison.OnSkipped], it has the keys of the batch.
type SkippedKeys struct {
	Width int     // the number of values in a key
	Rows  [][]any // each starts with its key
}

// batch has items, and the values that are read from each.
type batch struct {
	items []*pipeline.Item
	rows  [][]any
}

// Select returns the valid items that are new or changed. It sets the problem of those that it rejects.
func (c *Comparison) Select(items []*pipeline.Item) ([]*pipeline.Item, error) {
	valid, err := c.read(items)
	if err != nil || len(valid.items) == 0 {
		return nil, err
	}
	digested, err := c.digester.digest(c.run, valid.rows)
	if err != nil {
		return nil, err
	}
	keyed := c.rejectKeyless(valid, digested.Keyless)
	compared, err := c.compare(digested.Digests, keyed)
	if err != nil {
		return nil, err
	}
	for _, i := range compared.Full {
		c.reject(keyed.items[i], memoryFull.New())
	}
	if err := c.reportSkipped(keyed, &compared); err != nil {
		return nil, err
	}
	return c.claim(keyed, &compared), nil
}

func (c *Comparison) rejectKeyless(valid batch, indexes []int) (keyed batch) {
	if indexes == nil {
		return valid
	}
	for _, i := range indexes {
		c.reject(valid.items[i], keyless.New())
	}
	for i, item := range valid.items {
		if item.Problem == nil {
			keyed.items, keyed.rows = append(keyed.items, item), append(keyed.rows, valid.rows[i])
		}
	}
	return keyed
}

func (c *Comparison) reportSkipped(keyed batch, compared *store.Compared) error {
	if c.OnSkipped == nil || len(keyed.items) <= max(len(compared.Passed)+len(compared.Full), 1) {
		return nil
	}
	keys := c.run.Shared[SkippedKeys]()
	*keys = SkippedKeys{Width: len(c.options.Key), Rows: keyed.rows}
	defer func() { keys.Rows = nil }()
	return c.OnSkipped(slices.Concat(compared.Passed, compared.Full))
}

// claim gives each item that has passed the next claim, and returns those items.
func (c *Comparison) claim(keyed batch, compared *store.Compared) []*pipeline.Item {
	passed, claims := make([]*pipeline.Item, len(compared.Passed)), make([]int, len(compared.Passed))
	for n, i := range compared.Passed {
		item := keyed.items[i]
		passed[n], claims[n] = item, c.claims
		item.ChangedKey, item.Unchanged, item.Claims = c.keyOf(keyed.rows[i]), false, claims[n:n+1:n+1]
		c.claims++
	}
	for _, i := range compared.Again {
		if c.repeatedClaims == nil {
			c.repeatedClaims = map[int]bool{}
		}
		c.repeatedClaims[keyed.items[i].Claims[0]] = true
	}
	c.withheld, c.unconfirmed = compared.Withheld, nil
	if len(c.withheld) > 0 {
		for _, i := range compared.Unconfirmed {
			c.unconfirmed = append(c.unconfirmed, keyed.items[i])
		}
	}
	if !c.confirmsAtEnd {
		c.open = append(c.open, passed...)
	}
	return passed
}

func (c *Comparison) keyOf(row []any) []any {
	return slices.Clip(row[:min(len(row), len(c.options.Key))])
}

func (c *Comparison) compare(digests []byte, keyed batch) (store.Compared, error) {
	if !c.run.Remembers {
		return c.compareWithinSample(digests), nil
	}
	query := store.Comparison{Digests: digests, ForgetAfter: c.options.ForgetAfter, Postpone: c.PostponesClaims}
	if c.options.Fields != nil {
		query.Fields = c.digester.fields
	}
	compared, err := c.run.Store.Compare(query)
	if err != nil || compared.Former == nil {
		return compared, err
	}
	query.FormerOf = compared.Former
	names := value.JSON(namesOf(c.options))
	for _, fields := range compared.FormerFields {
		// The rows have no values for another key or another list.
		if fields = cmp.Or(fields, names); !strings.HasPrefix(fields, names[:len(names)-1]) {
			continue
		}
		former, err := c.formerDigests(fields, keyed, compared.Former)
		if err != nil {
			return compared, err
		}
		query.Former = append(query.Former, former)
	}
	return c.run.Store.Compare(query)
}

// formerDigests returns the digests that some records would have had with other compared fields.
func (c *Comparison) formerDigests(fields string, keyed batch, indexes []int) ([]byte, error) {
	former, err := newDigester(fields, len(c.options.Key))
	if err != nil {
		return nil, err
	}
	rows := make([][]any, len(indexes))
	for n, i := range indexes {
		row := keyed.rows[i]
		if c.digester.compared.needsRecord() {
			row = row[:len(row)-1]
		}
		if former.compared.needsRecord() {
			row = append(slices.Clip(row), keyed.items[i].Record)
		}
		rows[n] = row
	}
	digested, err := former.digest(c.run, rows)
	return digested.Digests, err
}

func (c *Comparison) compareWithinSample(digests []byte) (compared store.Compared) {
	if c.sample == nil {
		c.sample = map[uint64]uint64{}
	}
	index := 0
	for key, values := range store.Digests(digests) {
		if known, ok := c.sample[key]; !ok || known != values {
			compared.Passed = append(compared.Passed, index)
		}
		c.sample[key] = values
		index++
	}
	return compared
}

// read returns the items that are valid, also after their values have been read.
func (c *Comparison) read(items []*pipeline.Item) (batch, error) {
	valid := batch{make([]*pipeline.Item, 0, len(items)), make([][]any, 0, len(items))}
	budget := c.run.Memory.Batch()
	for _, item := range items {
		if item.Problem != nil {
			continue
		}
		row, err := c.rowOf(item)
		if err == nil {
			err = budget.AddAll(item.MirrorKeys)
		}
		if err != nil {
			if !reject.Is(err) {
				return valid, err
			}
			c.reject(item, c.namingKey(reject.As(err)))
			continue
		}
		if len(c.mirrors) > 0 || c.PrecedesGroup {
			item.Unchanged = true
		}
		valid.items, valid.rows = append(valid.items, item), append(valid.rows, row)
	}
	return valid, nil
}

func (c *Comparison) rowOf(item *pipeline.Item) ([]any, error) {
	meta := c.run.Meta
	if c.options.UsesMeta {
		meta = c.metaOf(item)
	}
	row, err := c.options.Read(c.run, item.Record, meta)
	if err != nil {
		return nil, err
	}
	if len(c.mirrors) > 0 {
		// If only the keys of its rows changed, a mirror would remove the old rows and lack the new ones.
		if item.MirrorKeys, err = c.mirrorKeysOf(item); err != nil {
			return nil, err
		}
		item.ChangedKey = c.keyOf(row)
		row = append(slices.Clip(row), item.MirrorKeys)
	}
	switch {
	case !c.digester.compared.needsRecord():
		return row, nil
	case c.mayHaveEmpty(row):
		return append(slices.Clip(row), item.Record), nil
	}
	return append(slices.Clip(row), value.Null), nil
}

func (c *Comparison) mayHaveEmpty(row []any) bool {
	start := len(c.options.Key)
	end := start + len(c.options.Compare)
	if len(row) < end {
		return true
	}
	return slices.ContainsFunc(row[start:end], func(v any) bool {
		switch v := v.(type) {
		case string:
			return value.Trim(v) == ""
		case value.Number, bool:
			return false
		}
		return true
	})
}

// namingKey adds the names of the key's fields to a rejection by Read, which requires a single value only of those.
func (c *Comparison) namingKey(e *reject.Error) *reject.Error {
	if e.Kind != reject.NotSingle {
		return e
	}
	return keyNotSingle.New("field", strings.Join(c.options.Key, " or "), "reason", e)
}

func (c *Comparison) mirrorKeysOf(item *pipeline.Item) ([]any, error) {
	all := make([]any, len(c.mirrors))
	for i, mirror := range c.mirrors {
		read := mirror.SelectedKeys
		if read == nil {
			read = mirror.Keys
		}
		switch keys, err := read(c.run, item.Record, c.metaOf(item)); {
		case err == nil:
			all[i] = keys
		case reject.Is(err):
			all[i] = value.Null // its target rejects it
		default:
			return nil, err
		}
	}
	return all, nil
}

func (c *Comparison) reject(item *pipeline.Item, e *reject.Error) {
	item.Problem, item.Unchanged = c.run.Describe(e, "steps."+strconv.Itoa(c.Index), item.Line), false
}
