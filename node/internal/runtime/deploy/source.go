package deploy

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
	"signalbox.internal/odb/yamltree"
)

// Limits of a package.
const (
	maxFiles    = 2000
	maxPackage  = 8 << 20 // bytes of all files
	maxSettings = 1 << 20 // bytes of a new settings file, whose parsing needs far more memory
)

// settingsFile is the optional file of a package with its name and settings.
const settingsFile = "signalbox.yaml"

// Source is a package of services as its author wrote it: file contents by path,
// relative and with forward slashes.
type Source struct {
	Name  string
	Files map[string][]byte
	// Direct, if set, is served instead of the files. It is for a source that is never stored, such as that of a preview.
	Direct []engine.DirectService `json:"-"`

	stored bool // it comes from the ODB: what was taken once is taken as it is
	quiet  bool // see [engine.Source.Quiet]
}

// nameEntry is the entry of an archive that holds the package's name, so that
// the hash speaks for the name as well.
const nameEntry = ".package"

// packageFile is the content of [settingsFile].
type packageFile struct {
	Name     string
	Settings map[string]any
	Include  []string // shared folders, which [FindPackages] bundles
}

// Check reports what is wrong with a source, turns its files in UTF-16 into UTF-8, and
// takes the name from its settings file when there is one. It returns the settings.
func (s *Source) Check() (map[string]any, error) {
	s.toUTF8()
	file, err := s.settings()
	if err != nil {
		return nil, s.invalid("read %s: %w", settingsFile, err)
	}
	if file.Include != nil {
		return nil, s.invalid("the folders under include in %s were not bundled; use signalbox deploy, with the key at the start of a line, or copy them into the package", settingsFile)
	}
	if file.Name != "" {
		s.Name = file.Name
	}
	s.Name = odb.CleanName(s.Name)
	if err := odb.CheckName(s.Name); err != nil {
		return nil, s.invalid("%w", err)
	}
	if len(s.Files) == 0 {
		return nil, s.invalid("it has no files")
	}
	if len(s.Files) > maxFiles {
		return nil, s.invalid("it has %d files; at most %d are allowed", len(s.Files), maxFiles)
	}
	size := 0
	for name, text := range s.Files {
		if !isValidFileName(name) {
			return nil, s.invalid("the file name %q is not a plain relative path", name)
		}
		size += len(text)
	}
	if size > maxPackage {
		return nil, s.invalid("its files total %d bytes; the limit is %d", size, maxPackage)
	}
	return file.Settings, nil
}

func isValidFileName(name string) bool {
	return IsPlainPath(name) && name != nameEntry && utf8.ValidString(name) && len(name) <= 200
}

// toUTF8 rewrites the texts that Windows has saved in UTF-16. All other files keep
// their bytes, and with them the package keeps its hash.
func (s *Source) toUTF8() {
	if s.stored {
		return
	}
	for name, raw := range s.Files {
		if utf8.Valid(raw) || !engine.IsText(name) {
			continue
		}
		if text, err := textfile.Decode(raw); err == nil {
			s.Files[name] = []byte(text)
		}
	}
}

// IsPlainPath reports whether a name is a relative path with slashes that leads to a file
// below the package's folder.
func IsPlainPath(name string) bool {
	return fs.ValidPath(name) && name != "." && !strings.ContainsAny(name, "\\\x00")
}

// settings reads the settings file. An error with a position is a [*textfile.Fault] or a
// [*yamltree.Error].
func (s *Source) settings() (packageFile, error) {
	var file packageFile
	raw := s.Files[settingsFile]
	if len(raw) > maxSettings && !s.stored {
		return file, fmt.Errorf("it has %d bytes, and the limit is %d MiB; move large data to another file of the package", len(raw), maxSettings>>20)
	}
	text, err := textfile.Decode(raw)
	if err != nil && !s.stored {
		return file, err
	}
	if err != nil {
		text = string(bytes.Runes(raw))
	}
	document, err := yamltree.Parse(textfile.Lines(text), yamltree.Options{Extended: true})
	if err != nil {
		return file, err
	}
	tree, err := document.Value()
	if err != nil || tree == nil {
		return file, err
	}
	fields, ok := tree.(map[string]any)
	if !ok {
		return file, document.ErrorAt("", "expected keys such as name and settings")
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if reason := file.set(key, fields[key]); reason != "" {
			return file, document.ErrorAt(key, reason)
		}
	}
	return file, nil
}

// set stores a top-level value, or returns why it is invalid.
func (f *packageFile) set(key string, value any) (reason string) {
	object, isObject := value.(map[string]any)
	list, isList := value.([]any)
	switch {
	case !slices.Contains([]string{"name", "settings", "include", "zato"}, key):
		return fmt.Sprintf("unknown field %.60q; use name, settings, include or zato", key)
	case value == nil, key == "zato": // the Python engine reads the profile
	case key == "name" && !isObject && !isList:
		f.Name = yamltree.Text(value)
	case key == "settings" && isObject:
		f.Settings = object
	case key == "include" && isList:
		f.Include = make([]string, len(list))
		for i, folder := range list {
			f.Include[i] = yamltree.Text(folder)
		}
	default:
		return key + " has the wrong type; name is a string, settings has keys with values, and include is a list"
	}
	return ""
}

func (s *Source) invalid(format string, args ...any) error {
	return odb.Errorf(odb.Invalid, "check package", s.Name, format, args...)
}

// Archive returns the canonical archive of the source and its SHA-256: the same
// files give the same bytes on every machine (sorted paths, no times or owners).
// It omits the confidential files of a new version; see [IsConfidential].
func (s *Source) Archive() (archive []byte, hash string, err error) {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, name := range append([]string{nameEntry}, slices.Sorted(maps.Keys(s.storedFiles()))...) {
		text := s.Files[name]
		if name == nameEntry {
			text = []byte(s.Name)
		}
		h := &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: int64(len(text)), Mode: 0o644, Format: tar.FormatPAX}
		if err := w.WriteHeader(h); err != nil {
			return nil, "", fmt.Errorf("archive package %s: %w", s.Name, err)
		}
		if _, err := w.Write(text); err != nil {
			return nil, "", fmt.Errorf("archive package %s: %w", s.Name, err)
		}
	}
	if err := w.Close(); err != nil {
		return nil, "", fmt.Errorf("archive package %s: %w", s.Name, err)
	}
	sum := sha256.Sum256(b.Bytes())
	return b.Bytes(), hex.EncodeToString(sum[:]), nil
}

// Unpack reads an archive made by [Source.Archive]; an empty name means the
// archive's own.
func Unpack(name string, archive []byte) (Source, error) {
	src := Source{Name: name, Files: map[string][]byte{}, stored: true}
	r := tar.NewReader(bytes.NewReader(archive))
	for {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return src, nil
		}
		if err != nil {
			return src, fmt.Errorf("unpack package %s: %w", name, err)
		}
		text, err := io.ReadAll(io.LimitReader(r, maxPackage+1))
		if err != nil {
			return src, fmt.Errorf("unpack package %s: read %s: %w", name, h.Name, err)
		}
		if h.Name != nameEntry {
			src.Files[h.Name] = text
		} else if name == "" {
			src.Name = string(text)
		}
	}
}
