package definitions

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/odb"
)

// readWSDL reads a WSDL and the local files that it imports. It downloads nothing. Documents that
// are too large together are compacted.
func readWSDL(name string, warn func(string)) (text string, imports []odb.WSDLImport, err error) {
	if strings.Contains(name, "://") {
		return "", nil, command.Usagef("a WSDL is never downloaded; save %s and its imports as local files", name)
	}
	if text, err = readXML(name); err != nil {
		return "", nil, err
	}
	src, compacted, err := wsdl.Gather(text, wsdlFolder(filepath.Dir(name)))
	if err != nil {
		return "", nil, odb.Errorf(odb.Invalid, "read", name, "%w", err)
	}
	if compacted {
		warn(wsdl.Compacted)
	}
	return src.WSDL, src.Imports, nil
}

func readXML(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", command.FileError(name, err)
	}
	defer f.Close() //nolint:errcheck // nothing was written
	raw, err := command.ReadAll(f, command.MaxInput)
	if err != nil {
		return "", command.FileError(name, err)
	}
	text, err := wsdl.Text(raw)
	if err != nil {
		return "", odb.Errorf(odb.Invalid, "read", name, "%w", err)
	}
	return text, nil
}

// wsdlFolder is the directory of a WSDL, as a [wsdl.Folder].
type wsdlFolder string

func (w wsdlFolder) Read(name string) (string, error) {
	if file := filepath.Join(string(w), filepath.FromSlash(name)); isPlainFile(file) {
		return readXML(file)
	}
	return "", nil
}

func (w wsdlFolder) Names() (names []string) {
	entries, _ := os.ReadDir(string(w)) // the import is then reported as missing
	for _, entry := range entries {
		if slices.Contains([]string{".xsd", ".wsdl"}, strings.ToLower(filepath.Ext(entry.Name()))) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// setWSDL handles soap.wsdl=@FILE, which also replaces soap.imports, and reports whether e is that edit.
func (ed editor) setWSDL(spec map[string]any, e edit) (bool, error) {
	name, fromFile := strings.CutPrefix(e.value, "@")
	if e.field != "soap.wsdl" || e.op != "=" || !slices.ContainsFunc(ed.fields, func(f odb.Field) bool { return f.Name == "soap" }) {
		return false, nil
	}
	settings, _ := spec["soap"].(map[string]any)
	if e.value == "" {
		delete(settings, "imports")
	}
	if !fromFile || name == "-" {
		return false, nil
	}
	text, imports, err := readWSDL(name, ed.warn)
	if err != nil {
		return true, fmt.Errorf("%s: %w", e.field, err)
	}
	if settings == nil {
		settings = map[string]any{}
	}
	list := []any{}
	for _, doc := range imports {
		list = append(list, map[string]any{"location": doc.Location, "content": doc.Content})
	}
	settings["wsdl"], settings["imports"], spec["soap"] = text, list, settings
	return true, nil
}
