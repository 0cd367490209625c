package odb

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"strings"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var zeroOrSecond = message.Template{Code: "zero_or_second", Text: "must be 0s or at least 1s"}

// HMACRules describe how webhooks are signed and deduplicated.
type HMACRules struct {
	Scheme         string `json:"scheme" title:"Signature scheme" help:"The sender's signature format." enum:"standard,github,stripe,shopify,slack,custom" default:"standard" class:"portable"`
	Secret         Secret `json:"secret" title:"Signing secret" help:"The secret exactly as the sender shows it, including a prefix such as whsec_." required:"true" class:"site"`
	PreviousSecret Secret `json:"previous_secret" title:"Previous secret" help:"A second secret that is also accepted during a rotation." class:"site"`

	Header          string `json:"header" title:"Header" help:"Header that carries the signature." when:"scheme=custom" required:"true" example:"X-Signature" class:"portable"`
	Prefix          string `json:"prefix" title:"Prefix" help:"Text that precedes each signature." when:"scheme=custom" example:"sha256=" class:"portable"`
	Payload         string `json:"payload" title:"Signed content" help:"Template of the signed bytes. It contains {body}, and can contain {timestamp} and {id}." when:"scheme=custom" default:"{body}" class:"portable"`
	Algorithm       string `json:"algorithm" title:"Algorithm" help:"Hash function of the HMAC." when:"scheme=custom" enum:"sha256,sha512,sha1" default:"sha256" class:"portable"`
	Encoding        string `json:"encoding" title:"Signature encoding" help:"How the signature is written." when:"scheme=custom" enum:"hex,base64" default:"hex" class:"portable"`
	SecretEncoding  string `json:"secret_encoding" title:"Secret encoding" help:"How the secret is converted to the key's bytes." when:"scheme=custom" enum:"text,hex,base64" default:"text" advanced:"true" class:"portable"`
	Separator       string `json:"separator" title:"Separator" help:"Separates the items of a signature header that has several signatures or a timestamp." when:"scheme=custom" advanced:"true" class:"portable"`
	TimestampHeader string `json:"timestamp_header" title:"Timestamp header" help:"Header that carries {timestamp}, in Unix seconds." when:"scheme=custom" class:"portable"`
	TimestampPrefix string `json:"timestamp_prefix" title:"Timestamp prefix" help:"Text that precedes {timestamp} if it is an item of the signature header." when:"scheme=custom" example:"ts=" advanced:"true" class:"portable"`
	IDHeader        string `json:"id_header" title:"Delivery ID header" help:"Header that carries the delivery ID, which is {id} in the signed content." when:"scheme=custom" class:"portable"`
	IDField         string `json:"id_field" title:"Delivery ID field" help:"Top-level field of a JSON body that has the delivery ID." when:"scheme=custom" advanced:"true" class:"portable"`

	Tolerance     Duration `json:"tolerance" title:"Timestamp tolerance" help:"How far a signed timestamp may differ from the node's clock." when:"scheme=standard,stripe,slack,custom" default:"5m" advanced:"true" class:"portable"`
	Deduplicate   Duration `json:"deduplicate" title:"Deduplication window" help:"A channel ignores a delivery that it stored or processed successfully within this period. 0s disables deduplication." default:"96h" advanced:"true" class:"portable"`
	DeduplicateBy string   `json:"deduplicate_by" title:"Deduplicate by" help:"id: the sender's delivery ID; body: the body alone, which also stops replays under a new ID, but drops separate events with identical bodies." enum:"id,body" default:"id" advanced:"true" class:"portable"`
}

// Key converts the plaintext of a secret to the HMAC key. The error does not contain the secret.
func (h *HMACRules) Key(secret string) (key []byte, err error) {
	switch {
	case h.Scheme == "standard", h.Scheme == "custom" && h.SecretEncoding == "base64":
		if key, err = base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.TrimPrefix(secret, "whsec_"), "=")); err != nil {
			return nil, errors.New("must be Base64, optionally after whsec_; check the secret and hmac.scheme")
		}
	case h.Scheme == "custom" && h.SecretEncoding == "hex":
		if key, err = hex.DecodeString(secret); err != nil {
			return nil, errors.New("must be hexadecimal; check the secret and hmac.secret_encoding")
		}
	default:
		key = []byte(secret)
	}
	if len(key) == 0 {
		return nil, errors.New("must not be empty")
	}
	return key, nil
}

func (h *HMACRules) validate(f *Faults) {
	checkKey := func(pointer string, s Secret) {
		if _, err := h.Key(s.Clear()); s.Clear() != "" && err != nil {
			f.Report(pointer, message.Of(err))
		}
	}
	checkKey("/hmac/secret", h.Secret)
	checkKey("/hmac/previous_secret", h.PreviousSecret)
	if h.Scheme != "github" && h.Scheme != "shopify" && h.Tolerance.Std() < time.Second {
		f.Report("/hmac/tolerance", invalid.AtLeast.New("min", "1s").Extended(", got %s", h.Tolerance))
	}
	if h.Deduplicate != 0 && h.Deduplicate.Std() < time.Second {
		f.Report("/hmac/deduplicate", zeroOrSecond.New().Extended(", got %s", h.Deduplicate))
	}
	if h.Scheme == "custom" {
		h.validateCustom(f)
	}
}

func (h *HMACRules) validateCustom(f *Faults) {
	reject := func(field string, invalid bool, why string) {
		if invalid {
			f.Add("/hmac/"+field, "%s", why)
		}
	}
	used := map[string]bool{}
	for _, header := range [][2]string{{"header", h.Header}, {"timestamp_header", h.TimestampHeader}, {"id_header", h.IDHeader}} {
		name := strings.ToLower(header[1])
		reject(header[0], name != "" && (used[name] || !validHeader(name, "")), "must be a valid header name that the scheme uses only once")
		used[name] = true
	}
	literal := strings.NewReplacer("{body}", "", "{timestamp}", "", "{id}", "").Replace(h.Payload)
	reject("payload", strings.Count(h.Payload, "{body}") != 1, "must contain {body} exactly once")
	reject("payload", strings.ContainsAny(literal, "{}"), "can contain only the placeholders {body}, {timestamp} and {id}")
	reject("payload", strings.Contains(h.Payload, "{timestamp}") != (h.TimestampHeader+h.TimestampPrefix != ""),
		"must contain {timestamp} if and only if timestamp_header or timestamp_prefix is set")
	reject("prefix", strings.ContainsAny(h.Prefix+h.Separator+h.TimestampPrefix, "\r\n\x00"), "prefixes and the separator must not contain line breaks")
	reject("separator", strings.Trim(h.Separator, " ,;:|&") != "" || strings.ContainsAny(h.Prefix+h.TimestampPrefix, h.Separator),
		"must consist of spaces or the characters ,;:|& and must not occur in a prefix")
	reject("separator", h.TimestampPrefix != "" && h.Separator == "", "is required with timestamp_prefix")
	reject("timestamp_prefix", h.TimestampPrefix != "" && h.TimestampHeader != "", "cannot be combined with timestamp_header")
	reject("id_header", h.IDHeader == "" && strings.Contains(h.Payload, "{id}"), "is required because payload contains {id}")
	reject("id_field", h.IDField != "" && h.IDHeader != "", "cannot be combined with id_header")
}
