package field

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// File names are valid on Windows, whatever the node's system, because the recipient's is unknown.

const (
	// maxNameBytes leaves space for a suffix and for the temporary name, within the usual 255 bytes.
	maxNameBytes = 220
	// retainedCharacters are those at the start of a name that is shortened.
	retainedCharacters = 45
)

var (
	namePartEmpty = reject.Reason{Code: "name_part_empty", Text: "{field} is empty, but the file name needs it"}
	invalidName   = reject.Reason{Code: "invalid_file_name", Text: "the file name {value} is invalid: {reason}"}
)

var (
	device          = lazyPattern(`(?i)^(con|prn|aux|nul|con(in|out)\$|(com|lpt)[1-9¹²³]) *(\.|$)`)
	shortExtensions = lazyPattern(`(\.\w{1,10}){1,2}$`)
	extensions      = lazyPattern(`(?i)(\.[^./]+)?(\.(pgp|gpg|asc))?$`)
)

func lazyPattern(expression string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}

func isForbidden(r rune) bool {
	isDirectional := r >= '\u202a' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069'
	return isDirectional || unicode.IsControl(r) || strings.ContainsRune(`/\:*?"<>|`, r)
}

// NamePart replaces the characters of a value that would start a folder or that a file name cannot contain.
func NamePart(text string) string {
	if !strings.ContainsFunc(text, isForbidden) {
		return text
	}
	var out []byte
	for text != "" {
		r, size := value.DecodeRune(text)
		if isForbidden(r) {
			r = '_'
		}
		out, text = value.AppendRune(out, r), text[size:]
	}
	return string(out)
}

// RequiredNamePart is like [NamePart], for a field of the record. Without its value, the name would not identify the record.
func RequiredNamePart(text, field string) (string, error) {
	if value.Trim(text) == "" {
		return "", namePartEmpty.New("field", field)
	}
	return NamePart(text), nil
}

// FolderPart is like [NamePart], but retains the levels of a folder.
func FolderPart(text string) string { return joinLevels(strings.Split(text, "/"), NamePart) }

func joinLevels(levels []string, change func(string) string) string {
	for i, level := range levels {
		levels[i] = change(level)
	}
	return strings.Join(levels, "/")
}

// PortablePath omits the empty folders of a path, shortens long names, and adds an underscore to each that is hidden,
// reserved or ends in a period.
func PortablePath(path string) string {
	levels := strings.Split(path, "/")
	name := levels[len(levels)-1]
	folders := slices.DeleteFunc(levels[:len(levels)-1], func(folder string) bool { return folder == "" })
	return joinLevels(append(folders, name), portableName)
}

func portableName(name string) string {
	if strings.HasPrefix(name, ".") || device().MatchString(name) {
		name = "_" + name
	}
	if hasInvalidEnd(name) {
		name += "_"
	}
	return shortened(name)
}

func hasInvalidEnd(name string) bool {
	return strings.HasSuffix(name, ".") || strings.HasSuffix(name, " ")
}

// shortened retains the start and the extension of a long name. A digest distinguishes it from similar ones.
func shortened(name string) string {
	if len(name) <= maxNameBytes {
		return name
	}
	end := 0
	for range retainedCharacters {
		_, size := value.DecodeRune(name[end:])
		end += size
	}
	return name[:end] + "-" + identify.Hash(name)[:10] + shortExtensions().FindString(name)
}

func nameProblem(part string) string {
	switch {
	case part == "":
		return "it or one of its folders is empty"
	case strings.ContainsFunc(part, isForbidden):
		return `it contains a control character or one of \ : * ? " < > |`
	case part[0] == '.' || hasInvalidEnd(part):
		return "it starts with a period, or ends with a period or a space"
	case device().MatchString(part):
		return "Windows reserves it for a device"
	case len(part) > maxNameBytes:
		return "it is longer than " + strconv.Itoa(maxNameBytes) + " bytes"
	}
	return ""
}

// CheckName returns a relative path unchanged, or rejects it.
func CheckName(name string) (string, error) {
	for part := range strings.SplitSeq(name, "/") {
		if problem := nameProblem(part); problem != "" {
			return "", invalidName.New("value", reject.Content(value.JSON(value.Prefix(name, 100))), "reason", problem)
		}
	}
	return name, nil
}

// WithSuffix inserts a suffix before the extension, as in a-SUFFIX.csv.pgp.
func WithSuffix(name, suffix string) string {
	extension := extensions().FindString(name)
	return strings.TrimSuffix(name, extension) + "-" + NamePart(suffix) + extension
}
