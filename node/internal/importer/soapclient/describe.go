// Package soapclient describes the operations of a WSDL for the console and the CLI, and generates
// a typed TypeScript client for them. It performs no I/O, so an import is never downloaded. The
// shapes of values follow package soap, which converts them at run time.
package soapclient

import (
	"errors"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

// MaxUpload limits the files of a request. They can exceed [wsdl.MaxSize], because they are compacted.
const MaxUpload = 8 << 20

// Describe reads a WSDL as a connection would. All errors are of the kind [odb.Invalid].
func Describe(in generatorapi.DescribeWSDLRequest) (generatorapi.WSDLDescription, error) {
	out, err := describe(in)
	if err != nil {
		return generatorapi.WSDLDescription{}, odb.Errorf(odb.Invalid, "read WSDL", "", "%w", err)
	}
	return out, nil
}

func describe(in generatorapi.DescribeWSDLRequest) (out generatorapi.WSDLDescription, err error) {
	if (in.WSDL == "") == (len(in.Files) == 0) {
		return out, errors.New("exactly one of wsdl and files is required")
	}
	src, compacted := wsdl.Source{WSDL: in.WSDL, Imports: in.Imports}, false
	if len(in.Files) > 0 {
		if src, compacted, err = gather(in.Files); err != nil {
			return out, err
		}
		out.WSDL, out.Imports = src.WSDL, src.Imports
	}
	src.Port, src.Version = in.Port, in.Version
	s, err := wsdl.Load(src)
	if missing, ok := errors.AsType[*wsdl.MissingError](err); ok && len(in.Files) > 0 {
		return out, fmt.Errorf("imported documents are missing: %s; they are never downloaded, so add them to the upload", missing.Documents)
	}
	if err != nil {
		return out, err
	}
	out.Port, out.Version, out.Address, out.Ports = s.Port, s.Version, s.Address, s.Ports
	out.Operations, out.Warnings = Operations(s), append([]string{}, s.Warnings...)
	if compacted {
		out.Warnings = slices.Insert(out.Warnings, 0, wsdl.Compacted)
	}
	if in.Operation != "" {
		out.Fields, out.MoreFields, err = requestFields(s, in.Operation)
	}
	return out, err
}

func gather(files map[string][]byte) (src wsdl.Source, compacted bool, err error) {
	upload, size := wsdl.Upload{}, 0
	for name, raw := range files {
		if size += len(raw); size > MaxUpload || len(files) > wsdl.MaxDocuments+1 {
			return src, false, fmt.Errorf("an upload can have at most %d MiB and %d files; select only the WSDL and its imports", MaxUpload>>20, wsdl.MaxDocuments+1)
		}
		if upload[name], err = wsdl.Text(raw); err != nil {
			return src, false, fmt.Errorf("%.100s: %w", name, err)
		}
	}
	text, err := upload.TakeWSDL()
	if err != nil {
		return src, false, err
	}
	return wsdl.Gather(text, upload)
}

// Operations lists the operations of a port. Many of them can share one large type, so the
// properties are replaced by an ellipsis after 4 MiB.
func Operations(s *wsdl.Service) (all []generatorapi.WSDLOperation) {
	budget := 4 << 20
	properties := func(m *wsdl.Message) []string {
		switch {
		case m == nil:
			return nil
		case budget < 0:
			return []string{"…"}
		}
		names := propertiesOf(contentOf(m))
		for _, name := range names {
			budget -= len(name) + 4
		}
		return names
	}
	for _, op := range s.Operations {
		all = append(all, generatorapi.WSDLOperation{Name: op.Name, Action: op.Action, Input: properties(op.Input), Output: properties(op.Output), Unsupported: op.Unsupported})
	}
	return all
}

// contentOf returns the type of a message's value.
func contentOf(m *wsdl.Message) *wsdl.Type {
	if m.Wrapper != nil {
		return m.Wrapper.Type
	}
	return m.Parts
}

func propertiesOf(t *wsdl.Type) []string {
	names := []string{}
	for _, a := range t.Attributes {
		names = append(names, "@"+a.Name.Local+map[bool]string{false: "?"}[a.Required])
	}
	for _, f := range t.Fields {
		names = append(names, f.Key+map[bool]string{true: "[]"}[f.List || f.Element.Type.Item != nil]+map[bool]string{false: "?"}[f.Required])
	}
	switch {
	case t.Simple != nil:
		names = append(names, "<"+t.Simple.Name+">")
	case t.Any || t.Wildcard:
		names = append(names, "<any>")
	}
	return names
}
