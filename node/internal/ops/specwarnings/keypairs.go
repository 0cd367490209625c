package specwarnings

import (
	"encoding/json"
	"slices"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var httpsOnlyUnused = message.Template{
	Code: "https_only_without_certificate",
	Text: "https_only has no effect without an enabled certificate, so nodes without certificate files of their own accept plain HTTP; add a certificate",
}

// CheckKeyPairs rejects changes that pair a certificate with the wrong key. It is not part of [odb.Decode],
// which cannot decrypt keys and must accept what earlier releases have stored.
func (k Checker) CheckKeyPairs(snap *odb.Snapshot, changes []odb.Change) error {
	var faults odb.Faults
	for _, m := range k.Secrets.NewMismatches(snap, changes) {
		n := m.Notice()
		fault := odb.Fault{Code: projectapi.FaultKeyMismatch, Message: n.Message, Cause: n.Cause}
		if slices.ContainsFunc(changes, func(c odb.Change) bool { return c.Kind == m.Kind && c.Name == m.Name }) {
			fault.Pointer = m.Key // otherwise, the request changes only a variable
		}
		faults = append(faults, fault)
	}
	return faults.Err("check key pairs", "")
}

// keyPairWarnings reports the mismatches that [Checker.CheckKeyPairs] accepts, and those that a rollback restores.
func (k Checker) keyPairWarnings(kind, name string, spec json.RawMessage) (all []revisionapi.FieldWarning) {
	for _, m := range k.Secrets.Mismatches(kind, name, spec) {
		n := m.Notice()
		all = append(all, revisionapi.FieldWarning{Pointer: m.Key, Message: n.Message, Cause: n.Cause})
	}
	return all
}

// plainHTTPWarnings reports that https_only is set without a certificate.
func plainHTTPWarnings(after configuration) []*message.Notice {
	httpsOnly := func(spec json.RawMessage) bool { return gjson.GetBytes(spec, "https_only").Bool() }
	enabled := func(spec json.RawMessage) bool { return gjson.GetBytes(spec, "enabled").Type != gjson.False }
	if !slices.ContainsFunc(after.specs("balancer"), httpsOnly) || slices.ContainsFunc(after.specs("certificate"), enabled) {
		return nil
	}
	return []*message.Notice{httpsOnlyUnused.New()}
}
