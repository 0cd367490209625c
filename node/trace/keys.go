package trace

import (
	"cmp"
	"slices"
	"strings"
)

// Limits of the business keys of one message. A key that exceeds one of them is dropped and counted.
const (
	MaxKeys          = 2000
	MaxKeyValueBytes = 200
	MaxKeysBytes     = 64 << 10 // all names and values together
)

// ControlIDKey names the key that holds the control ID of a failed HL7 message.
const ControlIDKey = "control_id"

// Key is a business key: a named value, such as an order number, by which users find a message.
type Key struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Keys is a set of business keys within the limits. The zero value is empty.
type Keys struct {
	List    []Key // in the order of their addition
	Dropped int   // number of keys that exceeded a limit

	bytes int
	index map[Key]struct{} // nil while List is short
}

// maxUnindexedKeys is the length up to which a list is searched for duplicates without an index.
const maxUnindexedKeys = 16

// Add adds a copy of a key, without white space around its value. It ignores duplicates and empty values.
func (k *Keys) Add(key Key) {
	key.Value = strings.TrimSpace(key.Value)
	_, indexed := k.index[key]
	if key.Value == "" || indexed || k.index == nil && slices.Contains(k.List, key) {
		return
	}
	size := len(key.Name) + len(key.Value)
	if len(k.List) == MaxKeys || len(key.Value) > MaxKeyValueBytes || k.bytes+size > MaxKeysBytes {
		k.Dropped++
		return
	}
	key.Value = strings.Clone(key.Value) // it may be part of a large input
	k.List, k.bytes = append(k.List, key), k.bytes+size
	if k.index == nil && len(k.List) > maxUnindexedKeys {
		k.index = map[Key]struct{}{}
	}
	for i := len(k.index); k.index != nil && i < len(k.List); i++ {
		k.index[k.List[i]] = struct{}{}
	}
}

// Track adds business keys to the message, except those whose name is redacted. It is safe for concurrent use.
func (e *Exchange) Track(keys ...Key) {
	if e == nil || len(keys) == 0 {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, key := range keys {
		if !e.ended && (e.policy == nil || !e.policy.Redacts(cmp.Or(e.StartedBy, e.Channel), key.Name)) {
			e.keys.Add(key)
		}
	}
}

// Keys returns the message's business keys, which the caller may retain but not modify, and the number of
// dropped ones. They include the keys that its channel declares for input, the JSON input of the root call;
// only the first input that is not empty is read.
func (e *Exchange) Keys(input []byte) (keys []Key, dropped int) {
	if e == nil {
		return nil, 0
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.Details == nil {
		return nil, 0
	}
	if e.policy != nil && !e.inputRead && len(input) > 0 {
		e.inputRead = true
		e.policy.AddDeclaredKeys(e.Channel, input, &e.keys)
	}
	return slices.Clip(e.keys.List), e.keys.Dropped
}

// MessageKeys is [Exchange.Keys] for the exchange's own Input, once the root call has returned. A body that
// could not be parsed declares no keys.
func (e *Exchange) MessageKeys() (keys []Key, dropped int) {
	if e.InputType != "" {
		return e.Keys(nil)
	}
	return e.Keys(e.Input)
}
