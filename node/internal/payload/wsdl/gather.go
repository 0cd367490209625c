package wsdl

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/library/charset"
)

// Compacted is the warning for documents that [Gather] had to compact.
const Compacted = "comments, documentation and indentation were removed from the WSDL because it is larger than 2 MiB"

// Folder provides the files near a WSDL.
type Folder interface {
	// Read returns the [Text] of the file at a slash-separated path, or "" if there is none.
	Read(name string) (string, error)
	// Names lists the files that can be chosen by their target namespace.
	Names() []string
}

// Text returns an XML file in UTF-8 with LF line endings, which XML treats as equivalent.
func Text(raw []byte) (string, error) {
	raw, err := charset.XML(raw)
	return strings.ReplaceAll(strings.TrimSpace(string(raw)), "\r\n", "\n"), err
}

// Gather returns a WSDL with the files of a folder that it imports. Documents that exceed 2 MiB
// together are compacted.
func Gather(text string, folder Folder) (src Source, compacted bool, err error) {
	f := &finder{folder: folder}
	imports, err := Collect(text, f.find)
	if compacted = errors.Is(err, ErrTooLarge) || sizeOf(text, imports).text > compactFrom; compacted {
		text = Compact(text)
		imports, err = Collect(text, func(ref Reference) (string, string, error) {
			location, content, err := f.find(ref)
			return location, Compact(content), err
		})
	}
	return Source{WSDL: text, Imports: imports}, compacted, err
}

// finder finds imported documents in a folder.
type finder struct {
	folder Folder
	names  map[Reference][]string // by namespace and kind; nil until it is needed
}

// find tries the location as a path, then its file name, and then the only file with the imported namespace.
func (f *finder) find(ref Reference) (location, content string, err error) {
	local := ref.Location
	if u, err := url.Parse(local); err == nil && u.RawQuery == "" {
		local = u.Path
	}
	for _, name := range []string{local, path.Base(local)} {
		if content, err = f.folder.Read(name); content != "" || err != nil {
			return ref.Location, content, err
		}
	}
	if ref.Namespace == "" {
		return "", "", nil
	}
	names := f.scan()[Reference{Namespace: ref.Namespace, WSDL: ref.WSDL}]
	if len(names) != 1 {
		return "", "", nil
	}
	content, err = f.folder.Read(names[0])
	return cmp.Or(ref.Location, names[0]), content, err
}

func (f *finder) scan() map[Reference][]string {
	if f.names != nil {
		return f.names
	}
	f.names = map[Reference][]string{}
	for _, name := range f.folder.Names() {
		text, _ := f.folder.Read(name) //nolint:errcheck // an unreadable file is no candidate
		if d, err := readDocument(name, text); err == nil {
			key := Reference{Namespace: d.namespace(), WSDL: d.root.Name.Space == wsdlNS}
			f.names[key] = append(f.names[key], name)
		}
	}
	return f.names
}

// Upload is a [Folder] in memory, with the text of each file by its name.
type Upload map[string]string

// Read implements [Folder].
func (u Upload) Read(name string) (string, error) { return u[name], nil }

// Names implements [Folder].
func (u Upload) Names() []string { return slices.Sorted(maps.Keys(u)) }

// TakeWSDL removes and returns the WSDL that imports the other files: the one that declares a
// service, or else a binding.
func (u Upload) TakeWSDL() (string, error) {
	candidates := map[string][]string{}
	var invalid error
	for _, name := range u.Names() {
		d, err := readDocument(name, u[name])
		invalid = cmp.Or(invalid, err)
		if err != nil || d.root.Name.Space != wsdlNS {
			continue
		}
		for _, part := range []string{"service", "binding", ""} {
			if part == "" || d.root.Child(part) != nil {
				candidates[part] = append(candidates[part], name)
			}
		}
	}
	for _, part := range []string{"service", "binding", ""} {
		switch names := candidates[part]; {
		case len(names) == 1:
			text := u[names[0]]
			delete(u, names[0])
			return text, nil
		case len(names) > 1:
			return "", fmt.Errorf("%.100s and %.100s both describe a service; upload only one of them, with its imports", names[0], names[1])
		}
	}
	return "", cmp.Or(invalid, errors.New("none of the files is a WSDL; upload it together with its schemas"))
}
