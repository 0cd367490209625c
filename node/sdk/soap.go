package sdk

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"github.com/google/jsonschema-go/jsonschema"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/node/service"
)

// SOAPAttachment is a MIME part of a SOAP message.
type SOAPAttachment = service.SOAPAttachment

// SOAPFault is a fault from a remote service.
type SOAPFault struct {
	Code     string          `json:"code"` // without a prefix, such as Client or Sender
	Subcodes []string        `json:"subcodes,omitempty"`
	Message  string          `json:"message"`
	Actor    string          `json:"actor,omitempty"`
	Detail   json.RawMessage `json:"detail,omitempty"` // the detail's elements by name

	// Declared makes a fake treat the fault as one that the WSDL declares. Only tests set it.
	Declared bool `json:"-"`
}

// SOAPCall calls an operation through an outgoing HTTP connection, and decodes the body of the
// response into out unless that is nil. A fault is an error; see [SOAPFaultOf].
func (c *Ctx) SOAPCall(connection string, r SOAPRequest, out any) (*SOAPResponse, error) {
	response, err := c.soapCall(connection, r)
	if err != nil {
		return nil, err
	}
	if out != nil && len(response.Body) > 0 {
		if err := decodeTyped(response.Body, out); err != nil {
			return nil, fmt.Errorf("decode the SOAP response from %s: %w", connection, err)
		}
	}
	return &response, nil
}

// decodeTyped is decode that also converts strings to the numbers and booleans that out declares.
// Decimals, large integers and all values without a WSDL arrive as strings.
func decodeTyped(data []byte, out any) error {
	err := decode(data, out)
	if _, mismatch := errors.AsType[*json.UnmarshalTypeError](err); !mismatch {
		return err
	}
	schema, schemaErr := jsonschema.ForType(reflect.TypeOf(out).Elem(), nil)
	if schemaErr != nil {
		return err
	}
	text, err := json.Marshal(schema)
	if err != nil {
		return err
	}
	value, err := ordered.Decode(data)
	if err != nil {
		return err
	}
	if data, err = ordered.Append(nil, shape.Of(text).Typed(value), 0); err != nil {
		return err
	}
	return decode(data, out)
}

// SOAPFaultOf returns the fault in an error of [Ctx.SOAPCall], or nil if the call failed otherwise.
func SOAPFaultOf(err error) *SOAPFault {
	e, ok := errors.AsType[*service.Error](err)
	if !ok {
		return nil
	}
	var details struct{ Fault *SOAPFault }
	if text, err := json.Marshal(e.Details); err != nil || json.Unmarshal(text, &details) != nil {
		return nil
	}
	return details.Fault
}
