package base

// The causes of a mail server's replies about the account. Messages wait until it accepts mail again.
const (
	CauseMailQuota    = "mail_quota"    // the mailbox has reached a sending limit
	CauseMailSessions = "mail_sessions" // the mailbox has too many simultaneous sessions
	CauseMailSender   = "mail_sender"   // the sender's address is not permitted
	CauseMailAccount  = "mail_account"  // any other, such as a blocked mailbox or a relay that is not permitted
)

// The causes of mails that have not reached all recipients, and of related warnings.
const (
	CauseRecipientRejected = "recipient_rejected" // the others have received it; recipients
	CauseMailUnconfirmed   = "mail_unconfirmed"   // the server may have accepted it
	CauseMailNotAwaited    = "mail_not_awaited"   // after a decision: no failed message or rejected record has the mail
	CauseMailMayRepeat     = "mail_may_repeat"    // it was held back, because it may be a settled mail with other content
)
