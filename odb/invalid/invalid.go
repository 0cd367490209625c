// Package invalid has the validation errors that many fields share. A sentence follows its field's name.
//
// A parameter never quotes an input that can be a secret. Use [message.Notice.Extended] for that.
package invalid

import "signalbox.internal/odb/message"

// Presence. The parameter other is the key of another field, or KEY=VALUE; a form shows its title.
var (
	Required             = message.Template{Code: "setting_required", Text: "is required"}
	FieldRequired        = message.Template{Code: "setting_required", Text: "{field} is required"}
	RequiredExample      = message.Template{Code: "setting_required_example", Text: "is required, for example {example}"}
	RequiredUnless       = message.Template{Code: "setting_required_unless", Text: "is required unless {other} is set"}
	RequiredWhen         = message.Template{Code: "setting_required_with", Text: "is required when {other} is set"}
	RequiredWith         = message.Template{Code: "setting_required_with", Text: "is required with {other}"}
	RequiredWithPassword = message.Template{Code: "setting_required_with_password", Text: "is required with a password"}
	Requires             = message.Template{Code: "setting_requires", Text: "requires {other}"}
	Combined             = message.Template{Code: "setting_combined", Text: "cannot be combined with {other}"}
	Missing              = message.Template{Code: "setting_missing", Text: `{kind} "{name}" does not exist`}
)

// Values.
var (
	Twice      = message.Template{Code: "setting_twice", Text: "is listed twice"}
	NameTwice  = message.Template{Code: "setting_twice", Text: "{name} is listed twice"}
	Choice     = message.Template{Code: "setting_choice", Text: "must be one of {values}"}
	Positive   = message.Template{Code: "setting_positive", Text: "must be greater than 0"}
	AtLeast    = message.Template{Code: "setting_min", Text: "must be at least {min}"}
	TooSmall   = message.Template{Code: "setting_min", Text: "{value} is too small; the minimum is {min}"}
	AtMost     = message.Template{Code: "setting_max", Text: "must be at most {max}"}
	TooLarge   = message.Template{Code: "setting_max", Text: "{value} is too large; the maximum is {max}"}
	Between    = message.Template{Code: "setting_between", Text: "must be between {min} and {max}"}
	FromTo     = message.Template{Code: "setting_between", Text: "must be from {min} to {max}"}
	OutOfRange = message.Template{Code: "setting_between", Text: "{value} is out of range; must be between {min} and {max}"}
)

// Lengths.
var (
	TooShort     = message.Template{Code: "setting_short", Text: "must be at least {min} characters long, without line breaks"}
	MinLength    = message.Template{Code: "setting_min_length", Text: "must be at least {min} characters"}
	MaxLength    = message.Template{Code: "setting_max_length", Text: "must be at most {max} characters"}
	MaxBytes     = message.Template{Code: "setting_max_bytes", Text: "must be at most {max} bytes long"}
	TooManyBytes = message.Template{Code: "setting_too_many_bytes", Text: "is too large: {size} bytes, the limit is {max}"}
	MaxEntries   = message.Template{Code: "setting_max_entries", Text: "must have at most {max} entries"}
)

// Syntax.
var (
	Integer        = message.Template{Code: "setting_integer", Text: "must be an integer"}
	Number         = message.Template{Code: "setting_number", Text: "must be a number"}
	URL            = message.Template{Code: "setting_url", Text: "must be a URL such as {example}"}
	HTTPURL        = message.Template{Code: "setting_http_url", Text: "must be an http or https URL"}
	URLCredentials = message.Template{
		Code: "setting_url_credentials",
		Text: "must not contain credentials; put them in a security definition and reference it in the security field",
	}
	Host            = message.Template{Code: "setting_host", Text: "must be a host name or an IP address, without a scheme"}
	Header          = message.Template{Code: "setting_header", Text: "is not a valid header"}
	UserName        = message.Template{Code: "setting_user", Text: "must be a user name without colons or line breaks"}
	Mail            = message.Template{Code: "setting_mail", Text: "must be a mail address such as {example}, got {value}"}
	Zone            = message.Template{Code: "setting_zone", Text: "must be an IANA time zone such as {example} or UTC, got {value}"}
	Syntax          = message.Template{Code: "setting_syntax", Text: "must be {subject} such as {example}"}
	NoCertificate   = message.Template{Code: "setting_no_certificate", Text: "no certificate found"}
	NoPEM           = message.Template{Code: "setting_no_certificate", Text: "contains no PEM certificate"}
	ClientKeyPair   = message.Template{Code: "setting_client_key_pair", Text: "a client certificate and its key must be set together"}
	SecretReference = message.Template{
		Code: "setting_secret_reference",
		Text: "cannot be an env:, file: or cred: reference, because developers can read those; enter the {subject} itself, which is encrypted at rest",
	}
)
