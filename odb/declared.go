package odb

import (
	"reflect"
	"slices"

	"signalbox.internal/odb/protocol"
)

// sourceSettings are the settings of a channel that apply to the source of every declared protocol.
var sourceSettings = []string{"connection", "max_in_flight", "attempts", "backoff", "max_wait", "pause_after", "nodes", "expect_every"}

// listenerSettings replace them if the protocol's channels accept connections. Retries apply only with async.
var listenerSettings = []string{"async", "allow_ips", "nodes", "expect_every"}

// Listens reports whether the channel accepts connections on a port of its own.
func (s *ChannelSpec) Listens() bool {
	p, _ := protocol.Find(s.Transport)
	return p.Listens
}

// withProtocols adds the declared protocols to the fields of the spec type t, which it modifies.
func withProtocols(t reflect.Type, fields []Field, protocols []protocol.Protocol) []Field {
	for _, p := range protocols {
		own := Field{Name: p.Type, Title: p.Title}
		switch {
		case t == reflect.TypeFor[OutgoingSpec]():
			own.declared, own.Help = p.Connection.Struct, "Settings of the "+p.Title+" connection."
			fields = withChoice(t, fields, own, p.Shared)
		case t == reflect.TypeFor[ChannelSpec]() && p.Listens:
			own.declared, own.Help = p.Source.Struct, "Settings of the "+p.Title+" listener."
			fields = withChoice(t, fields, own, listenerSettings)
		case t == reflect.TypeFor[ChannelSpec]() && p.Transport == p.Type:
			own.declared, own.Help = p.Source.Struct, "Settings of the "+p.Title+" source."
			shared := sourceSettings
			if p.Readings {
				shared = append(slices.Clip(shared), "readings")
				hideBodyFormats(fields, p.Type)
			}
			fields = withChoice(t, fields, own, shared)
		}
	}
	return fields
}

// withChoice makes own's name a value of the spec's first field, which selects the protocol. The
// shared fields apply with that value, and so does own, which is stored in the field Settings.
func withChoice(t reflect.Type, fields []Field, own Field, shared []string) []Field {
	selector := &fields[0]
	selector.Enum = append(selector.Enum, own.Name)
	for i, f := range fields {
		if slices.Contains(shared, f.Name) {
			fields[i].WhenIn = append(f.WhenIn, own.Name)
		}
	}
	if own.declared == nil || own.declared.NumField() == 0 {
		return fields
	}
	slot, _ := t.FieldByName("Settings")
	own.Type, own.Fields, own.index = TypeObject, structFields(own.declared), slot.Index[0]
	own.WhenField, own.WhenIn, own.chooser = selector.Name, []string{own.Name}, selector.index
	return slices.Insert(fields, slices.IndexFunc(fields, func(f Field) bool { return f.index > own.index }), own)
}

// valueIn returns the field's value in an object. Declared settings that the object does not
// have are a new zero value. Protocols can share a struct, so its type alone does not decide.
func (f *Field) valueIn(object reflect.Value) reflect.Value {
	v := object.Field(f.index)
	if f.optional {
		return f.valueOrDefaults(v)
	}
	if f.declared == nil {
		return v
	}
	if _, applies := f.choice(object); applies && reflect.TypeOf(v.Interface()) == reflect.PointerTo(f.declared) {
		return v.Elem().Elem()
	}
	return reflect.New(f.declared).Elem()
}

// valueOrDefaults returns the object to which an optional field points, or a new one with the defaults.
func (f *Field) valueOrDefaults(pointer reflect.Value) reflect.Value {
	if !pointer.IsNil() {
		return pointer.Elem()
	}
	defaults := reflect.New(pointer.Type().Elem()).Elem()
	new(decoder).object(nil, f.Fields, defaults, "")
	return defaults
}

func (s *OutgoingSpec) validateDeclared(f *Faults) {
	p, ok := protocol.Find(s.Type)
	if !ok {
		return
	}
	local, canBeLocal := s.Settings.(interface{ UsesLocalDevice() bool })
	if slices.Contains(p.Shared, "host") && (!canBeLocal || !local.UsesLocalDevice()) {
		s.validateHost(f)
	}
	s.validateStartTLS(f, p.StartTLS)
	if slices.Contains(p.Shared, "timeout") {
		s.validateTimeout(f)
	}
	validateWith(p.Connection, s, f)
}

func (s *ChannelSpec) validateDeclared(f *Faults) {
	if p, ok := protocol.Find(s.Transport); ok {
		if p.Listens {
			s.validateAsync(f)
		}
		validateWith(p.Source, s, f)
	}
}

func validateWith(settings protocol.Settings, spec Spec, f *Faults) {
	if settings.Validate != nil {
		settings.Validate(spec, f.Report)
	}
}
