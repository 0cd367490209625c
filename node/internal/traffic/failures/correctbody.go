package failures

import (
	"bytes"
	"fmt"
	"mime"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

// textCharset is [payload.Rules.TextCharset] for a body of a channel.
func textCharset(body []byte, mediaType string, spec *odb.ChannelSpec) (label string, ok bool) {
	rules, err := payload.RulesOf(spec)
	if err != nil {
		return "", false
	}
	m := payload.MediaOf(mediaType, spec.Body)
	m.DefaultCharset = connector.DefaultCharset(spec)
	return rules.TextCharset(body, m)
}

// editableText returns the original body as UTF-8, or unchanged if it cannot be decoded.
func editableText(c *trace.Correction, spec *odb.ChannelSpec) []byte {
	label, ok := textCharset(c.Original, c.Type, spec)
	if !ok || label == "" && utf8.Valid(c.Original) {
		return c.Original
	}
	text, err := charset.UTF8(label, c.Original)
	if err != nil && spec.Body == payload.HL7 && !utf8.Valid(c.Original) { // a wrong MSH-18 can be corrected too
		text, err = charset.UTF8("iso-8859-1", c.Original)
	}
	if err != nil {
		return c.Original
	}
	return text
}

var lineEnd = regexp.MustCompile(`\r\n|\r|\n`)

// withLineEndsOf replaces an editor's line ends with the sender's, because a message from a TCP channel is forwarded
// byte for byte. A mixture in the original is retained, unless the editor has changed it.
func withLineEndsOf(original, edited []byte) []byte {
	end := lineEnd.Find(original)
	if end == nil {
		end = []byte("\r")
	}
	isMixed := !bytes.Equal(lineEnd.ReplaceAll(original, end), original)
	if isMixed && bytes.Equal(lineEnd.Find(edited), end) {
		return edited
	}
	return lineEnd.ReplaceAll(edited, end)
}

var xmlEncoding = regexp.MustCompile(`^<\?xml[^>]*encoding=["']([^"']+)`)

// encodeEditedBody converts c.Edited to the character set in which the channel reads it. It rejects a body
// that the channel would not accept, or might decode with another character set.
func encodeEditedBody(c *trace.Correction, spec *odb.ChannelSpec) (err error) {
	if spec.Transport == "tcp" && payload.MediaOf(c.Type, spec.Body).Kind == payload.HL7 {
		c.Edited = withLineEndsOf(c.Original, c.Edited)
	}
	label, known := textCharset(c.Edited, c.Type, spec)
	if known {
		if c.Edited, err = charset.Encode(label, c.Edited); err != nil {
			return fmt.Errorf("the corrected input cannot be written in the message's character set: %w", err)
		}
	}
	if spec.MaxBody > 0 && int64(len(c.Edited)) > int64(spec.MaxBody) {
		return fmt.Errorf("the corrected input is %d bytes; the channel's max_body is %d", len(c.Edited), int64(spec.MaxBody))
	}
	_, params, _ := mime.ParseMediaType(c.Type) // an invalid type names no character set
	charsets := []string{params["charset"], connector.DefaultCharset(spec), spec.CSV.Charset}
	if declared := xmlEncoding.FindSubmatch(c.Edited); declared != nil {
		charsets = append(charsets, string(declared[1]))
	}
	other := slices.IndexFunc(charsets, func(name string) bool {
		return !slices.Contains([]string{"", "auto", "utf-8", "utf8"}, strings.ToLower(name))
	})
	if !known && other >= 0 && utf8.RuneCount(c.Edited) != len(c.Edited) {
		return fmt.Errorf("the message is read as %.40s, so the corrected input must contain only ASCII characters", charsets[other])
	}
	if len(c.Edited) > 0 && payload.MediaOf(c.Type, spec.Body).Kind == payload.JSON {
		return checkEditedJSON(textfile.TrimMark(c.Edited))
	}
	return nil
}
