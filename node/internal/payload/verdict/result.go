package verdict

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
)

var (
	// phpNotice matches what PHP prints, as HTML or as text, before the script continues.
	phpNotice = regexp.MustCompile(`(<br ?/?>\s*)?<b>(Warning|Notice|Deprecated|Strict Standards)</b>:(?s:.*?)<br ?/?>|` +
		`(?m:^(PHP )?(Warning|Notice|Deprecated|Strict Standards): .* on line \d+\r?$)`)
	phpCrash = regexp.MustCompile(`(?m)(<b>|^|^PHP )(Fatal|Parse) error(</b>)?: `)

	jsonType = regexp.MustCompile(`(?i)^[^;]*[/+]json\s*(;|$)`)
	xmlType  = regexp.MustCompile(`(?i)^[^;]*[/+]xml\s*(;|$)`)
	// acknowledgement matches the words and IDs that servers label as JSON without quoting them.
	acknowledgement = regexp.MustCompile(`(?i)^\[?(ok|success|accepted|created|updated|deleted|saved|received|queued|done|true|[\da-f-]+)[\].!]?$`)
)

// result is the body of a target's response.
type result struct {
	document
	text       []byte // without the notices
	hasNotices bool
}

func resultOf(body []byte) result {
	r := result{document: parse(body), text: trimmed(body)}
	if r.root != nil || json.Valid(r.text) {
		return r
	}
	if phpNotice.Match(r.text) {
		r.text, r.hasNotices = trimmed(phpNotice.ReplaceAll(r.text, nil)), true
		r.document = parse(r.text)
	}
	if r.root == nil && jsonStart.Match(r.text) {
		r.root = parse(ListOfLines(r.text)).root
	}
	return r
}

// ListOfLines returns JSON Lines as a JSON list, or nil for any other text. Bulk APIs return a line for each record.
func ListOfLines(text []byte) []byte {
	lines := bytes.Split(trimmed(text), []byte("\n"))
	list := slices.Concat([]byte("["), bytes.Join(lines, []byte(",")), []byte("]"))
	if len(lines) == 1 || !json.Valid(list) {
		return nil
	}
	return list
}

// flaw returns why the body cannot show the outcome of its request, to complete "the response is". It is empty otherwise.
func (r result) flaw(headers map[string]string) string {
	content, label := kindOf(Response{Headers: headers, Body: r.text}, File{}), headers["content-type"]
	claimsXML := xmlType.MatchString(label) || bytes.HasPrefix(r.text, []byte("<?xml"))
	switch {
	case content == webPage:
		return string(webPage)
	case r.root != nil, json.Valid(r.text), acknowledgement.Match(r.text):
		return ""
	case phpCrash.Match(r.text), r.hasNotices && len(r.text) == 0:
		return "the error message of a script"
	case content == jsonText, jsonType.MatchString(label) && len(r.text) > 0:
		return "invalid JSON"
	case r.isMalformedXML && claimsXML:
		return "invalid XML"
	}
	return ""
}
