package messages

import (
	"fmt"
	"strconv"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/todoapi"
)

const (
	ifDelivered    = "if it did, or it delivered newer values:"
	ifNotDelivered = "if not, send them anyway, once the cause is removed; records that are known to be outdated need a second decision:"
)

var restoredAdvice = choose("those from before the restore may have been delivered after the backup; check whether the original cluster delivered them")

// restoredFailureChoices resolves the messages of a group that predate a restore.
func restoredFailureChoices(item todoapi.TodoItem) []choice {
	discard := choose(ifDelivered, suggest("messages discard").with("--cause", item.Failure.Cause).limitedTo(item))
	resend := suggest("messages resend").with("--cause", item.Failure.Cause, overwriteFlag).limitedTo(item)
	send := choose(ifNotDelivered, resend.with("--most", strconv.FormatInt(item.Count, 10)))
	if len(item.Messages) > 0 { // the others wait for an unknown outcome
		discard.commands, send.commands = nil, nil
		for _, m := range item.Messages {
			if !m.At.After(item.AsOf) {
				discard.commands = append(discard.commands, suggest("messages discard", m.ID).limitedTo(item))
				send.commands = append(send.commands, resend.with("--cid", m.CID))
			}
		}
	}
	return []choice{restoredAdvice, discard, send}
}

// restoredRecordChoices resolves rejected records that predate a restore.
func restoredRecordChoices(item todoapi.TodoItem) []choice {
	var ids []string
	var corrections []choice
	for _, r := range item.Records {
		ids = append(ids, r.ID)
		correct := correctCommands(r.ID)
		correct[1] = correct[1].with(overwriteFlag)
		where := screen.Pick(r.File == "", "record", r.File+", line")
		corrections = append(corrections, choose(fmt.Sprintf("%s %d: %s; or save it in FILE, correct it, and send it anyway:", where, r.Line, r.Reason), correct...))
	}
	return append([]choice{
		restoredAdvice,
		choose(ifDelivered, suggest("messages discard", ids...).limitedTo(item)),
		choose(ifNotDelivered, suggest("messages resend", ids...).with(overwriteFlag)),
	}, corrections...)
}
