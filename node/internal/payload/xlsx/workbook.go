package xlsx

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/xml"
	"errors"
	"io"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/textfile"
)

// Sheet describes a worksheet.
type Sheet struct {
	Name   string
	Hidden bool

	part string
}

// Sheets lists the worksheets of a workbook in the order of their tabs, without chart sheets.
func Sheets(r io.ReaderAt, size int64) ([]Sheet, error) {
	book, err := openWorkbook(r, size, DefaultMaxBytes)
	if err != nil {
		return nil, err
	}
	return book.sheets, nil
}

type workbook struct {
	entries         map[string]archive.Entry // by lowercase name
	sheets          []Sheet
	date1904        bool
	styles, strings string // part names, empty if absent
}

func openWorkbook(r io.ReaderAt, size, maxBytes int64) (*workbook, error) {
	if err := checkSignature(r, size); err != nil {
		return nil, err
	}
	entries, err := archive.OpenZip(r, size, archive.Limits{MaxBytes: maxBytes})
	if fault.Code(err) == archive.CodeInvalid {
		return nil, fault.New(CodeInvalid, "the workbook is damaged or incomplete; save or transfer it again")
	} else if err != nil {
		return nil, err
	}
	b := &workbook{entries: make(map[string]archive.Entry, len(entries))}
	for _, e := range entries {
		b.entries[strings.ToLower(e.Name)] = e
	}
	main := "xl/workbook.xml"
	if b.has("_rels/.rels") {
		err = b.relationships("", func(_, kind, target string) {
			if kind == "officeDocument" {
				main = target
			}
		})
	}
	switch {
	case err != nil:
		return nil, err
	case b.has("mimetype") && b.has("content.xml"):
		return nil, otherFormat("an OpenDocument file (.ods)")
	case strings.HasSuffix(main, ".bin"):
		return nil, otherFormat("a binary workbook (.xlsb)")
	case !b.has(main) || b.has("word/document.xml") || b.has("ppt/presentation.xml"):
		return nil, fault.New(CodeInvalid, "the file is a zip archive or an Office document, but not an xlsx workbook")
	}
	return b, b.readSheets(main)
}

func otherFormat(name string) error {
	return fault.New(CodeUnsupported, "the file is %s, not an xlsx workbook; open it in a spreadsheet program and save it as .xlsx", name)
}

var htmlStart = regexp.MustCompile(`(?s)^(<[?!].*)?<(!doctype html|html|head|meta|style|body|div|table)[\s>]`)

// checkSignature names the formats that are commonly mistaken for xlsx.
func checkSignature(r io.ReaderAt, size int64) error {
	head := make([]byte, min(size, 512))
	if _, err := r.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	text := bytes.ToLower(bytes.TrimLeft(textfile.TrimMark(head), " \t\r\n"))
	switch {
	case size == 0:
		return fault.New(CodeInvalid, "the file is empty")
	case archive.Detect(head) == archive.Zip:
		return nil
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")) && isEncrypted(r, head):
		return fault.New(CodeUnsupported, "the workbook is encrypted; save it without a password")
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")):
		return otherFormat("an Excel 97-2003 workbook (.xls)")
	case htmlStart.Match(text) && !bytes.Contains(text, []byte("<workbook")):
		return otherFormat("HTML")
	case bytes.HasPrefix(text, []byte("<")):
		return otherFormat("XML")
	case textfile.IsUTF16(head) || !slices.ContainsFunc(head, func(b byte) bool { return b < '\t' }):
		if bytes.ContainsRune(head, '\t') {
			return otherFormat("tab-separated text")
		}
		return otherFormat("CSV or other text")
	}
	return fault.New(CodeInvalid, "the file is not an xlsx workbook")
}

// isEncrypted looks for the streams of an encrypted workbook at the start of the
// directory of a compound file, the container that .xls also uses.
func isEncrypted(r io.ReaderAt, head []byte) bool {
	const sectorShift, firstDirectorySector = 30, 48
	if len(head) < 512 || head[sectorShift] > 12 {
		return false
	}
	sector := int64(binary.LittleEndian.Uint32(head[firstDirectorySector:]))
	directory := make([]byte, 4096)
	n, _ := r.ReadAt(directory, (sector+1)<<head[sectorShift]) // either way the file is rejected
	names := bytes.ReplaceAll(directory[:n], []byte{0}, nil)
	return bytes.Contains(names, []byte("EncryptedPackage")) || bytes.Contains(names, []byte("EncryptionInfo"))
}

func (b *workbook) has(name string) bool {
	_, ok := b.entries[strings.ToLower(name)]
	return ok
}

func (b *workbook) open(name string) (*part, error) {
	if !b.has(name) {
		return nil, damaged("%s is missing", fault.Quote(name))
	}
	return openPart(b.entries[strings.ToLower(name)])
}

// scan calls visit for every start tag of a part whose root element is root.
func (b *workbook) scan(name, root string, visit func(*part, xml.StartElement) error) error {
	p, err := b.open(name)
	if err != nil {
		return err
	}
	defer p.content.Close()
	if err := p.each(root, func(e xml.StartElement) error { return visit(p, e) }); err != nil {
		return err
	}
	return p.verify()
}

// relationships visits the parts that owner refers to. The empty owner is the package.
func (b *workbook) relationships(owner string, visit func(id, kind, target string)) error {
	dir, file := path.Split(owner)
	return b.scan(dir+"_rels/"+file+".rels", "Relationships", func(_ *part, e xml.StartElement) error {
		target := strings.ReplaceAll(attribute(e, "Target"), `\`, "/")
		if !path.IsAbs(target) {
			target = "/" + dir + target
		}
		target = path.Clean(target)[1:]
		if decoded, err := url.PathUnescape(target); err == nil && !b.has(target) {
			target = decoded
		}
		visit(attribute(e, "Id"), path.Base(attribute(e, "Type")), target)
		return nil
	})
}

func (b *workbook) readSheets(main string) error {
	const maxSheets = archive.DefaultMaxEntries
	parts := map[string]string{}
	err := b.relationships(main, func(id, kind, target string) {
		switch {
		case kind == "worksheet" && len(parts) < maxSheets:
			parts[id] = target
		case kind == "styles" && b.has(target):
			b.styles = target
		case kind == "sharedStrings" && b.has(target):
			b.strings = target
		}
	})
	if err != nil {
		return err
	}
	return b.scan(main, "workbook", func(_ *part, e xml.StartElement) error {
		switch e.Name.Local {
		case "workbookPr":
			b.date1904 = b.date1904 || isTrue(attribute(e, "date1904"))
		case "sheet":
			id := attribute(e, "id")
			if name, ok := parts[id]; ok {
				delete(parts, id)
				hidden := cmp.Or(attribute(e, "state"), "visible") != "visible"
				b.sheets = append(b.sheets, Sheet{Name: unescape(attribute(e, "name")), Hidden: hidden, part: name})
			}
		}
		return nil
	})
}

func isTrue(value string) bool { return value == "1" || value == "true" }

// find returns the named sheet, or the first visible one. Like Excel, it ignores case.
func (b *workbook) find(name string) (Sheet, error) {
	const maxListed = 20
	for _, matches := range []func(Sheet) bool{
		func(s Sheet) bool { return name == "" && !s.Hidden || s.Name == name },
		func(s Sheet) bool {
			return name == "" || strings.EqualFold(strings.TrimSpace(s.Name), strings.TrimSpace(name))
		},
	} {
		if i := slices.IndexFunc(b.sheets, matches); i >= 0 {
			return b.sheets[i], nil
		}
	}
	if len(b.sheets) == 0 {
		return Sheet{}, fault.New(CodeSheet, "the workbook has no worksheets")
	}
	var names []string
	for _, s := range b.sheets[:min(len(b.sheets), maxListed)] {
		names = append(names, fault.Quote(s.Name))
	}
	if len(b.sheets) > maxListed {
		names = append(names, "…")
	}
	return Sheet{}, fault.New(CodeSheet, "the workbook has no sheet %s; its sheets are %s", fault.Quote(name), strings.Join(names, ", "))
}
