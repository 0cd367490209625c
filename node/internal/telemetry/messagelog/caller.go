package messagelog

import (
	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// Caller is the account that requests a resend or discard.
type Caller struct {
	Account string
	Content bool // may read and search message content; the zero value denies it
}

// newListQuery converts a user's query. Without access to content, a search covers only errors and
// paths, and one for FIELD=VALUE is denied.
func newListQuery(q api.MessageQuery, content bool) (listQuery, error) {
	if field, _, ok := cutField(q.Search); ok && !content {
		return listQuery{}, odb.Errorf(odb.Denied, "search messages", "", "searching by %s requires access to message content, which your role does not have", field)
	}
	return listQuery{MessageQuery: q, Content: content}, nil
}
