package loop

import (
	"errors"
	"io"
	"iter"
	"reflect"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/packed"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// batchSpool is like a [pipeline.Spool] of deferred batches. Every record of a run can pass it, so it packs the fields
// that most items have, and uses JSON only for the others.
type batchSpool struct {
	first   *deferred
	rest    *packed.Queue
	encoder packed.Encoder
}

// packedFields is the number of values that pack adds for an item.
const packedFields = 10

func newBatchSpool(blobs *service.Blobs) *batchSpool {
	return &batchSpool{rest: packed.NewQueue(blobs)}
}

// Add appends a batch.
func (s *batchSpool) Add(batch deferred) error {
	if s.first == nil {
		s.first = &batch
		return nil
	}
	outlets, err := value.Marshal(batch.Outlets)
	if err != nil {
		return err
	}
	s.encoder.Reset()
	s.encoder.Add(string(outlets))
	rest := new(pipeline.Item)
	for _, item := range batch.Items {
		*rest = *item
		if err := s.pack(rest); err != nil {
			return err
		}
	}
	return s.rest.Push(&s.encoder)
}

// pack adds the values of an item, which it changes.
func (s *batchSpool) pack(item *pipeline.Item) error {
	object := value.AsObject(item.Record)
	isUnchanged := object != nil && object == value.AsObject(item.Source)
	if isUnchanged {
		item.Record = nil
	}
	var results any
	if item.Results != nil {
		results = mapped(item.Results, func(ofTarget []any) any { return ofTarget })
	}
	for _, v := range [...]any{item.ID, value.Int(item.Line), item.File, value.Int(item.Position), item.Source, item.Record, isUnchanged, results} {
		s.encoder.Add(v)
	}
	s.encoder.Add(strconv.FormatUint(item.Reached, 10))
	item.ID, item.Line, item.File, item.Position, item.Source, item.Record, item.Results, item.Reached = "", 0, "", 0, nil, nil, nil, 0
	if reflect.ValueOf(item).Elem().IsZero() {
		s.encoder.Add(nil)
		return nil
	}
	others, err := value.Marshal(item)
	s.encoder.Add(string(others))
	return err
}

// unpack sets the fields of an empty item.
func unpack(values []any, item *pipeline.Item) (err error) {
	if others, ok := values[9].(string); ok {
		if err := value.Unmarshal([]byte(others), item); err != nil {
			return err
		}
	}
	item.ID, item.Line, item.File, item.Position = value.AsString(values[0]), value.AsInt(values[1]), value.AsString(values[2]), value.AsInt(values[3])
	item.Source, item.Record = values[4], values[5]
	if isUnchanged := values[6] == true; isUnchanged {
		item.Record = item.Source
	}
	if results, ok := values[7].([]any); ok {
		item.Results = mapped(results, value.AsList)
	}
	item.Reached, err = strconv.ParseUint(value.AsString(values[8]), 10, 64)
	return err
}

// Drain removes and yields the batches. After an interrupted loop, another one yields the rest.
func (s *batchSpool) Drain() iter.Seq2[deferred, error] {
	return func(yield func(deferred, error) bool) {
		s.encoder = packed.Encoder{}
		if first := s.first; first != nil {
			s.first = nil
			if !yield(*first, nil) {
				return
			}
		}
		for {
			batch, err := s.pop()
			if errors.Is(err, io.EOF) {
				s.rest.Close()
				return
			}
			if !yield(batch, err) || err != nil {
				return
			}
		}
	}
}

func (s *batchSpool) pop() (batch deferred, err error) {
	values, err := s.rest.Pop()
	if err != nil {
		return batch, err
	}
	if err := value.Unmarshal([]byte(value.AsString(values[0])), &batch.Outlets); err != nil {
		return batch, err
	}
	items := make([]pipeline.Item, len(values)/packedFields)
	batch.Items = make([]*pipeline.Item, len(items))
	for i := range items {
		batch.Items[i] = &items[i]
		if err := unpack(values[1+i*packedFields:], &items[i]); err != nil {
			return batch, err
		}
	}
	return batch, nil
}
