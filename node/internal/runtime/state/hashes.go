package state

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"signalbox.internal/node/service"
)

type fieldArgs struct {
	Key   string `json:"key"`
	Field string `json:"field"`
}

func (v *values) field(ctx context.Context, in fieldArgs) (found, error) {
	reply, err := v.do(ctx, "read", "HGET", in.Key, in.Field)
	return foundIn(reply), err
}

type fieldsArgs struct {
	Key    string              `json:"key"`
	Fields map[string]jsonText `json:"fields"`
}

// setFields stores fields and leaves the others as they are.
func (v *values) setFields(ctx context.Context, in fieldsArgs) (any, error) {
	if n := len(in.Fields); n == 0 || n > maxPush {
		return nil, fault(http.StatusInternalServerError, service.CodeArguments, "set fields of %s: got %d fields; expected 1 to %d", in.Key, n, maxPush)
	}
	args := make([]any, 0, 2*len(in.Fields))
	for _, name := range slices.Sorted(maps.Keys(in.Fields)) {
		text, err := storedField(in.Key, name, in.Fields[name])
		if err != nil {
			return nil, err
		}
		args = append(args, name, text)
	}
	_, err := v.do(ctx, "set fields of", "HSET", in.Key, args...)
	return nil, err
}

type addFieldArgs struct {
	fieldArgs
	Value jsonText `json:"value"`
}

// addField stores a field unless it exists, and reports whether it did.
func (v *values) addField(ctx context.Context, in addFieldArgs) (bool, error) {
	text, err := storedField(in.Key, in.Field, in.Value)
	if err != nil {
		return false, err
	}
	reply, err := v.do(ctx, "add a field to", "HSETNX", in.Key, in.Field, text)
	return reply == int64(1), err
}

// storedField checks the name and value of a field, and returns the value as it is stored.
func storedField(key, name string, value jsonText) ([]byte, error) {
	if len(name) > maxKey {
		return nil, fault(http.StatusInternalServerError, codeKey, "the field %.40q… of %s is %d bytes; the limit is %d", name, key, len(name), maxKey)
	}
	return stored(key+"/"+name, value)
}

// fields returns a whole hash.
func (v *values) fields(ctx context.Context, key string) (map[string]jsonText, error) {
	texts, err := v.read(ctx, hashScript, key)
	out := make(map[string]jsonText, len(texts)/2)
	for i := 0; i+1 < len(texts); i += 2 {
		out[texts[i]] = jsonText(texts[i+1])
	}
	return out, err
}

func (v *values) hashOps() map[string]service.Operation {
	return map[string]service.Operation{
		"kv.field":     op("kv.field", func(ctx context.Context, _ *service.Call, in fieldArgs) (found, error) { return v.field(ctx, in) }),
		"kv.setFields": op("kv.setFields", func(ctx context.Context, _ *service.Call, in fieldsArgs) (any, error) { return v.setFields(ctx, in) }),
		"kv.addField":  op("kv.addField", func(ctx context.Context, _ *service.Call, in addFieldArgs) (bool, error) { return v.addField(ctx, in) }),
		"kv.fields": op("kv.fields", func(ctx context.Context, _ *service.Call, in keyArgs) (map[string]jsonText, error) {
			return v.fields(ctx, in.Key)
		}),
		"kv.deleteField": op("kv.deleteField", func(ctx context.Context, _ *service.Call, in fieldArgs) (bool, error) {
			reply, err := v.do(ctx, "delete a field of", "HDEL", in.Key, in.Field)
			return reply == int64(1), err
		}),
		"kv.incrementField": op("kv.incrementField", func(ctx context.Context, _ *service.Call, in counting) (any, error) {
			return v.do(ctx, "increment a field of", "HINCRBY", in.Key, in.Field, in.by())
		}),
	}
}
