package state

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/odb"
)

// List tells administrators which entries there are; see stateadmin.KeyValues.
func (v *values) List(ctx context.Context, prefix, after string, limit int) (stateapi.KeyValues, error) {
	page, err := v.keys(ctx, prefix, after, limit)
	if err != nil {
		return stateapi.KeyValues{}, problem(err)
	}
	items, err := v.described(ctx, page.Keys)
	return stateapi.KeyValues{Items: items, Next: page.Next}, problem(err)
}

// sizeOf is the command that measures a type of Redis, and our word for it.
var sizeOf = map[string]struct{ command, word string }{
	"string": {"STRLEN", "value"}, "list": {"LLEN", "list"}, "hash": {"HLEN", "hash"},
}

// described tells the type, size and end of entries. Those that have gone are left out.
func (v *values) described(ctx context.Context, keys []string) ([]stateapi.KeyValue, error) {
	out := make([]stateapi.KeyValue, 0, len(keys))
	asked := make([]kv.Command, 0, 2*len(keys))
	for _, key := range keys {
		asked = append(asked, kv.Command{Name: "TYPE", Key: space + key}, kv.Command{Name: "PTTL", Key: space + key})
	}
	told, err := v.ask(ctx, asked)
	if err != nil {
		return nil, err
	}
	asked = asked[:0]
	now := v.now()
	for i, key := range keys {
		kind, known := sizeOf[textOf(told[2*i])]
		if !known {
			continue
		}
		one := stateapi.KeyValue{Key: key, Type: kind.word}
		if left, _ := told[2*i+1].(int64); left > 0 {
			one.Expires = now.Add(time.Duration(left) * time.Millisecond).Truncate(time.Millisecond).UTC()
		}
		out, asked = append(out, one), append(asked, kv.Command{Name: kind.command, Key: space + key})
	}
	sizes, err := v.ask(ctx, asked)
	if err != nil {
		return nil, err
	}
	for i, size := range sizes {
		out[i].Size, _ = size.(int64) // else it was replaced by another type just now
	}
	return out, nil
}

func (v *values) ask(ctx context.Context, commands []kv.Command) ([]any, error) {
	if len(commands) == 0 {
		return nil, nil
	}
	replies, err := v.redis.Do(ctx, commands...)
	return replies, redisFault("describe", "keys", err)
}

// mostShown is how many items of a list administrators see.
const mostShown = 1000

// Show returns an entry with its value; see stateadmin.KeyValues.
func (v *values) Show(ctx context.Context, key string) (stateapi.KeyValue, error) {
	if err := checkKey(key); err != nil {
		return stateapi.KeyValue{}, problem(err)
	}
	all, err := v.described(ctx, []string{key})
	if err != nil {
		return stateapi.KeyValue{}, problem(err)
	}
	if len(all) == 0 {
		return stateapi.KeyValue{}, noEntry("read", key)
	}
	one := all[0]
	var value any
	switch one.Type {
	case "list":
		last := int64(mostShown - 1)
		value, err = v.items(ctx, rangeArgs{Key: key, To: &last})
		one.Partial = one.Size > mostShown
	case "hash":
		value, err = v.fields(ctx, key)
	default:
		item, gerr := v.get(ctx, key)
		if gerr == nil && !item.Found {
			return stateapi.KeyValue{}, noEntry("read", key)
		}
		one.Value = item.Value
		return one, problem(gerr)
	}
	if err == nil {
		one.Value, err = json.Marshal(value)
	}
	return one, problem(err)
}

func noEntry(op, key string) error {
	return odb.Errorf(odb.NotFound, op+" entry", key, "the key does not exist")
}

// Put stores a value; see stateadmin.KeyValues.
func (v *values) Put(ctx context.Context, key string, in stateapi.SetKeyValue) (stateapi.KeyValue, error) {
	done, err := v.set(ctx, setting{Key: key, Value: in.Value, Expires: in.Expires, Absent: in.Absent, Was: in.Was})
	switch {
	case err != nil:
		return stateapi.KeyValue{}, problem(err)
	case !done && in.Absent:
		return stateapi.KeyValue{}, odb.Errorf(odb.Conflict, "store entry", key, "the key already exists")
	case !done:
		return stateapi.KeyValue{}, odb.Errorf(odb.Conflict, "store entry", key, "the value has changed; read it again")
	}
	return v.Show(ctx, key)
}

// Remove removes an entry; see stateadmin.KeyValues.
func (v *values) Remove(ctx context.Context, key string) error {
	there, err := v.remove(ctx, key)
	if err == nil && !there {
		return noEntry("delete", key)
	}
	return problem(err)
}

// problem makes an error for services one for administrators, whose input is at fault where
// a service would be.
func problem(err error) error {
	f, ok := errors.AsType[*service.Error](err)
	if !ok {
		return err
	}
	p := &api.Problem{Status: f.Status, Code: api.CodeInvalid, Detail: f.Message}
	switch f.Status {
	case http.StatusServiceUnavailable:
		p.Code = api.CodeUnavailable
	case http.StatusRequestEntityTooLarge:
		p.Code = api.CodeTooLarge
	case http.StatusInternalServerError:
		p.Status = http.StatusUnprocessableEntity
	}
	return p
}
