package wsdl

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

// Compact removes comments, documentation and indentation from a WSDL or schema in UTF-8. It
// returns a malformed document unchanged.
func Compact(text string) string {
	decoder := xml.NewDecoder(strings.NewReader(text))
	decoder.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	var out strings.Builder
	for {
		from := decoder.InputOffset()
		token, err := decoder.Token()
		keep := true
		switch t := token.(type) {
		case xml.StartElement:
			if isSchemaNS(t.Name.Space) && t.Name.Local == "annotation" || t.Name.Space == wsdlNS && t.Name.Local == "documentation" {
				keep, err = false, decoder.Skip()
			}
		case xml.CharData:
			keep = strings.TrimSpace(string(t)) != ""
		case xml.Comment:
			keep = false
		}
		switch {
		case errors.Is(err, io.EOF):
			return out.String()
		case err != nil:
			return text
		case keep:
			out.WriteString(text[from:decoder.InputOffset()])
		}
	}
}
