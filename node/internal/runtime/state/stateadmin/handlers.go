// Package stateadmin handles the admin operations for key-value entries and dictionaries.
package stateadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/wire/stateapi"
)

// KeyValues is the cluster's key/value store. Its errors are [*api.Problem] or [*odb.Error].
type KeyValues interface {
	// List returns entries in key order, without their values.
	List(ctx context.Context, prefix, after string, limit int) (stateapi.KeyValues, error)
	// Show returns an entry with its value, or NotFound.
	Show(ctx context.Context, key string) (stateapi.KeyValue, error)
	// Put stores a value. It returns Conflict if the request's condition is not met.
	Put(ctx context.Context, key string, in stateapi.SetKeyValue) (stateapi.KeyValue, error)
	// Remove deletes an entry of any type, or returns NotFound.
	Remove(ctx context.Context, key string) error
}

// Handlers has what the operations need.
type Handlers struct {
	KeyValues    KeyValues
	Dictionaries *state.State
	Changes      *changeset.Writer
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(stateapi.ListKeyValues, h.listKeyValues),
		endpoint.Handle(stateapi.ShowKeyValue, h.showKeyValue),
		endpoint.Handle(stateapi.PutKeyValue, h.putKeyValue),
		endpoint.Handle(stateapi.DeleteKeyValue, h.deleteKeyValue),
		endpoint.Handle(stateapi.ImportDictionaryOp, h.importDictionary).Before(checkFileSize),
		endpoint.Handle(stateapi.ExportDictionary, h.exportDictionary),
		endpoint.Handle(stateapi.Translate, h.translate),
	}
}
