package sdk

import "time"

// Mail is the input of a service behind an IMAP channel. What a mail lacks is empty.
type Mail struct {
	MessageID   string              `json:"message_id,omitempty"`
	Date        string              `json:"date,omitempty"` // RFC 3339, as the sender states it
	From        MailAddress         `json:"from,omitzero"`
	To          []MailAddress       `json:"to,omitempty"`
	CC          []MailAddress       `json:"cc,omitempty"`
	ReplyTo     []MailAddress       `json:"reply_to,omitempty"`
	Subject     string              `json:"subject,omitempty"`
	Text        string              `json:"text,omitempty"`
	HTML        string              `json:"html,omitempty"`
	Headers     map[string][]string `json:"headers,omitempty"` // by lowercase name
	Attachments []MailAttachment    `json:"attachments,omitempty"`
	Defects     []MailDefect        `json:"defects,omitempty"`
}

// MailDefect is a flaw that did not prevent the delivery of a [Mail].
type MailDefect struct {
	Code    string `json:"code"` // header, boundary, truncated, encoding, footer or charset
	Message string `json:"message"`
	Name    string `json:"name"`           // of the attachment; empty for any other part
	Damaged bool   `json:"damaged"`        // the part's content is only in Blob, and may be incomplete or still encoded
	Blob    *Blob  `json:"blob,omitempty"` // the bytes that the rest of the mail omits, if any
}

// MailAddress is a mailbox with an optional display name.
type MailAddress struct {
	Name    string `json:"name"`
	Address string `json:"address"`
}

// MailAttachment is a file of a [Mail].
type MailAttachment struct {
	Name      string `json:"name"`
	Type      string `json:"type"`
	Size      int64  `json:"size"`
	Inline    bool   `json:"inline"` // an image in the HTML
	ContentID string `json:"content_id"`
	Blob      Blob   `json:"blob"`
	Damaged   bool   `json:"damaged,omitempty"` // reading Blob fails; see [Mail.Defects]
}

// IMAPInfo describes where an IMAP channel found a mail.
type IMAPInfo struct {
	Folder   string    `json:"folder"`
	UID      uint32    `json:"uid"`
	Size     int64     `json:"size"`
	Received time.Time `json:"received"`
}

// IMAP describes the mail of the call. It returns nil unless an IMAP channel made the call.
func (c *Ctx) IMAP() *IMAPInfo { return brokerInfo[IMAPInfo](c, "imap") }

// EMLParse parses a message in MIME format, such as an attached .eml file. charset applies to text
// that declares none and is not UTF-8; empty means windows-1252.
func (c *Ctx) EMLParse(message Blob, charset string) (Mail, error) {
	var m Mail
	err := c.Host("eml.parse", map[string]any{"blob": message, "charset": charset}, &m)
	return m, err
}
