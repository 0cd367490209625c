package messagelog

import (
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/api"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// keyFilter selects messages by business key. It is VALUE, which matches a key with any name, or NAME=VALUE.
// A value can contain "=", so the second form is also tried as the first. Empty selects all messages.
type keyFilter string

// maxKeyFilterBytes leaves room for the longest name and value.
const maxKeyFilterBytes = 300

// check returns an error if no key can match f.
func (f keyFilter) check() error {
	if len(f) > maxKeyFilterBytes || f != "" && strings.TrimSpace(string(f)) == "" {
		return odb.Errorf(odb.Invalid, "search messages", "", "key must be VALUE or NAME=VALUE, with a value of 1 to %d bytes", trace.MaxKeyValueBytes)
	}
	return nil
}

// readings returns the filter as a value, and as a name with a value. The latter is empty without "=".
func (f keyFilter) readings() (value string, named trace.Key) {
	if name, value, ok := strings.Cut(string(f), "="); ok {
		named = trace.Key{Name: strings.TrimSpace(name), Value: strings.TrimSpace(value)}
	}
	return strings.TrimSpace(string(f)), named
}

// hashes returns the hashes under which matching messages are indexed. secret can be nil.
func (f keyFilter) hashes(secret *keySecret, anyCase bool) (hashes []uint64) {
	if f == "" || secret == nil {
		return nil
	}
	value, named := f.readings()
	h := secret.hasher()
	for _, text := range []string{value, named.Value} {
		switch {
		case text == "":
		case anyCase: // see [isMixedCase]
			hashes = append(hashes, h.sum(strings.ToLower(text)), h.sum(strings.ToUpper(text)))
		default:
			hashes = append(hashes, h.sum(text))
		}
	}
	return hashes
}

// isMixedCase reports whether a value is also indexed in lower case. A search in any case finds every other value by its
// lower or upper case, so most keys need one entry.
func isMixedCase(value string) bool {
	return strings.ContainsFunc(value, unicode.IsLower) && strings.ContainsFunc(value, unicode.IsUpper)
}

// spellings returns the filters that select the keys which match f in any letter case.
func (f keyFilter) spellings(keys []trace.Key) (found []string) {
	value, named := f.readings()
	for _, key := range keys {
		if strings.EqualFold(key.Value, value) {
			found = append(found, key.Value)
		} else if strings.EqualFold(key.Name, named.Name) && strings.EqualFold(key.Value, named.Value) {
			found = append(found, key.Name+"="+key.Value)
		}
	}
	return found
}

// index returns the position of the first key that matches f, or -1.
func (f keyFilter) index(keys []trace.Key) int {
	value, named := f.readings()
	return slices.IndexFunc(keys, func(key trace.Key) bool { return key.Value == value || key == named })
}

// maxListedKeys is how many business keys the API returns with a message.
const maxListedKeys = 20

// keysOf returns the business keys of a record, and decrypts them if necessary.
func (l *Log) keysOf(r *record) []trace.Key {
	if r.keys == nil && r.summary.Keys != "" {
		r.keys = l.keySecret.Load().decrypt(r.summary.Keys, r.cid)
	}
	return r.keys
}

// listedKeys returns the first keys, which always include one that matches f, and the number of the others.
func listedKeys(keys []trace.Key, f keyFilter) (listed []api.BusinessKey, more int) {
	for _, key := range keys[:min(len(keys), maxListedKeys)] {
		listed = append(listed, api.BusinessKey(key))
	}
	if i := f.index(keys); i >= maxListedKeys {
		listed[0] = api.BusinessKey(keys[i])
	}
	return listed, len(keys) - len(listed)
}

// messageOf converts a record of this node to its API form, with its business keys.
func (l *Log) messageOf(r *record, f keyFilter) messageapi.Message {
	m := r.toAPI(l.cfg.Node, l.tag)
	m.Keys, m.MoreKeys = listedKeys(l.keysOf(r), f)
	return m
}
