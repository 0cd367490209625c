package stateadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/stateapi"
)

func (h Handlers) listKeyValues(c *endpoint.Call, in stateapi.ListKeyValuesInput) (stateapi.KeyValues, error) {
	return h.KeyValues.List(c.Context(), in.Prefix, in.After, int(in.Limit))
}

func (h Handlers) showKeyValue(c *endpoint.Call, in stateapi.Key) (stateapi.KeyValue, error) {
	return h.KeyValues.Show(c.Context(), in.Key)
}

func (h Handlers) putKeyValue(c *endpoint.Call, in stateapi.PutKeyValueInput) (stateapi.KeyValue, error) {
	out, err := h.KeyValues.Put(c.Context(), in.Key, in.Body)
	if err != nil {
		return stateapi.KeyValue{}, err
	}
	c.Audit("value stored", "key", in.Key)
	return out, nil
}

func (h Handlers) deleteKeyValue(c *endpoint.Call, in stateapi.Key) (wire.None, error) {
	if err := h.KeyValues.Remove(c.Context(), in.Key); err != nil {
		return wire.None{}, err
	}
	c.Audit("entry deleted", "key", in.Key)
	return wire.None{}, nil
}
