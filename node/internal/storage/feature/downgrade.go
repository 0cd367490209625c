package feature

import (
	"bytes"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// addedFeature stands for the features whose names start with prefix. A spec that uses one contains word.
type addedFeature struct{ prefix, word string }

// afterD521bae lists the features of definitions that the release d521bae cannot read.
var afterD521bae = []addedFeature{
	{"alert field condition=certificate_renewal", "certificate_renewal"},
	{"certificate field acme", "acme"},
	{"channel field readings with transport=mqtt", "readings"},
	{"channel field readings.values.missing", "missing"},
	{"monitoring field traces.cert", "cert"},
	{"monitoring field traces.proxy", "proxy"},
	{"outgoing field keep_slashes", "keep_slashes"},
	{"outgoing field smtp.confirm_timeout", "confirm_timeout"},
	{"security field consent", "consent"},
	{"security field grant=authorization_code", "authorization_code"},
}

// afterC2c030d lists those that the release c2c030d cannot read.
var afterC2c030d = []addedFeature{
	{"alert field condition=remembered_keys", "remembered_keys"},
	{"channel field file.subfolders", "subfolders"},
	{"outgoing field rate_limit with type=tcp", "rate_limit"},
}

// OldestReader says which releases can read all of these stored definitions: 1 for d521bae and later, 2 for
// c2c030d and later, and 3 for only later ones.
func OldestReader(definitions []odb.Definition) int {
	switch {
	case usesAny(definitions, afterC2c030d):
		return 3
	case usesAny(definitions, afterD521bae):
		return 2
	}
	return 1
}

func usesAny(definitions []odb.Definition, added []addedFeature) bool {
	for _, d := range definitions {
		if slices.ContainsFunc(added, func(f addedFeature) bool { return f.usedBy(d) }) {
			return true
		}
	}
	return false
}

func (f addedFeature) usedBy(d odb.Definition) bool {
	if !strings.HasPrefix(f.prefix, d.Kind) || !bytes.Contains(d.Spec, []byte(f.word)) {
		return false // most specs need not be parsed
	}
	used := featuresUsedBy([]odb.Change{{Kind: d.Kind, Name: d.Name, Spec: d.Spec}})
	return slices.ContainsFunc(used.names(), func(name string) bool { return strings.HasPrefix(name, f.prefix) })
}
