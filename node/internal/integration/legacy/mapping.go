// Package legacy converts the packages of the mapper, which preceded the integration builder, to
// models. It does not generate code, and nodes run such packages without it.
package legacy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// File holds the mapping and the checksum of a package.
const File = "signalbox.mapping.json"

// Files are the files that the mapper generated, in the order of its checksum.
var Files = []string{File, "src/main.ts", "src/mapping.ts", "src/convert.ts", "src/main.test.ts"}

type stored[M any] struct {
	Version  int
	Checksum string
	Mapping  M
}

type mapping struct {
	Name, Service     string
	Inbox, Connection string // of a file channel, and of the target
	Reading           struct {
		Format, Delimiter, Charset, Sheet, Decimal, DateFormat, Zone string
		Skip                                                         int
	}
	Each   path
	Report bool
	Target struct {
		Kind, Driver, Schema, Table, Method, Path, Example string
		Key                                                []string
		Operation                                          operation
	}
	Fields []field
	Track  []path
}

type field struct {
	Target                                    path
	From                                      []path
	Type, Declared                            string
	Separator, Prefix, Value, Read, Write     string
	Quoted, Required, Needed, RequiredInGroup bool
	Groups                                    []int
	MaxLength                                 int
	Scale, Places                             *int
	Lookup                                    *struct{ Dictionary, From, To string }
}

type operation struct{ ID, MediaType string }

// UnmarshalJSON accepts the name of a SOAP operation, or the description of an OpenAPI one.
func (o *operation) UnmarshalJSON(text []byte) error {
	if bytes.HasPrefix(text, []byte(`"`)) {
		return json.Unmarshal(text, &o.ID)
	}
	type plain operation
	return json.Unmarshal(text, (*plain)(o))
}

type path model.Path

// UnmarshalJSON reads a list of names, in which 0 stands for every element of a list.
func (p *path) UnmarshalJSON(text []byte) error {
	var steps []any
	err := json.Unmarshal(text, &steps)
	for _, step := range steps {
		name, named := step.(string)
		*p = append(*p, model.Segment{Name: name, List: !named})
	}
	return err
}

func hasPrefix(p, prefix path) bool {
	return len(p) >= len(prefix) && slices.Equal(p[:len(prefix)], prefix)
}

func parse[M any](text []byte) (s stored[M], err error) {
	if err := json.Unmarshal(text, &s); err != nil {
		return s, fmt.Errorf("%s is invalid: %w; restore it from an earlier version of the package", File, err)
	}
	if s.Version != 1 {
		return s, fmt.Errorf("%s has version %d, but only version 1 is supported", File, s.Version)
	}
	return s, nil
}

// unescape removes the escapes that JSON.stringify, which defines the checksum, does not write.
var unescape = strings.NewReplacer(`\\`, `\\`, `\u2028`, "\u2028", `\u2029`, "\u2029", `\ufdd0`, "\ufdd0")

// Edited reports whether one of [Files] was changed or removed. Line endings do not count.
func Edited(files map[string][]byte) bool {
	s, err := parse[json.RawMessage](files[File])
	if err != nil {
		return true
	}
	parts := []any{s.Mapping}
	for _, name := range Files[1:] {
		parts = append(parts, strings.ReplaceAll(string(files[name]), "\r\n", "\n"))
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if encoder.Encode(parts) != nil {
		return true
	}
	sum := fnv.New32a()
	sum.Write([]byte(unescape.Replace(strings.TrimSpace(text.String()))))
	return strconv.FormatUint(uint64(sum.Sum32()), 16) != s.Checksum
}
