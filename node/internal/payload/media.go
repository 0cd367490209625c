package payload

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/mediatype"
	"signalbox.internal/odb/textfile"
)

// Accepted lists the media types of a body setting; nil when it takes any type,
// or no body.
func Accepted(setting string) (types []string) {
	for _, f := range Candidates(setting) {
		if !f.AnyType {
			types = append(types, f.Types...)
		}
	}
	return types
}

// Media is what a message says of its body.
type Media struct {
	Kind     string // one of the settings; empty when the type is not taken
	charset  string
	noHeader bool // CSV whose first row is data

	// DefaultCharset applies if neither the media type nor the body itself, by a byte order mark
	// or an XML declaration, names a character set.
	DefaultCharset string
}

// label returns the character set of a body that has no byte order mark.
func (m Media) label() string { return cmp.Or(m.charset, m.DefaultCharset) }

// MediaOf reads a media type, such as Content-Type has, under a channel's setting.
func MediaOf(header, setting string) Media {
	if header == "application/json" && (setting == Auto || setting == JSON) {
		return Media{Kind: JSON}
	}
	name, params := mediatype.Parse(header)
	f := FormatOf(setting)
	switch {
	case f.AnyType:
		return Media{Kind: setting, charset: params["charset"]}
	case name == "":
		return Media{}
	}
	m := Media{Kind: kindOf(name), charset: params["charset"], noHeader: strings.EqualFold(params["header"], "absent")}
	if slices.Contains(f.Aliases, name) {
		m.Kind = setting
	}
	if setting != Auto && m.Kind != setting {
		m.Kind = ""
	}
	return m
}

// MediaOfMessage is [MediaOf] for a file or a broker's message, which may have no media type.
// Unlike on HTTP channels, body=auto includes workbooks.
func MediaOfMessage(mediaType, setting string) Media {
	if mediaType == "" {
		return Media{Kind: setting}
	}
	for _, f := range Formats {
		if setting == Auto && f.Workbook != nil && f.Types[0] == mediaType {
			return Media{Kind: f.Name}
		}
	}
	return MediaOf(mediaType, setting)
}

// sniff says what a body without a type is: XML when it begins with <, else JSON.
func sniff(body []byte) string {
	if bytes.HasPrefix(bytes.TrimLeft(textfile.TrimMark(body), " \t\r\n"), []byte("<")) {
		return XML
	}
	return JSON
}

// kindOf says what a body of a media type is; empty when it is nothing that is
// taken apart. name is in lower case.
func kindOf(name string) string {
	for _, f := range Formats {
		if f.Detected() && (slices.Contains(f.Types, name) || slices.Contains(f.Synonyms, name)) {
			return f.Name
		}
	}
	plus := strings.LastIndexByte(name, '+')
	for _, f := range Formats {
		if plus >= 0 && f.Detected() && slices.Contains(f.Types, "application/*"+name[plus:]) {
			return f.Name
		}
	}
	return ""
}
