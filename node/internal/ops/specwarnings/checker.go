// Package specwarnings finds definitions that are valid but probably a mistake. It also has the checks
// that cannot be part of odb.Decode, because they depend on the release or need the keys.
package specwarnings

import (
	"encoding/json"
	"time"

	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// Checker has what the checks need besides the specs.
type Checker struct {
	Services Services
	Secrets  promote.Secrets // only Open is used
	Now      func() time.Time
}

// Services describes the services that the node runs; *service.Registry implements it.
type Services interface {
	Get(name string) (service.Info, bool)
}

// Definition returns the warnings about one definition of a configuration, which may be nil.
// The spec is in its stored form, and nil for a deletion.
func (k Checker) Definition(kind, name string, spec json.RawMessage, snap *odb.Snapshot) []revisionapi.FieldWarning {
	return k.fieldWarnings(kind, name, spec, configurationOf(snap))
}

// inputOf returns the input schema that a service has after the changes; nil if it has none.
func (k Checker) inputOf(name string, after configuration) json.RawMessage {
	if input, planned := after.inputs[name]; planned {
		return input
	}
	info, _ := k.Services.Get(name)
	return info.Input
}
