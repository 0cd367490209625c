package service

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// ReadKey validates the arguments of the host operation "track" and returns their business key. Its value
// is empty if the service passed null. Test kits use it to apply the node's rules.
func ReadKey(args json.RawMessage) (trace.Key, error) {
	var a struct {
		Name  string          `json:"name"`
		Value json.RawMessage `json:"value"`
	}
	plain := true
	isObject := ordered.Members(args, func(member string, value json.RawMessage) { // faster than DecodeArgs
		if name, isText := ordered.Text(value); member == "name" && isText {
			a.Name = name
		} else {
			a.Value = value
			plain = plain && member == "value"
		}
	})
	if !isObject || !plain {
		a.Value = nil
		if err := DecodeArgs("track", args, &a); err != nil {
			return trace.Key{}, err
		}
	}
	if err := odb.CheckKeyName(a.Name); err != nil {
		return trace.Key{}, Errorf(http.StatusInternalServerError, CodeArguments, "track: %v", err)
	}
	key := trace.Key{Name: a.Name}
	switch v := a.Value; {
	case len(v) == 0 || v[0] == 'n':
	case v[0] == '"':
		key.Value, _ = ordered.Text(v)
	case v[0] == '-' || v[0] >= '0' && v[0] <= '9':
		key.Value = string(v)
	default:
		return trace.Key{}, Errorf(http.StatusInternalServerError, CodeArguments, "track: the value of %s must be a string or a number; call track once for each value", a.Name)
	}
	return key, nil
}

func opTrack(_ context.Context, c *Call, args json.RawMessage) (any, error) {
	key, err := ReadKey(args)
	if err != nil {
		return nil, err
	}
	key.Value = c.Mask(key.Value)
	c.Exchange.Track(key)
	return nil, nil
}

// Keys returns the business keys that the call's message has so far. The caller must not modify them.
func (c *Call) Keys() []trace.Key {
	input := c.Input
	if c.root != nil {
		input = c.root.Input
	}
	keys, _ := c.Exchange.Keys(input)
	return keys
}
