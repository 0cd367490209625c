package odb

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	variableForCredential = message.Template{
		Code: "variable_for_credential",
		Text: "cannot use a variable: the entry is a credential, and variables are not encrypted",
	}
	variableIsCredential = message.Template{
		Code: "variable_is_credential",
		Text: "the value is a credential, but variables are not encrypted; enter it in the definition",
	}
	variableQueryCredential = message.Template{
		Code: "variable_query_credential",
		Text: "the URL's query contains a credential, but variables are not encrypted; move it to the field query",
	}
)

// CodeUndefinedVariable is the code of a [Fault] whose field is bound to a variable that does not exist.
const CodeUndefinedVariable = "undefined_variable"

const (
	maxBindings     = 100 // in one spec
	maxBoundPointer = 200 // bytes; the size of odb_ref.field
)

// Resolve is like [Decode], but looks up the values of bindings in variables and ignores any
// values that are stored in raw.
func Resolve(kind string, raw []byte, variables Variables) (Spec, error) {
	return decode(kind, raw, variables)
}

// variableName returns NAME if value is {"var": NAME}.
func variableName(value any) (string, bool) {
	obj, _ := value.(map[string]any)
	name, ok := obj["var"].(string)
	return CleanName(name), ok && len(obj) == 1
}

// resolved returns the value of a binding, or value itself if it is not one. It returns false
// after recording a fault.
func (d *decoder) resolved(value any, f *Field, at string) (any, bool) {
	name, ok := variableName(value)
	if !ok {
		return value, true
	}
	if why := d.unbindable(name, f, at); why != "" {
		d.faults.Add(at, "cannot use a variable: %s", why)
		d.unsure = d.unsure || len(f.Enum) > 0
		return nil, false
	}
	value = d.stored[at]
	if d.variables != nil {
		j, _ := d.variables(name)
		value = j.tree()
	}
	d.bound = append(d.bound, binding{Pointer: at, Name: name, Value: JSON(plainJSON(value))})
	if value == nil {
		n := invalid.Missing.New("kind", KindVariable, "name", name).Extended("; create it first")
		d.faults = append(d.faults, Fault{Pointer: at, Code: CodeUndefinedVariable, Message: n.Text, Cause: n.Cause})
	}
	return value, value != nil
}

// unbindable says why a field cannot be bound to the named variable; empty if it can.
func (d *decoder) unbindable(name string, f *Field, at string) string {
	switch {
	case f.Type == TypeSecret:
		return "the field is a secret, and variables are not encrypted"
	case f.Ref != "":
		return "the field refers to a definition"
	case f.Enum != nil:
		return "the field is a choice among fixed values"
	case !f.Variable:
		return "the field accepts only literal values"
	case len(d.bound) == maxBindings:
		return fmt.Sprintf("a definition can have at most %d bindings", maxBindings)
	case len(at) > maxBoundPointer || strings.HasSuffix(at, " ") || strings.ContainsFunc(at, unicode.IsControl):
		return "the key is too long, ends with a space or contains a control character"
	}
	if err := CheckName(name); err != nil {
		return err.Error()
	}
	return ""
}

// entry is like resolved for the value of a map, which must not be a credential.
func (d *decoder) entry(key string, value any, f *Field, at string) (any, bool) {
	if _, bound := variableName(value); !bound {
		return value, true
	}
	if f.Credentials && IsCredential(key) {
		d.faults.Report(at, variableForCredential.New())
		return nil, false
	}
	value, ok := d.resolved(value, f, at)
	text, _ := value.(string)
	if _, secret := credentialAt(key, text); secret && f.Credentials {
		d.faults.Report(at, variableIsCredential.New())
		return nil, false
	}
	return value, ok
}

// tidy normalizes the spec. It must not move a credential out of a bound URL, which would
// remain in the variable.
func (d *decoder) tidy(spec Spec) {
	t, ok := spec.(interface{ tidy() })
	if !ok {
		return
	}
	outgoing, ok := spec.(*OutgoingSpec)
	if !ok || !slices.ContainsFunc(d.bound, func(b binding) bool { return b.Pointer == "/url" }) {
		t.tidy()
		return
	}
	url := outgoing.URL
	if t.tidy(); outgoing.URL != url {
		d.faults.Report("/url", variableQueryCredential.New())
	}
}

// nameVariables adds the variable's name to the faults in bound values.
func (d *decoder) nameVariables() {
	for i, f := range d.faults {
		j := slices.IndexFunc(d.bound, func(b binding) bool { return within(f.Pointer, b.Pointer) })
		if j >= 0 && f.Code == "" {
			d.faults[i].Message = fmt.Sprintf("variable %q: %s", d.bound[j].Name, f.Message)
			d.faults[i].Cause = f.Cause.With("variable", d.bound[j].Name)
		}
	}
}

// spec fills spec from its parsed form.
func (d *decoder) spec(tree map[string]any, spec Spec) {
	if _, ok := spec.(bindable); ok {
		d.stored, _ = tree[valuesMember].(map[string]any)
		delete(tree, valuesMember)
	}
	for _, r := range retiredFrom(spec) {
		delete(tree, r.Name)
	}
	d.object(tree, Fields(spec), reflect.ValueOf(spec).Elem(), "")
	setBindings(spec, d.bound)
}
