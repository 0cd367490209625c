package specwarnings

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/revisionapi"
)

const causeGmailArchives = "gmail_archives"

// isGmail reports whether a connection's spec is that of IMAP at Gmail.
func isGmail(spec json.RawMessage) bool {
	var connection struct{ Type, Host string }
	if json.Unmarshal(spec, &connection) != nil || connection.Type != "imap" {
		return false
	}
	return slices.Contains([]string{"imap.gmail.com", "imap.googlemail.com"}, strings.ToLower(connection.Host))
}

// gmailDeleteWarnings reports a channel that deletes mail at Gmail, which only archives it by default.
func gmailDeleteWarnings(name string, spec json.RawMessage, after configuration) []revisionapi.FieldWarning {
	var channel struct {
		Connection string
		IMAP       struct{ After string }
	}
	if json.Unmarshal(spec, &channel) != nil || channel.IMAP.After != "delete" {
		return nil
	}
	if !isGmail(after.connection(channel.Connection)) {
		return nil
	}
	return []revisionapi.FieldWarning{{
		Pointer: "/imap/after", Cause: base.NewCause(causeGmailArchives),
		Message: "channel " + name + ": by default, Gmail retains deleted mail in All Mail; to remove it, set imap.after=move and imap.done to Gmail's trash folder",
	}}
}
