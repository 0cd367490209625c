package propose

import (
	"bytes"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/edi"
	"signalbox.internal/odb/textfile"
)

var (
	// These extensions decide the format, whatever the content looks like.
	extensionFormats = map[string]string{
		".xlsx": "xlsx", ".xlsm": "xlsx", ".xls": "xlsx", ".csv": "csv", ".tsv": "csv", ".zip": "csv",
		".jsonl": "jsonl", ".ndjson": "jsonl", ".docx": "bytes", ".pptx": "bytes", ".odt": "bytes",
	}
	hl7Start    = regexp.MustCompile(`^(MSH|FHS|BHS)\W\^`)
	ediStart    = regexp.MustCompile(`^(?:(UNA[^\w\s]{4}|UN[BH][+\x1d])|ISA[^\w\s]\d\d[^\w\s])`)
	formPattern = regexp.MustCompile(`^[\w.%\[\]-]+=[^&\s]*(&[\w.%\[\]-]+=[^&\s]*)*$`)
)

const gzipStart = "\x1f\x8b"

func startsWithAny(data []byte, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return bytes.HasPrefix(data, []byte(prefix)) })
}

// Format proposes the source's format from a sample and its file name, which may be empty.
func Format(name string, data []byte) string {
	extension := path.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))
	if standard := interchange(data); standard != "" {
		return standard
	}
	if format, ok := extensionFormats[extension]; ok && (extension != ".csv" || !hasKinds(string(data))) {
		return format
	}
	if startsWithAny(data, gzipStart) && (extension == ".json" || extension == ".xml") {
		return extension[1:]
	}
	wide := textfile.IsUTF16(data)
	if wide {
		data = bytes.ReplaceAll(data[2:], []byte{0}, nil)
	}
	data = bytes.TrimSpace(textfile.TrimMark(data))
	start := data[:min(len(data), 1000)]
	switch {
	case startsWithAny(start, "PK\x03\x04"):
		return "xlsx"
	case startsWithAny(start, "%PDF-", "-----BEGIN PGP"), !wide && bytes.ContainsAny(start, "\x00\x01\x02\x03\x04\x05\x06\x07\x08"):
		return "bytes"
	case hl7Start.Match(start):
		return "hl7"
	case startsWithAny(start, "<"):
		return "xml"
	case startsWithAny(start, "{", "["):
		if first, _, more := bytes.Cut(data, []byte("\n")); more && json.Valid(first) {
			return "jsonl"
		}
		return "json"
	case json.Valid(data):
		return "json"
	case formPattern.Match(data):
		return "form"
	case !startsWithAny(start, gzipStart) && Delimited(string(data)) == nil && (isFixedWidth(data) || hasKinds(string(data))):
		return "fixed"
	}
	return "csv"
}

// interchange returns the format of a sample that starts like EDIFACT or X12, and otherwise "".
func interchange(data []byte) string {
	start := data[:min(len(data), 1000)]
	if textfile.IsUTF16(start) {
		start = bytes.ReplaceAll(start[2:], []byte{0}, nil)
	}
	parts := ediStart.FindSubmatch(bytes.TrimSpace(textfile.TrimMark(start)))
	switch {
	case parts == nil:
		return ""
	case parts[1] != nil:
		return edi.EDIFACT
	}
	return edi.X12
}

// Charset proposes windows-1252 for text that is neither UTF-8 nor marked as UTF-16. The sample may be truncated.
func Charset(data []byte) string {
	if textfile.IsUTF16(data) || startsWithAny(data, "PK\x03\x04", gzipStart) {
		return ""
	}
	for utf8.FullRune(data) {
		r, size := utf8.DecodeRune(data)
		if r == utf8.RuneError && size == 1 {
			return "windows-1252"
		}
		data = data[size:]
	}
	return ""
}
