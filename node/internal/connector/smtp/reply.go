package smtp

import (
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
)

// stage is the part of a session to which a server replies.
type stage int

const (
	atGreeting stage = iota
	atSender
	atRecipient
	atContent
)

// Reply codes with a meaning of their own.
const (
	codeClosing      = 421
	codeSessionLimit = 432 // Exchange Online
	codeNoStorage    = 452 // also for too many recipients
	codeTooLarge     = 552
)

// loginCodes ask for a login, or for another kind of login.
var loginCodes = []int{530, 534, 535, 538}

func pattern(expression string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("(?i)" + expression) })
}

// These match the text of a reply, which starts with its enhanced status code (RFC 3463) if it has one.
var (
	enhancedCode = pattern(`^[45]\.\d+\.\d+\b`)
	aboutMailbox = pattern(`^[45]\.(1\.(1|2|3|6|10)|2\.([1-4]|12[12]))\b`)
	aboutCount   = pattern(`^[45]\.5\.3\b|too many recipients`)
	aboutRelay   = pattern(`^5\.7\.64\b|relay(ing)? (access )?(denied|not (permitted|allowed))|unable to relay`)

	// Google and Microsoft report these limits of the sender with the codes of a mailbox.
	aboutRelayQuota = pattern(`SMTP relay (sending )?limit|submission ?quota ?exceeded`)

	aboutSessions = pattern(`concurrent connections|too many (\w+ ){0,2}(connections|sessions)|thread limit`)
	aboutQuota    = pattern(`^5\.(4\.5|1\.90|7\.(23[236]|508))\b|^4\.7\.([56]\d\d|8[5-9]\d)\b|` +
		`QuotaExceededException|throttl|too many (messages|e?-?mails)|` +
		`(sending|send|submission|relay|daily|hourly|message|mail) (rate|quota)|(sending|relay|daily|hourly|rate)[ -]limit|` +
		`policy rejection\W+quota|(sender|outgoing|outbound) quota`)
	aboutSender = pattern(`^5\.(1\.[78]|7\.(2[3467]|60|509|515|800))\b|SendAsDenied|` +
		`sender (address )?(is )?(rejected|denied|not allowed|verify failed)`)
	aboutAccount = pattern(`^5\.7\.(57|50[1-3]|70[58]|750)\b|OutboundSpam|authentication (is )?required|` +
		`invalid credentials for relay|suspended due to abuse|mail sending denied`)
	aboutHost = pattern(`^5\.7\.(2[58]|506|511|60[6-9]|6[1-4]\d)\b|banned sending IP|client host (rejected|\S+ blocked using)|` +
		`reputation of the sending IP|not authorized to send e?mail directly`)
	aboutBlock = pattern(`(account|mailbox) (is |has been )?(disabled|suspended|blocked|locked)`)
)

// refusal is a reply after which its transaction has certainly sent nothing.
type refusal struct {
	stage stage
	of    string
	code  int
	text  string
	cause string // if it is about the account: one of the mail causes of package base
}

func (r *refusal) Error() string {
	if r.cause == "" || r.stage == atSender {
		return fmt.Sprintf("the server rejected %s: %d %s", r.of, r.code, r.text)
	}
	return fmt.Sprintf("the server accepts no mail from this account now: %d %s", r.code, r.text)
}

// refused attributes an error reply to a part of the submission. Other errors pass unchanged.
func refused(at stage, of string, err error) error {
	reply, ok := errors.AsType[*textproto.Error](err)
	if !ok {
		return err
	}
	r := &refusal{stage: at, of: of, code: reply.Code, text: connector.Redactor{}.Clean(reply.Msg)}
	r.cause = r.accountCause()
	return r
}

// says matches the reply without the addresses that it quotes, which can contain any word, and without the status
// code that each further line repeats.
func (r *refusal) says(about func() *regexp.Regexp) bool {
	status := enhancedCode().FindString(r.text)
	words := slices.DeleteFunc(strings.Fields(r.text[len(status):]), func(word string) bool {
		return word == status || strings.Contains(word, "@")
	})
	return about().MatchString(strings.TrimSpace(status + " " + strings.Join(words, " ")))
}

// accountCause returns the cause of a reply that any other mail would get too. It returns "" for one about a recipient,
// the content or the server's own state.
func (r *refusal) accountCause() string {
	switch {
	case r.says(aboutRelayQuota):
		return base.CauseMailQuota
	case r.stage == atRecipient && r.says(aboutMailbox):
		return ""
	case r.code == codeSessionLimit, r.says(aboutSessions):
		return base.CauseMailSessions
	case r.says(aboutQuota):
		return base.CauseMailQuota
	case r.stage == atGreeting, r.code == codeClosing:
		return ""
	case r.says(aboutSender):
		return base.CauseMailSender
	case slices.Contains(loginCodes, r.code), r.says(aboutAccount), r.says(aboutHost), r.stage != atRecipient && r.says(aboutBlock):
		return base.CauseMailAccount
	case r.stage != atSender, r.code == codeTooLarge:
		return ""
	case r.code < 500:
		return base.CauseMailAccount
	}
	return base.CauseMailSender
}

// endsRecipients reports whether a transaction that has recipients accepts no further ones (RFC 5321, 4.5.3.1.10).
func (r *refusal) endsRecipients() bool {
	return r.says(aboutCount) || r.code == codeNoStorage && !r.says(enhancedCode)
}
