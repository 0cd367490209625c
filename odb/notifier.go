package odb

import (
	"fmt"
	"net/mail"
	"net/url"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	notRulePattern   = message.Template{Code: "notifier_rule_pattern", Text: "must be a rule name or a pattern of at most 256 bytes, got {value}"}
	notObjectPattern = message.Template{Code: "notifier_object_pattern", Text: "must be KIND/NAME or a pattern of at most 256 bytes, got {value}"}
)

// The values of [NotifierSpec.Type].
const (
	NotifierMail    = "mail"
	NotifierWebhook = "webhook"
	NotifierService = "service"
)

// NotifierSpec is a destination for alert notifications.
type NotifierSpec struct {
	Type    string `json:"type" title:"Type" help:"mail: send a mail through an SMTP connection; webhook: post JSON to a URL; service: call a service." enum:"mail,webhook,service" default:"mail" class:"site"`
	Enabled bool   `json:"enabled" title:"Enabled" help:"A disabled notifier receives no alerts, but can still be tested." default:"true" class:"site"`

	Connection string   `json:"connection" title:"Connection" help:"The SMTP connection that sends the mail." ref:"outgoing" when:"type=mail" required:"true" types:"smtp" class:"site"`
	To         []string `json:"to" title:"Recipients" help:"Mail addresses, optionally with names." when:"type=mail" required:"true" example:"ops@example.com" class:"site"`
	From       string   `json:"from" title:"Sender" help:"Sender address. Required unless the connection has a sender." when:"type=mail" example:"Signalbox <signalbox@example.com>" rank:"3" class:"site"`

	URL     Secret            `json:"url" title:"URL" help:"The http or https URL that receives the POST requests. It is treated as a secret, because webhook URLs usually contain a token." when:"type=webhook" required:"true" class:"site"`
	Format  string            `json:"format" title:"Format" help:"json: the notification as a JSON object; slack: a message for a Slack incoming webhook; teams: an Adaptive Card for a Microsoft Teams workflow." enum:"json,slack,teams" default:"json" when:"type=webhook" class:"site"`
	Headers map[string]string `json:"headers" title:"Headers" help:"Headers sent with every request. Credentials are encrypted at rest. They are recognized by name (such as Authorization or X-Api-Key), by value, or by the prefix secret: on the value." when:"type=webhook" credentials:"true" advanced:"true" class:"site"`
	Allow   []string          `json:"allow" title:"Allowed networks" help:"Private, loopback, link-local and cloud metadata addresses are blocked unless they are in one of these networks." when:"type=webhook" example:"10.20.0.0/16" class:"site"`
	TLS     TLSRules          `json:"tls" title:"TLS" help:"Server verification and client certificate settings." when:"type=webhook" advanced:"true"`
	Proxy   ProxyRules        `json:"proxy" title:"Proxy" help:"HTTP proxy through which requests are sent." when:"type=webhook" advanced:"true"`

	Service string `json:"service" title:"Service" help:"The service that receives the notification as its input." ref:"service" when:"type=service" required:"true" class:"site"`

	Language string `json:"language" title:"Language" help:"The language of the notifications' sentences. Field names and codes in JSON stay the same." enum:"en,de" default:"en" class:"site"`

	Severity string   `json:"severity" title:"Minimum severity" help:"warning: all alerts; critical: only critical alerts." enum:"warning,critical" default:"warning" class:"site"`
	Rules    []string `json:"rules" title:"Rules" help:"Only alerts of these rules; * matches any text and a leading ! excludes. If empty, all rules." example:"connection*" advanced:"true" class:"site"`
	Objects  []string `json:"objects" title:"Objects" help:"Only alerts about these objects, as KIND/NAME or NAME; * matches any text and a leading ! excludes. If empty, all objects." example:"service/orders.*" advanced:"true" class:"site"`

	Approvals bool `json:"approvals" title:"Announce approvals" help:"Also send a notification when a workflow run or a record starts to wait for a person. It names the workflow or integration, but not the question. Objects applies to it; Minimum severity and Rules do not." class:"site"`

	Timeout     Duration `json:"timeout" title:"Timeout" help:"Time limit for one delivery attempt. Failed deliveries are retried." default:"10s" advanced:"true" class:"site"`
	Description string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"site"`

	bindings
}

// maxNotifierList limits the recipients and filters of a notifier.
const maxNotifierList = 100

// Validate implements [Spec].
func (s *NotifierSpec) Validate() Faults {
	var f Faults
	checkList := func(field string, list []string, valid func(string) bool, fault func(quoted string) *message.Notice) {
		if len(list) > maxNotifierList {
			f.Report("/"+field, invalid.MaxEntries.New("max", strconv.Itoa(maxNotifierList)).Extended(", got %d", len(list)))
			return
		}
		for i, item := range list {
			if !valid(item) {
				f.Report("/"+field+"/"+strconv.Itoa(i), fault(fmt.Sprintf("%.100q", item)))
			}
		}
	}
	isPattern := func(text string) bool { return strings.TrimSpace(text) != "" && len(text) <= 256 }
	checkList("rules", s.Rules, isPattern, func(v string) *message.Notice { return notRulePattern.New("value", v) })
	checkList("objects", s.Objects, isPattern, func(v string) *message.Notice { return notObjectPattern.New("value", v) })
	checkList("to", s.To, isMailAddress, func(v string) *message.Notice { return invalid.Mail.New("example", "ops@example.com", "value", v) })
	if s.From != "" && !isMailAddress(s.From) {
		f.Report("/from", invalid.Mail.New("example", "signalbox@example.com", "value", fmt.Sprintf("%.100q", s.From)))
	}
	if s.Timeout == 0 {
		f.Report("/timeout", invalid.Positive.New())
	}
	if s.Type == NotifierWebhook {
		s.validateWebhook(&f)
	}
	return f
}

func isMailAddress(text string) bool {
	_, err := mail.ParseAddress(text)
	return err == nil
}

// validateWebhook never quotes the URL. An encrypted or external URL is checked when it is used.
func (s *NotifierSpec) validateWebhook(f *Faults) {
	if text := s.URL.Clear(); text != "" {
		if u, err := url.Parse(strings.TrimSpace(text)); err != nil || !isHTTPURL(u) {
			f.Report("/url", invalid.URL.New("example", "https://hooks.example.com/TOKEN"))
		}
	}
	for _, name := range sortedKeys(s.Headers) {
		if !validHeader(name, s.Headers[name]) {
			f.Report("/headers/"+escapePointer(name), invalid.Header.New())
		}
	}
	for i, network := range s.Allow {
		if _, err := ParsePrefix(network); err != nil {
			f.Report("/allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	if (s.TLS.Cert == "") != s.TLS.Key.IsZero() {
		f.Report("/tls/key", invalid.ClientKeyPair.New())
	}
	s.TLS.rejectMode(f, "the scheme of the URL decides whether TLS is used")
}

// tidy moves a private key out of the client certificate, so that it is stored as a secret.
func (s *NotifierSpec) tidy() { s.TLS.tidy() }
