package specwarnings

import (
	"bytes"
	"encoding/json"
	"errors"

	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var wsdlUnsupported = message.Template{
	Code: "wsdl_partly_supported",
	Text: "{kind} {name}: soap.wsdl: {details}",
}

// loadWSDL compiles the WSDL of a definition as the nodes will. It returns nil if there is none.
func loadWSDL(kind string, raw json.RawMessage) (*wsdl.Service, error) {
	if kind != "channel" && kind != "outgoing" || !bytes.Contains(raw, []byte(`"wsdl"`)) {
		return nil, nil
	}
	decoded, _ := odb.Decode(kind, raw) //nolint:errcheck // the caller's own validation reports this
	switch spec := decoded.(type) {
	case *odb.ChannelSpec:
		server, err := soap.NewServer(spec)
		if err != nil {
			return nil, err
		}
		return server.Service, nil
	case *odb.OutgoingSpec:
		client, err := soap.NewClient(&spec.SOAP)
		if err != nil {
			return nil, err
		}
		return client.Service, nil
	}
	return nil, nil
}

// CheckWSDL rejects a definition whose WSDL cannot be used. It is not part of [odb.Decode], whose
// result must not depend on the release.
func CheckWSDL(kind, name string, raw json.RawMessage) error {
	_, err := loadWSDL(kind, raw)
	if err == nil {
		return nil
	}
	pointer := "/soap/wsdl"
	if errors.Is(err, soap.ErrNoOperation) {
		pointer = "/soap/operations"
	}
	return odb.Faults{{Pointer: pointer, Message: err.Error()}}.Err("save", kind+"/"+name)
}

// CheckWSDLs applies [CheckWSDL] to the changes of a plan.
func CheckWSDLs(planned []odb.PlannedChange) error {
	for _, p := range planned {
		if err := CheckWSDL(p.Kind, p.Name, p.Spec); err != nil {
			return err
		}
	}
	return nil
}

// wsdlWarnings names the unsupported constructs in the WSDL of a definition.
func wsdlWarnings(kind, name string, raw json.RawMessage) (warnings []*message.Notice) {
	s, _ := loadWSDL(kind, raw) //nolint:errcheck // CheckWSDL reports this
	if s == nil {
		return nil
	}
	for _, text := range s.Warnings {
		warnings = append(warnings, wsdlUnsupported.New("kind", kind, "name", name, "details", text))
	}
	return warnings
}
