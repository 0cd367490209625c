package todo

import (
	"cmp"
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// The codes of the rejections that a correction of the content does not repair.
var (
	// inSettings need a change of the integration.
	inSettings = []string{
		"batch_no_results", "check_after_write", "column_type_differs", "file_name_in_use", "formula", "key_not_single", "mail_table_too_large",
		"output_column_missing", "parameter_ambiguous", "queue_kind", "readings_value_unknown", "record_too_large", "second_group",
		"sheet_shared", "target_ambiguous", "unique_index_missing",
	}
	// inPartner need a change in a remote system.
	inPartner = []string{
		"file_exists", "lookup_file_growing", "lookup_file_invalid", "lookup_file_missing", "lookup_file_used", "mail_unsettled",
		"server_unverified", "table_unlisted",
	}
	// inEnvelope come from the settings if the mail or file is that of a whole run. Otherwise, a record can supply them.
	inEnvelope = []string{
		"invalid_file_name", "mail_recipient_rejected", "mail_rejected", "recipient_invalid", "recipient_missing", "recipient_rejected",
		"too_large_to_send",
	}
)

// roleFor returns the role that may repair failed messages or rejected records with an action.
func roleFor(action string) odb.Role {
	if action == todoapi.ActionFix || action == todoapi.ActionEdit {
		return odb.Developer
	}
	return odb.Operator
}

// actionForCause returns what repairs a rejection with a cause, which can be nil.
func actionForCause(cause *base.Cause) string {
	if cause == nil {
		return todoapi.ActionCorrect
	}
	switch code := cmp.Or(cause.Params["first_cause"], cause.Code); {
	case slices.Contains(inSettings, code):
		return todoapi.ActionEdit
	case slices.Contains(inPartner, code):
		return todoapi.ActionResend
	}
	return todoapi.ActionCorrect
}

// actionForRejected returns what repairs a message that was rejected for its status.
func actionForRejected(m messageapi.Message) string {
	r := m.Rejection
	if r == nil {
		return todoapi.ActionCorrect
	}
	action := actionForCause(r.Cause)
	switch {
	case r.Line == 0 && slices.ContainsFunc(inEnvelope, r.Cause.Is):
		return todoapi.ActionEdit
	case action == todoapi.ActionCorrect && m.Transport == "scheduler": // its resend reads the source again
		return todoapi.ActionResend
	}
	return action
}

// actionForRecords returns the action that repairs all records, or else that which decides each one.
func actionForRecords(records []todoapi.TodoRecord) string {
	action := todoapi.ActionCorrect
	for i, r := range records {
		if i > 0 && actionForCause(r.Cause) != action {
			return todoapi.ActionCorrect
		}
		action = actionForCause(r.Cause)
	}
	return action
}
