package odb

import (
	"fmt"
	"net/mail"
	"strings"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	mailNeedsOauth      = message.Template{Code: "mail_needs_oauth", Text: "must name an OAuth 2 security definition for xoauth2"}
	mailAuthOauth       = message.Template{Code: "mail_auth_oauth", Text: "must be auto or xoauth2 when security is set"}
	mailAuthNone        = message.Template{Code: "mail_auth_none", Text: "cannot be none when a user name or password is set"}
	mailUserMissing     = message.Template{Code: "mail_user_missing", Text: "is required to log in"}
	noControlCharacters = message.Template{Code: "no_control_characters", Text: "must not contain control characters"}
)

// SMTPConnection holds the settings of an outgoing connection of type smtp.
type SMTPConnection struct {
	From       string `json:"from" title:"Sender" help:"Default sender address, optionally with a name. If empty, every message must name its sender." example:"Orders <orders@example.com>" rank:"2" class:"site"`
	Auth       string `json:"auth" title:"Authentication" help:"auto: XOAUTH2 if security is set, otherwise PLAIN or LOGIN as the server offers, and none without a user name; any other value selects that mechanism." enum:"auto,plain,login,xoauth2,none" default:"auto" advanced:"true" class:"site"`
	Hello      string `json:"hello" title:"EHLO name" help:"Host name that the node announces to the server. By default, the node's IP address on the connection." example:"signalbox.example.com" advanced:"true" class:"site"`
	MaxMessage Size   `json:"max_message" title:"Max message size" help:"A larger message is rejected before it is sent. Encoding adds about 37% to the size of attachments." default:"25MiB" advanced:"true" class:"portable"`

	ConfirmTimeout Duration `json:"confirm_timeout" title:"Confirmation timeout" help:"How long the server may take to confirm a mail. An unconfirmed mail is an unknown outcome, and is never sent again automatically." default:"10m" was:"0s" advanced:"true" class:"portable"`
}

// defaultConfirmTimeout is the default of [SMTPConnection.ConfirmTimeout], from RFC 5321, section 4.5.3.2.6.
const defaultConfirmTimeout = Duration(10 * time.Minute)

func (s *OutgoingSpec) validateSMTP(f *Faults) {
	s.validateServer(f, true)
	m := &s.SMTP
	if _, err := mail.ParseAddress(m.From); err != nil && m.From != "" {
		f.Report("/smtp/from", invalid.Mail.New("example", "orders@example.com or Orders <orders@example.com>", "value", fmt.Sprintf("%.100q", m.From)))
	}
	if strings.ContainsFunc(m.Hello, func(r rune) bool { return !isAlnum(r) && !strings.ContainsRune(".-_[]:", r) }) {
		f.Report("/smtp/hello", invalid.Host.New().Extended(", got %.100q", m.Hello))
	}
	if m.MaxMessage == 0 {
		f.Report("/smtp/max_message", invalid.Positive.New())
	}
	s.validateMailLogin(f, "/smtp/auth", m.Auth)
}

// validateMailLogin checks that the credentials match the mechanism, which pointer names.
func (s *OutgoingSpec) validateMailLogin(f *Faults, pointer, mechanism string) {
	token := s.Security != ""
	switch {
	case mechanism == "xoauth2" && !token:
		f.Report("/security", mailNeedsOauth.New())
	case token && mechanism != "auto" && mechanism != "xoauth2":
		f.Report(pointer, mailAuthOauth.New())
	case token && !s.Password.IsZero():
		f.Report("/password", invalid.Combined.New("other", "security"))
	case mechanism == "none" && (s.Username != "" || !s.Password.IsZero()):
		f.Report(pointer, mailAuthNone.New())
	case s.Username == "" && (s.Type == "imap" || token || !s.Password.IsZero() || mechanism == "plain" || mechanism == "login"):
		f.Report("/username", mailUserMissing.New())
	case strings.ContainsAny(s.Username, "\x00\x01\r\n"):
		f.Report("/username", noControlCharacters.New())
	}
}
