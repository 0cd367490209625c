package generatorapi

import (
	"signalbox.internal/odb"
)

// DescribeWSDLRequest gives a WSDL either as files or as the soap settings of a connection.
type DescribeWSDLRequest struct {
	Files     map[string][]byte `json:"files,omitempty" jsonschema:"a WSDL and the documents that it imports, in base64 by file name; at most 8 MiB and 501 files"`
	WSDL      string            `json:"wsdl,omitempty" jsonschema:"the text of the WSDL, instead of files"`
	Imports   []odb.WSDLImport  `json:"imports,omitempty"`
	Port      string            `json:"port,omitempty"`
	Version   string            `json:"version,omitempty"`
	Operation string            `json:"operation,omitempty" jsonschema:"name of the operation whose request fields are returned"`
}

// WSDLDescription describes one port of a WSDL.
type WSDLDescription struct {
	WSDL       string           `json:"wsdl,omitempty" jsonschema:"for files: the value of soap.wsdl"`
	Imports    []odb.WSDLImport `json:"imports,omitempty" jsonschema:"for files: the value of soap.imports"`
	Port       string           `json:"port"`
	Version    string           `json:"version"`
	Address    string           `json:"address"`
	Ports      []string         `json:"ports" jsonschema:"all ports that use SOAP over HTTP"`
	Operations []WSDLOperation  `json:"operations"`
	Warnings   []string         `json:"warnings"`
	Fields     []WSDLField      `json:"fields,omitempty" jsonschema:"the scalar values that the requested operation accepts; at most 300"`
	MoreFields bool             `json:"more_fields,omitempty" jsonschema:"optional fields were omitted to stay within the limit"`
}

// WSDLOperation is an operation with the top-level properties of its messages.
type WSDLOperation struct {
	Name        string   `json:"name"`
	Action      string   `json:"action"`
	Input       []string `json:"input" jsonschema:"? marks an optional property, and [] an array"`
	Output      []string `json:"output" jsonschema:"null for a one-way operation"`
	Unsupported string   `json:"unsupported,omitempty" jsonschema:"why the operation cannot be called"`
}

// WSDLField is a scalar value in the request of a [WSDLOperation].
type WSDLField struct {
	Path     []any    `json:"path" jsonschema:"property names; 0 stands for the elements of a list"`
	Type     string   `json:"type" jsonschema:"text, integer, decimal, date, dateTime or boolean"`
	Required bool     `json:"required,omitempty" jsonschema:"the value is required whenever the innermost optional element around it is present"`
	Optional []int    `json:"optional,omitempty" jsonschema:"the optional elements around the value, outermost first, each as the length of its path"`
	Values   []string `json:"values,omitempty" jsonschema:"the allowed values, if there are at most 20"`
}
