package messagelog

import "signalbox.internal/node/wire/messageapi"

// storedCorrection is the stored form of a [trace.Correction]. The texts are redacted and encrypted like an
// input, and empty if they could not be stored.
type storedCorrection struct {
	By       string `json:"by"`
	Type     string `json:"t,omitempty"`
	Original string `json:"o,omitempty"`
	Edited   string `json:"e,omitempty"`
}

// encryptCorrection adds the correction of a record, if it has one, to its summary.
func (l *Log) encryptCorrection(r *record) {
	if c := r.correction; c != nil {
		r.summary.Correction = storedCorrection{By: c.By, Type: c.Type}
		r.summary.Correction.Original, _ = l.redactAndEncrypt(r, append([]byte{}, c.Original...), c.Type, "original")
		r.summary.Correction.Edited, _ = l.redactAndEncrypt(r, append([]byte{}, c.Edited...), c.Type, "edited")
	}
}

// correctionContent returns the texts of a record's correction; nil if it has none.
func (l *Log) correctionContent(r *record) (original, edited *messageapi.Content) {
	c := r.summary.Correction
	return APIContent(l.decrypt(c.Original, r.cid, "original"), c.Type, true), APIContent(l.decrypt(c.Edited, r.cid, "edited"), c.Type, true)
}

// RedactsPartOf reports whether a channel's messages.redact hides part of an input.
func (l *Log) RedactsPartOf(channel string, input []byte) bool {
	_, hidden := redacted(input, l.rules.Load().forChannel(channel).redact)
	return hidden
}

// RetainsOriginal reports whether a channel's rules allow storing the original of a corrected message.
func (l *Log) RetainsOriginal(channel string) bool {
	rule := l.rules.Load().forChannel(channel)
	return rule.keep != keepNone && rule.content != keepNone
}
