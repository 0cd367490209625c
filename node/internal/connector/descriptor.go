package connector

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"signalbox.internal/node/library/nodemessage"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/protocol"
)

// Describer is a [Connector] with a descriptor.
type Describer interface {
	Descriptor() Descriptor
}

// Descriptor is what definitions, SDKs and generic code know about a protocol. Protocols that
// have fields in [odb.OutgoingSpec] set only Target and Input.
type Descriptor struct {
	// Title is the protocol's name in forms and in the Go SDK, such as "NATS".
	Title string

	// Settings is the zero value of the struct that a connection stores under the type's name.
	// It declares the type, so use struct{}{} if there are no settings. Its fields have the
	// tags of [odb.Field]. Read it with [SettingsOf].
	Settings any
	// Shared names the fields of [odb.OutgoingSpec] that also apply, such as "host", "tls" and "allow".
	Shared []string
	// StartTLS accepts tls.mode=starttls.
	StartTLS bool
	// Validate checks what tags cannot, with pointers such as "/nats/subject". Every replica runs
	// it, so the result must depend on the spec alone. It can be nil.
	Validate func(*odb.OutgoingSpec) odb.Faults
	// Target names the remote system for the audit log, without credentials. It is needed only
	// if the shared settings host and url do not.
	Target func(*odb.OutgoingSpec) string

	// Source and ValidateSource are Settings and Validate for the channels of a protocol whose
	// transport is its type. Both can be nil.
	Source         any
	ValidateSource func(*odb.ChannelSpec) odb.Faults
	// Readings gives channels the readings settings. Their source must come from package readings.
	Readings bool
	// Metadata is the zero value of the struct that deliveries have in Meta under the type's
	// name. Its fields have json and help tags. The SDKs' types are generated from it.
	Metadata any
	// Input replaces the decoding by the channel's body setting. It can be nil.
	Input InputFunc
	// Messages describes the inputs that the connector builds itself, as with Input or Readings.
	Messages []nodemessage.Message
}

// InputFunc converts the body of a delivery to the input of a service. It also runs for dead
// letters, so it cannot use the connection.
type InputFunc func(body []byte, channel *odb.ChannelSpec, blobs *service.Blobs) ([]byte, error)

// DescriptorOf returns the descriptor of a connector, which is zero if it has none.
func DescriptorOf(c Connector) Descriptor {
	if d, ok := c.(Describer); ok {
		return d.Descriptor()
	}
	return Descriptor{}
}

// SettingsOf returns the Settings field of a spec as the struct T that the descriptor declares.
// The result is shared and must not be modified. It is zero if the spec has another type.
func SettingsOf[T any](settings any) *T {
	if s, ok := settings.(*T); ok {
		return s
	}
	return new(T)
}

// Declare adds the connectors' settings to the definitions that this process accepts. It must
// precede the first use of the ODB. Repeated and concurrent calls are safe.
func Declare(connectors []Connector) error {
	for _, c := range connectors {
		d := DescriptorOf(c)
		if d.Settings == nil {
			continue
		}
		p := protocol.Protocol{
			Type: c.Type(), Title: d.Title, Transport: c.Transport(), Shared: d.Shared, StartTLS: d.StartTLS, Readings: d.Readings,
			Connection: declaredSettings(d.Settings, d.Validate), Source: declaredSettings(d.Source, d.ValidateSource),
		}
		_, p.Listens = c.(Listener)
		if err := cmp.Or(checkName(p), checkSettings(p)); err != nil {
			return fmt.Errorf("declare protocol %q: %w", p.Type, err)
		}
		protocol.Declare(p)
	}
	return nil
}

func declaredSettings[S odb.Spec](zero any, validate func(S) odb.Faults) protocol.Settings {
	return protocol.Settings{Struct: reflect.TypeOf(zero), Validate: func(spec any, report func(pointer string, fault *message.Notice)) {
		if s, ok := spec.(S); ok && validate != nil {
			for _, fault := range validate(s) {
				report(fault.Pointer, &message.Notice{Text: fault.Message, Cause: fault.Cause})
			}
		}
	}}
}

// checkName requires a type that is a free key in definitions and an identifier in the SDKs.
func checkName(p protocol.Protocol) error {
	if !regexp.MustCompile(`^[a-z][a-z0-9]*$`).MatchString(p.Type) || p.Title == "" {
		return errors.New("it needs a title, and a type of lowercase letters and digits")
	}
	taken := false
	for _, spec := range []odb.Spec{new(odb.OutgoingSpec), new(odb.ChannelSpec)} {
		fields := odb.Fields(spec)
		taken = taken || slices.Contains(fields[0].Enum, p.Type) || slices.ContainsFunc(fields, func(f odb.Field) bool { return f.Name == p.Type })
	}
	// An earlier or concurrent call may have declared the same protocol.
	if earlier, _ := protocol.Find(p.Type); taken && earlier.Connection.Struct != p.Connection.Struct {
		return errors.New("a type, transport or setting already has this name")
	}
	return nil
}

func checkSettings(p protocol.Protocol) error {
	source := p.Source.Struct
	switch {
	case p.Connection.Struct.Kind() != reflect.Struct, source != nil && source.Kind() != reflect.Struct:
		return errors.New("its settings must be struct values")
	case !slices.Contains([]string{"", "file", p.Type}, p.Transport):
		return fmt.Errorf("its transport must be its type, file or empty, got %q", p.Transport)
	case source != nil && p.Transport != p.Type:
		return errors.New("it has source settings, so its transport must be its type")
	case slices.Contains(p.Shared, "url") && !slices.Contains(p.Shared, "query"):
		return errors.New("it shares url, so it must share query, which stores the credentials in a URL")
	}
	fields := odb.Fields(new(odb.OutgoingSpec))
	for _, name := range p.Shared {
		if !slices.ContainsFunc(fields, func(f odb.Field) bool { return f.Name == name && len(f.WhenIn) > 1 }) {
			return fmt.Errorf("%q is not a setting that types of connections share", name)
		}
	}
	return nil
}
