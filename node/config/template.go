package config

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

const templateHead = `# Local settings of this Signalbox node. Everything that the cluster shares
# (channels, services, connections, credentials) is stored in its database.
#
# Order of precedence: flag, environment variable, this file, default.
# A setting that is commented out shows its default. To inspect this file, run
# "signalbox config check" or "signalbox config print".
`

// settingsTemplate returns a settings file that explains every setting. Those in values
// (by key) are set, all others are commented out at their default. A value that
// would not be accepted is an error.
func settingsTemplate(values map[string]string) ([]byte, error) {
	var b strings.Builder
	var faults []error
	b.WriteString(templateHead)
	for key := range values {
		if !isSetting(key) {
			faults = append(faults, fmt.Errorf("unknown setting %q%s", key, didYouMean(key)))
		}
	}
	for _, s := range settings() {
		field := s.field(&Config{})
		text, set := values[s.key]
		if !set {
			text = s.fallback()
		}
		if err := field.set(text); err != nil {
			faults = append(faults, fmt.Errorf("%s %w", s.key, err))
			continue
		}
		fmt.Fprintf(&b, "\n# %s Environment: %s\n", s.help, s.env())
		if !set {
			b.WriteString("# ")
		}
		fmt.Fprintf(&b, "%s = %s\n", s.key, tomlLiteral(field))
	}
	return []byte(b.String()), errors.Join(faults...)
}

func tomlLiteral(v value) string {
	switch v.(type) {
	case boolValue, intValue:
		return v.String()
	}
	return quote(v.String())
}

// quote writes a TOML basic string.
func quote(s string) string {
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r < 0x20 || r == 0x7f:
			fmt.Fprintf(&b, "\\u%04s", strconv.FormatInt(int64(r), 16))
		default:
			b.WriteRune(r)
		}
	}
	b.WriteByte('"')
	return b.String()
}

// WriteTemplate writes [settingsTemplate] of values to DIR/node.toml, readable by its
// owner only, whole or not at all. It makes no folder and replaces no file: one
// that is there is an error for which errors.Is(err, fs.ErrExist) holds. Only one
// process at a time may call it for a folder.
func WriteTemplate(dir string, values map[string]string) error {
	text, err := settingsTemplate(values)
	if err != nil {
		return fmt.Errorf("generate settings: %w", err)
	}
	path := filepath.Join(dir, FileName)
	if _, err := os.Stat(path); err == nil {
		return fmt.Errorf("write settings %s: %w", path, fs.ErrExist)
	}
	return writeFile(dir, text)
}
