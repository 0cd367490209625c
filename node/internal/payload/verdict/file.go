package verdict

import (
	"bytes"
	"io"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/archive"
)

// MaxExamined is the size in bytes of the largest download, or outline of an input, that is parsed to find errors and further pages.
const MaxExamined = 4 << 20

// maxErrorDocument is that size for content that the source does not parse.
const maxErrorDocument = 64 << 10

// kind is what the first bytes of a download show. It completes the sentence "the response is".
type kind string

const (
	webPage  kind = "a web page"
	jsonText kind = "JSON"
	xmlText  kind = "XML"
	plain    kind = "text"
	pdf      kind = "a PDF document"
	packed   kind = "an archive"
	binary   kind = "binary data"
)

var (
	unparsedFormats = namesOf("bytes text lines")
	lineFormats     = namesOf("csv jsonl fixed lines")
	pageExtensions  = namesOf("htm html xhtml")

	// kinds lists what a file with an extension can be. Text in UTF-16 is binary, and an encrypted workbook is no archive.
	kinds = kindsByExtension(map[string][]kind{
		"pdf": {pdf},
		"zip gz tgz xlsx xlsm docx pptx ods odt 7z rar bz2 xz zst tar png jpg jpeg gif webp tif tiff mp3 mp4 parquet": {packed, binary},
		"xls doc":           {packed, binary, xmlText, plain}, // many exports only have the name
		"xml svg":           {xmlText, binary},
		"json jsonl ndjson": {jsonText, binary},
		"csv tsv":           {plain, binary},
	})

	denial = regexp.MustCompile(`(?i)^(invalid|access denied|permission denied|forbidden|(\d{3} |file )?not found)\b`)
)

func kindsByExtension(groups map[string][]kind) map[string][]kind {
	all := map[string][]kind{}
	for extensions, allowed := range groups {
		for extension := range strings.FieldsSeq(extensions) {
			all[extension] = allowed
		}
	}
	return all
}

// judgeFile judges a download by its content, because servers mislabel both files and errors.
func judgeFile(r Response, e Expectation) Verdict {
	isWhole := int64(len(r.Body)) == r.Size
	switch {
	case r.Status == http.StatusAccepted:
		return failure("the server returned 202, so the file is not ready; schedule the download later")
	case r.Status == http.StatusPartialContent && !e.AllowPartial:
		return Verdict{State: Partial, Reason: "the server returned only a part of the file (206); remove the Range header from the connection"}
	}
	if inner, ok := decompressed(r, e.File); ok {
		return judgeDecompressed(inner, e)
	}
	isBlank, content := isWhole && len(trimmed(r.Body)) == 0, kindOf(r, e.File)
	if !isBlank && !e.File.accepts(content, r.Name) {
		return otherContent(content)
	}
	if line := string(trimmed(r.Body[:min(len(r.Body), maxQuote)])); r.Size < maxQuote && content == plain && e.File.isUnparsed() && isDenial(line) {
		return apiError(r, line)
	}
	v := judgeContent(r, e, content)
	if v.Reason == "" && r.Unframed && looksCut(r, e.File, content) && !e.AllowPartial {
		return Verdict{State: Partial, Reason: "the download may be truncated: the server states no length, and the last line is incomplete; " +
			remedy(e, "have the server send a Content-Length or a final line break")}
	}
	v.Empty = r.Status == http.StatusNoContent || isBlank && e.File.Format == "bytes"
	return v
}

func otherContent(content kind) Verdict {
	return failure("the response is %s instead of the file, probably an error or a login; check the path, the credentials and the format", content)
}

// decompressed returns a gzip file as the source reads it, if that is small enough to examine. The reader reports damage.
func decompressed(r Response, f File) (Response, bool) {
	if f.Format == "bytes" || archive.Detect(r.Body) != archive.Gzip || int64(len(r.Body)) != r.Size {
		return r, false
	}
	content, err := archive.OpenGzip(bytes.NewReader(r.Body), archive.Limits{MaxBytes: MaxExamined})
	if err != nil {
		return r, false
	}
	defer content.Close()
	r.Body, err = io.ReadAll(content)
	r.Size = int64(len(r.Body))
	return r, err == nil
}

// judgeDecompressed ignores the names and the framing, which describe the gzip file.
func judgeDecompressed(r Response, e Expectation) Verdict {
	content := kindOf(r, e.File)
	if len(trimmed(r.Body)) > 0 && !unparsedFormats[e.File.Format] && !e.File.accepts(content, "") {
		return otherContent(content)
	}
	return judgeContent(r, e, content)
}

// judgeContent looks for an error document and for further pages.
func judgeContent(r Response, e Expectation, content kind) Verdict {
	hasRecords := e.File.Format == "xml" || e.File.Format == "json"
	var d document
	if int64(len(r.Body)) == r.Size && (hasRecords || r.Size <= maxErrorDocument) {
		d = parse(r.Body)
	}
	if !hasRecords || e.File.Unpacked && content == packed {
		if v := envelopeOf(Response{}, Expectation{Role: Download}, d); !v.hasData && v.reportedError() != nil {
			return apiError(r, diagnosisOf(v.reportedError()))
		}
		d = document{} // the fields of a file that is only copied mean nothing
	}
	if lineFormats[e.File.Format] && !e.File.FixedLength && content != packed && int64(len(r.Body)) == r.Size {
		// It has at most a record per line, which a total in the headers must not exceed.
		d.root, r.Omitted = []any{}, max(bytes.Count(r.Body, []byte("\n")), bytes.Count(r.Body, []byte("\r")))+1
	}
	return judgeList(r, e, d)
}

func kindOf(r Response, f File) kind {
	text := trimmed(r.Body)
	head := text[:min(len(text), 1024)]
	switch {
	case archive.Detect(r.Body) != archive.None:
		return packed
	case isWebPage(text):
		return webPage
	case bytes.Contains(head, []byte("%PDF-")):
		return pdf
	case bytes.ContainsFunc(head, func(r rune) bool { return r < '\t' }):
		return binary
	case bytes.HasPrefix(text, []byte("<")) && !angledHeader.Match(head):
		if f.Format != "xml" && strings.Contains(r.Headers["content-type"], "html") && htmlFragment.Match(head) {
			return webPage
		}
		return xmlText
	case jsonStart.Match(head):
		return jsonText
	}
	return plain
}

var (
	// htmlFragment matches the start of a page without its outer elements, such as the warning of a script.
	htmlFragment = regexp.MustCompile(`(?i)^<(head|body|meta|title|script|style|div|span|p|br|b|h[1-6]|pre|form|center|font|a)[\s/>]`)
	// angledHeader matches a CSV header such as <TICKER>,<DATE>.
	angledHeader = regexp.MustCompile(`^<[^<>]*>[,;|]`)
	// jsonStart does not match a CSV header such as [id];[name].
	jsonStart = regexp.MustCompile(`^(\{\s*["}]|\[\s*([\]\[{"]|(true|false|null)\s*[,\]]|[\d.,\s-]+(\]\s*)?$))`)
)

func extensionOf(name string) string { return strings.ToLower(strings.TrimPrefix(path.Ext(name), ".")) }

func (f File) isUnparsed() bool { return unparsedFormats[f.Format] && !f.Unpacked }

// accepts reports whether content can be the file. The reader of a parsed format rejects other content itself, but it
// would take a page or JSON for lines. served is the name that the server has given.
func (f File) accepts(content kind, served string) bool {
	if !f.isUnparsed() {
		isTable := f.Format == "csv" || f.Format == "fixed"
		return content != webPage && (content != jsonText || strings.HasPrefix(f.Format, "json")) && (content != xmlText || !isTable)
	}
	requested, _, _ := strings.Cut(f.Path, "?")
	extensions := append(slices.Clip(f.Extensions), extensionOf(requested))
	// A login page can have its own name, so only the user's names permit a page.
	if content == webPage && !slices.ContainsFunc(extensions, func(e string) bool { return pageExtensions[strings.ToLower(e)] }) {
		return false
	}
	if content == packed && f.Format != "bytes" { // the reader unpacks it
		return true
	}
	return !slices.ContainsFunc(append(extensions, extensionOf(served)), func(extension string) bool {
		allowed, isKnown := kinds[strings.ToLower(extension)]
		return isKnown && !slices.Contains(allowed, content)
	})
}

// isDenial reports whether a short text is an error instead of a file. A table has several lines, or delimiters.
func isDenial(line string) bool {
	if strings.ContainsAny(line, "\n;\t|") || strings.Count(line, ",") > strings.Count(line, ", ") {
		return false
	}
	return isErrorLine(line) || denial.MatchString(line) || loginRejected.MatchString(line) || throttled.MatchString(line)
}

func looksCut(r Response, f File, content kind) bool {
	if r.Size == 0 {
		return r.Status != http.StatusNoContent
	}
	tail := bytes.TrimRight(r.Tail, "\x00\x1a") // of UTF-16, and the end mark of DOS
	endsLine := bytes.HasSuffix(tail, []byte("\n")) || bytes.HasSuffix(tail, []byte("\r"))
	return lineFormats[f.Format] && !f.FixedLength && content != packed && !endsLine
}
