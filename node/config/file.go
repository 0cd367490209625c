package config

import (
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/textfile"
)

// maxFile bounds what is read as a settings file.
const maxFile = 1 << 20

// entry is one key of the file.
type entry struct {
	value any    // as TOML has it
	where string // "PATH:LINE"
}

// readFile reads the keys of a settings file with their places. A missing file
// has none. A key that does not exist is a fault.
func readFile(path string) (map[string]entry, []error) {
	text, err := readText(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, []error{err}
	}
	return parseFile(path, text)
}

// readText reads a settings file in UTF-8 with lines that end in LF, however it was
// saved.
func readText(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err == nil && info.Size() > maxFile {
		err = fmt.Errorf("the file is %d bytes; the limit is %d", info.Size(), maxFile)
	}
	var raw []byte
	if err == nil {
		raw, err = hostfs.ReadFile(path)
	}
	var text string
	if err == nil {
		text, err = textfile.Decode(raw)
	}
	if err != nil {
		return nil, fmt.Errorf("read settings %s: %w", path, err)
	}
	return []byte(textfile.Lines(text)), nil
}

func parseFile(path string, text []byte) (map[string]entry, []error) {
	values := map[string]any{}
	if err := toml.Unmarshal(text, &values); err != nil {
		return nil, []error{syntaxFault(path, text, err)}
	}
	entries := map[string]entry{}
	var faults []error
	for key, line := range lines(text) {
		where := fmt.Sprintf("%s:%d", path, line)
		value, flat := values[key]
		if !isSetting(key) || !flat {
			faults = append(faults, fmt.Errorf("%s: unknown setting %q%s", where, key, didYouMean(key)))
			continue
		}
		entries[key] = entry{value, where}
	}
	return entries, faults
}

func syntaxFault(path string, text []byte, err error) error {
	if d, ok := errors.AsType[*toml.DecodeError](err); ok {
		row, column := d.Position()
		if advice := pastedCharacter(text, row, column); advice != "" {
			return fmt.Errorf("%s:%d:%d: %s", path, row, column, advice)
		}
		return fmt.Errorf("%s:%d:%d: %s\n%s", path, row, column, strings.TrimPrefix(d.Error(), "toml: "), d.String())
	}
	return fmt.Errorf("%s: %w", path, err)
}

// lines yields every key of the text with its line: the strict decoder names each
// key that its target does not have, and an empty target has none.
func lines(text []byte) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		var nothing struct{}
		err := toml.NewDecoder(strings.NewReader(string(text))).DisallowUnknownFields().Decode(&nothing)
		strict, ok := errors.AsType[*toml.StrictMissingError](err)
		if !ok {
			return
		}
		for i := range strict.Errors {
			row, _ := strict.Errors[i].Position()
			if !yield(strings.Join(strict.Errors[i].Key(), "."), row) {
				return
			}
		}
	}
}

// tomlText turns a value of the file into the text that v reads, and refuses one
// of the wrong type.
func tomlText(v value, raw any) (string, error) {
	need := "a quoted string"
	switch v.(type) {
	case boolValue:
		if b, ok := raw.(bool); ok {
			return fmt.Sprint(b), nil
		}
		need = "true or false without quotes"
	case intValue:
		if n, ok := raw.(int64); ok {
			return fmt.Sprint(n), nil
		}
		need = "an integer without quotes"
	default:
		if s, ok := raw.(string); ok {
			return s, nil
		}
		if n, ok := raw.(int64); ok {
			if _, size := v.(sizeValue); size {
				return fmt.Sprint(n), nil
			}
		}
	}
	return "", fmt.Errorf("is %s; expected %s", tomlType(raw), need)
}

func tomlType(raw any) string {
	switch raw := raw.(type) {
	case string:
		return fmt.Sprintf("the string %q", raw)
	case int64, float64:
		return fmt.Sprintf("the number %v", raw)
	case bool:
		return fmt.Sprint(raw)
	case []any:
		return "an array"
	case map[string]any:
		return "a table"
	default:
		return "a date or time"
	}
}
