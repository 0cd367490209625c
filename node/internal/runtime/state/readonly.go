package state

import (
	"context"
	"maps"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// DefinitionOperations returns the operations that read variables and dictionaries, for a snapshot
// that need not be active.
func DefinitionOperations(snap *odb.Snapshot) map[string]service.Operation {
	d, v := &dictionaries{}, &variables{}
	d.apply(snap)
	v.apply(snap)
	all := d.dictionaryOps()
	maps.Copy(all, v.variableOps())
	return all
}

// PeekCache is the operation cache.get without its effects: it counts no hit or miss, and does not
// protect the item from eviction. A cache that is not defined has no items.
func (s *State) PeekCache(ctx context.Context, _ *service.Call, args jsonText) (any, error) {
	var in struct {
		Cache string `json:"cache"`
		Key   string `json:"key"`
	}
	if err := service.DecodeArgs("cache.get", args, &in); err != nil {
		return nil, err
	}
	if err := checkKey(in.Key); err != nil {
		return nil, err
	}
	c := (*s.caches.all.Load())[in.Cache]
	if c == nil {
		return found{}, nil
	}
	item, err := c.peek(ctx, in.Key)
	return item, redisFault("read from cache "+c.name, in.Key, err)
}
