package state

import (
	"context"
	"net/http"
	"slices"

	"signalbox.internal/node/service"
)

// Both read no more than the node can hand over. The reply is the size where that is too much.
const (
	rangeScript = `local all = redis.call("LRANGE", KEYS[1], ARGV[1], ARGV[2])` + measured
	hashScript  = `local all = redis.call("HGETALL", KEYS[1])` + measured
	measured    = `
local n = 0
for i = 1, #all do n = n + #all[i] end
if n > tonumber(ARGV[#ARGV]) then return n end
return all`
)

// read runs one of these scripts.
func (v *values) read(ctx context.Context, script, key string, args ...any) ([]string, error) {
	reply, err := v.eval(ctx, "read", script, key, append(args, maxRead)...)
	if size, is := reply.(int64); is {
		return nil, fault(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "read %s: the result is %d bytes; the limit for one read is %d", key, size, maxRead)
	}
	items, _ := reply.([]any) // an empty one may come as nil
	out := make([]string, len(items))
	for i, item := range items {
		out[i], _ = item.(string)
	}
	return out, err
}

type pushArgs struct {
	Key    string     `json:"key"`
	Values []jsonText `json:"values"`
	First  bool       `json:"first"` // before the others
}

// push adds items and returns how many there are then.
func (v *values) push(ctx context.Context, in pushArgs) (any, error) {
	if n := len(in.Values); n == 0 || n > maxPush {
		return nil, fault(http.StatusInternalServerError, service.CodeArguments, "push to %s: got %d values; expected 1 to %d", in.Key, n, maxPush)
	}
	args := make([]any, len(in.Values))
	for i, value := range in.Values {
		text, err := stored(in.Key, value)
		if err != nil {
			return nil, err
		}
		args[i] = text
	}
	if in.First { // the first value is the first of the list then, as in JavaScript
		slices.Reverse(args)
		return v.do(ctx, "push to", "LPUSH", in.Key, args...)
	}
	return v.do(ctx, "push to", "RPUSH", in.Key, args...)
}

type popArgs struct {
	Key   string `json:"key"`
	First bool   `json:"first"`
}

func (v *values) pop(ctx context.Context, in popArgs) (found, error) {
	name := "RPOP"
	if in.First {
		name = "LPOP"
	}
	reply, err := v.do(ctx, "pop from", name, in.Key)
	return foundIn(reply), err
}

// rangeArgs are places in a list from 0, both included; negative ones count from its end.
type rangeArgs struct {
	Key  string `json:"key"`
	From int64  `json:"from"`
	To   *int64 `json:"to"` // nil: the last one
}

func (in rangeArgs) to() int64 {
	if in.To == nil {
		return -1
	}
	return *in.To
}

func (v *values) items(ctx context.Context, in rangeArgs) ([]jsonText, error) {
	texts, err := v.read(ctx, rangeScript, in.Key, in.From, in.to())
	out := make([]jsonText, len(texts))
	for i, text := range texts {
		out[i] = jsonText(text)
	}
	return out, err
}

type removeArgs struct {
	Key   string   `json:"key"`
	Value jsonText `json:"value"`
	Count int64    `json:"count"` // at most this many, from the end if negative; 0 means all
}

// removeItems removes the items that have the same JSON text as a value, and returns their number.
func (v *values) removeItems(ctx context.Context, in removeArgs) (any, error) {
	text, err := stored(in.Key, in.Value)
	if err != nil {
		return nil, err
	}
	return v.do(ctx, "remove items of", "LREM", in.Key, in.Count, text)
}

func (v *values) listOps() map[string]service.Operation {
	return map[string]service.Operation{
		"kv.push":  op("kv.push", func(ctx context.Context, _ *service.Call, in pushArgs) (any, error) { return v.push(ctx, in) }),
		"kv.pop":   op("kv.pop", func(ctx context.Context, _ *service.Call, in popArgs) (found, error) { return v.pop(ctx, in) }),
		"kv.range": op("kv.range", func(ctx context.Context, _ *service.Call, in rangeArgs) ([]jsonText, error) { return v.items(ctx, in) }),
		"kv.length": op("kv.length", func(ctx context.Context, _ *service.Call, in keyArgs) (any, error) {
			return v.do(ctx, "measure", "LLEN", in.Key)
		}),
		"kv.removeItems": op("kv.removeItems", func(ctx context.Context, _ *service.Call, in removeArgs) (any, error) { return v.removeItems(ctx, in) }),
		"kv.trim": op("kv.trim", func(ctx context.Context, _ *service.Call, in rangeArgs) (any, error) {
			_, err := v.do(ctx, "trim", "LTRIM", in.Key, in.From, in.to())
			return nil, err
		}),
	}
}
