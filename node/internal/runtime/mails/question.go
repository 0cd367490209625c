package mails

import (
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/internal/runtime/outcomes"
)

// Question returns what an operator sees of a mail or HL7 message, whose record stores no question.
func Question(p outcomes.Progress) outcomes.Question {
	q := outcomes.Question{Kind: "mail", Doubt: "its mail or HL7 message may have been sent; check whether it has arrived"}
	q.Unawaited = base.Notice{
		Text:  "no failed message or rejected record has this mail or HL7 message; a run that is still in progress sends it, and otherwise you must send it again yourself",
		Cause: base.NewCause(base.CauseMailNotAwaited),
	}
	switch {
	case p.HL7:
		q.Kind = "hl7"
	case p.Asked:
		q.Warning = base.Notice{Text: mailoutcome.MayRepeat, Cause: base.NewCause(base.CauseMailMayRepeat)}
	}
	return q
}
