package odb

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	variableType       = message.Template{Code: "variable_type", Text: "must be a string, a number, a boolean or a list of these"}
	variablePrivateKey = message.Template{
		Code: "variable_private_key",
		Text: "contains a private key, but variables are not encrypted; put the key in the definition's secret field",
	}
)

// KindVariable is the kind of the definitions whose spec is a [VariableSpec].
const KindVariable = "variable"

// VariableSpec is a value that belongs to one cluster. A field of another definition is bound
// to it with {"var": NAME}, and services read it by name.
type VariableSpec struct {
	Value       JSON   `json:"value" title:"Value" help:"A string, a number, a boolean or a list of these. It is not encrypted and every role can read it, so it must not be a secret." required:"true" example:"https://erp.example/api" class:"site"`
	Description string `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"site"`
}

// maxVariable limits a value as JSON, in bytes. Every definition that uses it stores a copy.
const maxVariable = 16 << 10

// Validate checks the type and the size of the value.
func (s *VariableSpec) Validate() Faults {
	var f Faults
	items, isList := s.Value.tree().([]any)
	if !isList {
		items = []any{s.Value.tree()}
	}
	switch {
	case slices.ContainsFunc(items, notScalar):
		f.Report("/value", variableType.New())
	case len(s.Value) > maxVariable:
		f.Report("/value", invalid.TooManyBytes.New("size", strconv.Itoa(len(s.Value)), "max", strconv.Itoa(maxVariable)))
	case strings.Contains(string(s.Value), "PRIVATE KEY-----"):
		f.Report("/value", variablePrivateKey.New())
	}
	return f
}

func notScalar(value any) bool {
	switch value.(type) {
	case nil, []any, map[string]any:
		return true
	}
	return false
}

// tree returns the parsed value, with numbers as json.Number; nil if there is none.
func (j JSON) tree() any {
	trees, err := readJSON(string(j))
	if err != nil || len(trees) != 1 {
		return nil
	}
	return trees[0]
}

// Variables returns the value of a variable, or false if it is not defined.
type Variables func(name string) (JSON, bool)

// Variable implements [Variables] with the definitions of the snapshot.
func (s *Snapshot) Variable(name string) (JSON, bool) {
	spec, ok := Find[*VariableSpec](s, KindVariable, name)
	if !ok {
		return "", false
	}
	return spec.Value, true
}
