// Package openapi generates a typed TypeScript client from an OpenAPI 3.0 or 3.1 document. It converts
// Swagger 2.0 first, which is stricter.
//
// It performs no I/O, so a reference to another document is never loaded. It reads only the keywords
// that it needs and does not validate the document: an invalid keyword or reference causes a
// warning, not a failed import. Text from the document reaches the code only through the
// functions in text.go.
package openapi

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// Header starts every generated client. A file that has it may be replaced by a later import.
const Header = "// Generated from an OpenAPI document. Import the document again instead of editing this file.\n"

const (
	maxWarnings = 100
	maxSource   = 4 << 20 // bytes of a client
	// maxWork bounds the bytes that are processed, because references can repeat an object many times.
	maxWork = 96 << 20
)

var errTooLarge = errors.New("the client would exceed 4 MiB; remove the paths that you do not need from the document")

//go:embed runtime.ts
var runtimeSource string

// Runtime returns a runtime.ts without its first declarations, which exist only for the type checker.
func Runtime(source string) string {
	_, code, _ := strings.Cut(source, "copies the rest of this file.")
	return strings.TrimLeft(code, "\r\n")
}

// generator holds the state of one conversion.
type generator struct {
	root     node
	url      string // of the document's server
	work     int
	warnings []string
	names    names
	types    map[string]*namedType // by JSON pointer
	queue    []*namedType
	depth    int // of the schema that is being converted, including references

	inResponse bool // the fields of a response are being listed
}

// Generate returns a client that calls the outgoing connection that the request names. All errors are of
// the kind [odb.Invalid].
func Generate(in generatorapi.GenerateClientRequest) (generatorapi.GeneratedClient, error) {
	out, err := generate(odb.CleanName(in.Name), in.Document, in.Operation)
	if err != nil {
		return generatorapi.GeneratedClient{}, odb.Errorf(odb.Invalid, "import OpenAPI document", "", "%w", err)
	}
	return out, nil
}

func generate(name, document, selected string) (generatorapi.GeneratedClient, error) {
	if err := odb.CheckName(name); err != nil {
		return generatorapi.GeneratedClient{}, fmt.Errorf("invalid connection name: %w", err)
	}
	root, err := parse(document)
	if err != nil {
		return generatorapi.GeneratedClient{}, err
	}
	g := &generator{root: root, warnings: []string{}, names: reservedNames(), types: map[string]*namedType{}}
	g.url = g.serverURL(root)
	module := ModuleName(name)
	out := generatorapi.GeneratedClient{Title: plain(root.get("info").get("title").text()), URL: g.url, Authentication: g.authentication(), Path: "src/" + module + "-client.ts"}
	operations := g.operations()
	var source strings.Builder
	source.WriteString(Header + "import { form, ServiceError } from \"@signalbox/sdk\";\nimport type { Blob, Ctx, HttpRequest, HttpResponse, MultipartValue, Scalar } from \"@signalbox/sdk\";\n")
	for _, op := range operations {
		if source.Len() > maxSource {
			return out, errTooLarge
		}
		source.WriteString("\n" + op.source())
		out.Operations = append(out.Operations, generatorapi.ClientOperation{Function: op.function, Method: op.method, Path: op.path, Summary: op.summary, MediaType: op.mediaType})
	}
	source.WriteString(g.declarations())
	fmt.Fprintf(&source, "\nconst connection = %s;\nconst errorCode = %s;\n\n%s", literal(name), literal(strings.ReplaceAll(module, "-", "_")+".api_failed"), Runtime(runtimeSource))
	switch {
	case g.exhausted() || source.Len() > maxSource:
		return out, errTooLarge
	case len(operations) == 0:
		return out, errors.New(strings.Join(append([]string{"it has no usable operation under paths"}, g.warnings[:min(len(g.warnings), 3)]...), "; "))
	}
	if selected != "" {
		i := slices.IndexFunc(operations, func(op *operation) bool { return op.function == selected })
		if i < 0 {
			return out, fmt.Errorf("it has no operation %.100q; omit the operation to list them", selected)
		}
		if out.Fields, out.MoreFields, err = g.requestFields(operations[i]); err != nil {
			return out, err
		}
	}
	out.Source, out.Example, out.Warnings = source.String(), example(name, module, operations), g.warnings
	return out, nil
}

func (g *generator) exhausted() bool { return g.work > maxWork }

// warn records a problem once, with its position in the document.
func (g *generator) warn(at node, format string, args ...any) {
	if len(g.warnings) > maxWarnings {
		return
	}
	text := plain(textlimit.Bytes(at.pointer, 150) + ": " + fmt.Sprintf(format, args...))
	if slices.Contains(g.warnings, text) {
		return
	}
	if len(g.warnings) == maxWarnings {
		text = "further warnings are omitted"
	}
	g.warnings = append(g.warnings, text)
}
