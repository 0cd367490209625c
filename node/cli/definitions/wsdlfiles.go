package definitions

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/charset"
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
	folder := &wsdlFolder{dir: filepath.Dir(name)}
	imports, err = wsdl.Collect(text, folder.find)
	if errors.Is(err, wsdl.ErrTooLarge) {
		text = wsdl.Compact(text)
		imports, err = wsdl.Collect(text, func(ref wsdl.Reference) (string, string, error) {
			location, content, err := folder.find(ref)
			return location, wsdl.Compact(content), err
		})
		if err == nil {
			warn("comments, documentation and indentation were removed from the WSDL to keep it within 2 MiB")
		}
	}
	if err != nil {
		return "", nil, odb.Errorf(odb.Invalid, "read", name, "%w", err)
	}
	return text, imports, nil
}

// readXML returns a file in UTF-8 with LF line endings, which XML treats as equivalent.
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
	if raw, err = charset.XML(raw); err != nil {
		return "", odb.Errorf(odb.Invalid, "read", name, "%w", err)
	}
	return strings.ReplaceAll(strings.TrimSpace(strings.TrimPrefix(string(raw), "\ufeff")), "\r\n", "\n"), nil
}

// wsdlFolder finds imported documents near a WSDL.
type wsdlFolder struct {
	dir     string
	scanned bool
	files   []wsdlFile
}

type wsdlFile struct {
	name, namespace string
	isWSDL          bool
}

// find tries the location as a path, then its file name in the WSDL's folder, and then the only
// file in that folder with the imported namespace.
func (w *wsdlFolder) find(ref wsdl.Reference) (location, content string, err error) {
	local := ref.Location
	if u, err := url.Parse(local); err == nil && u.RawQuery == "" {
		local = u.Path
	}
	for _, name := range []string{local, path.Base(local)} {
		if file := filepath.Join(w.dir, filepath.FromSlash(name)); isPlainFile(file) {
			content, err = readXML(file)
			return ref.Location, content, err
		}
	}
	if ref.Namespace == "" {
		return "", "", nil
	}
	var names []string
	for _, f := range w.scan() {
		if f.namespace == ref.Namespace && f.isWSDL == ref.WSDL {
			names = append(names, f.name)
		}
	}
	if len(names) != 1 {
		return "", "", nil
	}
	content, err = readXML(filepath.Join(w.dir, names[0]))
	return cmp.Or(ref.Location, names[0]), content, err
}

func (w *wsdlFolder) scan() []wsdlFile {
	if w.scanned {
		return w.files
	}
	w.scanned = true
	entries, _ := os.ReadDir(w.dir) // the import is then reported as missing
	for _, entry := range entries {
		file := filepath.Join(w.dir, entry.Name())
		if !slices.Contains([]string{".xsd", ".wsdl"}, strings.ToLower(filepath.Ext(file))) || !isPlainFile(file) {
			continue
		}
		text, _ := readXML(file) //nolint:errcheck // an unreadable file is no candidate
		if namespace, isWSDL, ok := wsdl.Identify(text); ok {
			w.files = append(w.files, wsdlFile{entry.Name(), namespace, isWSDL})
		}
	}
	return w.files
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
