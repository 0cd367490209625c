package soapclient

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

// header starts every generated client. A file that has it may be replaced by a later import.
const header = "// Generated from a WSDL. Import the WSDL again instead of editing this file.\n"

const maxSource = 4 << 20 // bytes of a client

var errTooLarge = errors.New("the client would exceed 4 MiB; remove the operations that you do not need from the WSDL, or use ctx.conn.soap")

//go:embed runtime.ts
var runtimeSource string

// operation is a function of the client, with the schemas of its messages.
type operation struct {
	*wsdl.Operation
	input, output, inputHeaders, outputHeaders schema // the headers are nil if none are declared
}

// Generate returns a client for the WSDL of a connection. All errors are of the kind [odb.Invalid].
func Generate(connection odb.Definition) (generatorapi.GeneratedClient, error) {
	out, err := generate(connection)
	if err != nil {
		return generatorapi.GeneratedClient{}, odb.Errorf(odb.Invalid, "generate a client for outgoing", connection.Name, "%w", err)
	}
	return out, nil
}

func generate(connection odb.Definition) (out generatorapi.GeneratedClient, err error) {
	s, mtom, err := load(connection)
	if err != nil {
		return out, err
	}
	c := newSchemas(s, mtom)
	var operations []operation
	var faults []*wsdl.Element
	for _, op := range s.Operations {
		if op.Unsupported == "" {
			operations, faults = append(operations, c.operation(op)), append(faults, op.Faults...)
		}
	}
	detail := c.elements(faults, response)
	if !c.define() {
		return out, errTooLarge
	}
	m := openapi.NewModule(c.defs, "faultOf", "FaultDetail", "SoapCall", "SoapConnection", "NonNullable", "Parameters", "ReturnType", "SoapFault", "SoapOptions", "SoapResponse", "SoapResult")
	module := openapi.ModuleName(connection.Name)
	out = generatorapi.GeneratedClient{Title: openapi.Plain(s.Port), Authentication: []string{}, Path: "src/" + module + "-client.ts", Warnings: []string{}}
	var source strings.Builder
	source.WriteString(header + "import { ServiceError } from \"@signalbox/sdk\";\nimport type { Blob, Ctx } from \"@signalbox/sdk\";\n")
	for _, op := range operations {
		function := m.Function(op.Name)
		source.WriteString(op.source(m, function))
		out.Operations = append(out.Operations, generatorapi.ClientOperation{Function: function, Method: "SOAP", Path: openapi.Plain(op.Name)})
	}
	source.WriteString("\n/** The elements that the WSDL declares for the detail of a fault. */\nexport type FaultDetail = " + m.Type(detail) + ";\n")
	declarations, complete := m.Declarations()
	fmt.Fprintf(&source, "%s\nconst connection = %s;\n\n%s", declarations, openapi.Literal(connection.Name), openapi.Runtime(runtimeSource))
	if !complete || source.Len() > maxSource {
		return out, errTooLarge
	}
	for _, warning := range s.Warnings {
		out.Warnings = append(out.Warnings, openapi.Plain(warning))
	}
	out.Source, out.Example = source.String(), example(connection.Name, module, operations[0].Name, out.Operations[0].Function)
	return out, nil
}

// load compiles the WSDL of a connection as the nodes do.
func load(connection odb.Definition) (s *wsdl.Service, mtom bool, err error) {
	decoded, err := odb.Decode("outgoing", connection.Plain())
	if err != nil {
		return nil, false, err
	}
	spec, ok := decoded.(*odb.OutgoingSpec)
	if !ok || spec.SOAP.WSDL == "" {
		return nil, false, errors.New("the connection has no WSDL; upload one in its form, or with soap.wsdl=@FILE")
	}
	client, err := soap.NewClient(&spec.SOAP)
	if err != nil {
		return nil, false, err
	}
	return client.Service, spec.SOAP.MTOM, nil
}

func (c *schemas) operation(op *wsdl.Operation) operation {
	headers := func(m *wsdl.Message, dir direction) schema {
		if m == nil || len(m.Headers) == 0 {
			return nil
		}
		return c.elements(m.Headers, dir)
	}
	return operation{op, c.message(op.Input, op.Name, request), c.message(op.Output, op.Name, response), headers(op.Input, request), headers(op.Output, response)}
}

func (op operation) source(m *openapi.Module, function string) string {
	body, options, result := m.Type(op.input), "SoapOptions", m.Type(op.output)
	if canBeEmpty(contentOf(op.Input)) {
		body += " = {}"
	}
	if op.inputHeaders != nil {
		options += "<" + m.Type(op.inputHeaders) + ">"
	}
	if op.outputHeaders != nil {
		result += ", " + m.Type(op.outputHeaders)
	}
	return fmt.Sprintf("\nexport function %s(ctx: Ctx, body: %s, options?: %s): SoapResult<%s> {\n  return send(ctx, %s, body, options);\n}\n", function, body, options, result, openapi.Literal(op.Name))
}

// canBeEmpty reports whether an object without properties is certain to have the type.
func canBeEmpty(t *wsdl.Type) bool {
	onlyElements := !t.Any && !t.Abstract && t.Simple == nil && len(t.Attributes) == 0
	return onlyElements && !slices.ContainsFunc(t.Fields, func(f *wsdl.Field) bool { return f.Required })
}
