package mail

import (
	"io"
	"mime"
	"net/mail"
	"regexp"
	"strconv"
	"strings"
)

var (
	encodedWord = regexp.MustCompile(`=\?([\w.:-]{1,40})(?:\*[\w-]+)?\?([bBqQ])\?([^?]*)\?=`)
	parameter   = regexp.MustCompile(`;\s*([^\s=;]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^;]*))`)
	bracketed   = regexp.MustCompile(`([^<>]*)<([^<>\s]+@[^<>\s]+)>`)
	bareAddress = regexp.MustCompile(`()([^\s<>,;:"()]+@[^\s<>,;:"()]+)`)
)

// header decodes the encoded words (RFC 2047) of a header value. Adjacent words are joined
// before they are converted, because senders split them within multibyte characters.
func (d decoder) header(value string) string {
	value = d.raw(value)
	var (
		out      strings.Builder
		pending  []byte // of the words in value[from:at]
		label    string
		from, at int
	)
	flush := func() {
		text, err := d.text(label, pending)
		if err != nil {
			text = value[from:at]
		}
		out.WriteString(text)
		pending = nil
	}
	for _, m := range encodedWord.FindAllStringSubmatchIndex(value, -1) {
		data, ok := decodeWord(value[m[4]], value[m[6]:m[7]])
		if !ok {
			continue
		}
		gap, next := value[at:m[0]], value[m[2]:m[3]]
		adjacent := at > 0 && strings.TrimSpace(gap) == ""
		// Each ISO 2022 or UTF-7 word is complete, and joining them would garble their shift sequences.
		if !adjacent || !strings.EqualFold(next, label) || strings.Contains(label, "2022") || strings.EqualFold(canonical(label), "utf-7") {
			flush()
			from, label = m[0], next
		}
		if !adjacent {
			out.WriteString(gap)
		}
		pending, at = append(pending, data...), m[1]
	}
	flush()
	return out.String() + value[at:]
}

func decodeWord(encoding byte, text string) ([]byte, bool) {
	if encoding == 'q' || encoding == 'Q' {
		return unescape(nil, []byte(strings.ReplaceAll(text, "_", " ")), '='), true
	}
	data, err := decodeBase64([]byte(text))
	return data, err == nil
}

// addresses reads address lists. One that violates the syntax yields the addresses that can be found.
func (d decoder) addresses(values []string) []Address {
	all := []Address{}
	parser := mail.AddressParser{WordDecoder: &mime.WordDecoder{CharsetReader: func(label string, input io.Reader) (io.Reader, error) {
		data, _ := io.ReadAll(input) // it is in memory
		text, err := d.text(label, data)
		return strings.NewReader(text), err
	}}}
	for _, value := range values {
		value = d.raw(value)
		list, err := parser.ParseList(value)
		for _, a := range list {
			all = append(all, Address{d.header(a.Name), a.Address})
		}
		if err == nil {
			continue
		}
		found := bracketed.FindAllStringSubmatch(value, -1)
		if found == nil {
			found = bareAddress.FindAllStringSubmatch(value, -1)
		}
		for _, m := range found {
			all = append(all, Address{d.header(strings.Trim(m[1], "\",; \t")), m[2]})
		}
	}
	return all
}

// parameters reads a Content-Type or Content-Disposition header, with the continuations and
// character sets of RFC 2231. Unlike [mime.ParseMediaType], it accepts legacy character sets,
// repeated parameters, and values that lack their quotes.
func (d decoder) parameters(value string) (kind string, params map[string]string) {
	kind, _, _ = strings.Cut(value, ";")
	kind, _, _ = strings.Cut(kind, "(") // a comment
	params = map[string]string{}
	unquote := strings.NewReplacer(`\"`, `"`, `\\`, `\`)
	for _, m := range parameter.FindAllStringSubmatch(value, -1) {
		name := strings.ToLower(m[1])
		if _, repeated := params[name]; !repeated {
			params[name] = unquote.Replace(m[2]) + strings.TrimSpace(m[3])
		}
	}
	for _, name := range []string{"name", "filename", "boundary"} {
		if text, ok := d.extended(params, name); ok {
			params[name] = text
		}
	}
	params["charset"], _, _ = strings.Cut(params["charset"], " ") // a comment can follow
	return strings.ToLower(d.raw(strings.TrimSpace(kind))), params
}

// extended joins and decodes the sections of a parameter.
func (d decoder) extended(params map[string]string, name string) (string, bool) {
	var data []byte
	var label string
	for i := 0; ; i++ {
		section := name + "*" + strconv.Itoa(i)
		if text, plain := params[section]; plain {
			data = append(data, text...)
			continue
		}
		text, ok := params[section+"*"]
		if !ok && i == 0 {
			text, ok = params[name+"*"]
		}
		if !ok {
			break
		}
		if fields := strings.SplitN(text, "'", 3); i == 0 && len(fields) == 3 {
			label, text = fields[0], fields[2]
		}
		data = unescape(data, []byte(text), '%')
	}
	text, err := d.text(label, data)
	if err != nil {
		text = d.raw(string(data))
	}
	return text, text != ""
}
