package specwarnings

import (
	"encoding/json"
	"slices"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// CheckKeyPairs rejects changes that pair a certificate with the wrong key. It is not part of [odb.Decode],
// which cannot decrypt keys and must accept what earlier releases have stored.
func (k Checker) CheckKeyPairs(snap *odb.Snapshot, changes []odb.Change) error {
	var faults odb.Faults
	for _, m := range k.Secrets.NewMismatches(snap, changes) {
		fault := odb.Fault{Code: projectapi.FaultKeyMismatch, Message: m.Notice().Message}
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
		all = append(all, warnAt(m.Key, m.Notice().Message)...)
	}
	return all
}

// plainHTTPWarnings reports that https_only is set without a certificate.
func plainHTTPWarnings(after configuration) []string {
	httpsOnly := func(spec json.RawMessage) bool { return gjson.GetBytes(spec, "https_only").Bool() }
	enabled := func(spec json.RawMessage) bool { return gjson.GetBytes(spec, "enabled").Type != gjson.False }
	if !slices.ContainsFunc(after.specs("balancer"), httpsOnly) || slices.ContainsFunc(after.specs("certificate"), enabled) {
		return nil
	}
	return []string{"https_only has no effect without an enabled certificate, so nodes without certificate files of their own accept plain HTTP; add a certificate"}
}
