package messagelog

import (
	"context"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// newListQuery converts a user's query. Without permission, a search covers only errors and paths, and one for
// FIELD=VALUE is denied.
func newListQuery(q messageapi.MessageQuery, permission content.Permission) (listQuery, error) {
	if field, _, ok := cutField(q.Search); ok && !permission.Granted() {
		return listQuery{}, odb.Errorf(odb.Denied, "search messages", "", "searching by %s requires access to message content, which your role does not have", field)
	}
	return listQuery{MessageQuery: q, Content: permission.Granted()}, nil
}

// ListLogged returns one page of the messages in the nodes' logs, the newest first. It omits dead letters, and
// searches no content.
func (l *Log) ListLogged(ctx context.Context, q messageapi.MessageQuery) (messageapi.Messages, error) {
	return l.messages(ctx, listQuery{MessageQuery: q, OmitLetters: true})
}

// Select returns a page of the messages that a bulk action applies to, the oldest first. It excludes
// those that arrive after the first page; otherwise, messages that fail again would be resent endlessly.
func (l *Log) Select(ctx context.Context, q messageapi.MessageQuery, permission content.Permission) (messageapi.Messages, error) {
	return l.selectPage(ctx, q, q.Unresolved || q.Cause != "", "", permission)
}

// SelectToResend is like [Log.Select], but omits the resolved messages, except those that were resent under the
// idempotency key. A repeated request therefore selects the same page again.
func (l *Log) SelectToResend(ctx context.Context, q messageapi.MessageQuery, idempotencyKey string, permission content.Permission) (messageapi.Messages, error) {
	return l.selectPage(ctx, q, true, idempotencyKey, permission)
}

func (l *Log) selectPage(ctx context.Context, q messageapi.MessageQuery, omitResolved bool, resendKey string, permission content.Permission) (messageapi.Messages, error) {
	byDefault := len(q.Outcome) == 0 && !q.Unresolved
	if byDefault {
		q.Outcome = []string{outcomes[outcomeFailed], outcomes[outcomeRefused]}
	}
	after, end, _ := strings.Cut(q.After, "~")
	q.After = after
	all, err := newListQuery(q, permission)
	if err != nil {
		return messageapi.Messages{}, err
	}
	all.omitRetriedBySender = byDefault
	if us, err := strconv.ParseInt(end, 36, 64); err == nil {
		q.To = time.UnixMicro(us)
	} else if q.To.IsZero() {
		if q.To, err = l.selectionEndTime(ctx, all); err != nil {
			return messageapi.Messages{}, err
		}
	}
	all.MessageQuery, all.Oldest = q, true
	all.OmitResolved, all.ResendKey = omitResolved, resendKey
	found, err := l.messages(ctx, all)
	if found.Next != "" {
		found.Next += "~" + strconv.FormatInt(q.To.UnixMicro(), 36)
	}
	return found, err
}

// selectionEndTime returns a time after every message that currently matches q. The current time is not always
// late enough: a node whose clock was ahead may have stored messages with future timestamps.
func (l *Log) selectionEndTime(ctx context.Context, q listQuery) (time.Time, error) {
	now := l.cfg.Now()
	q.MessageQuery.From, q.After, q.Limit = instant.Latest(q.MessageQuery.From, now), "", 1
	for {
		newest, err := l.messages(ctx, q)
		if len(newest.Items) > 0 {
			return newest.Items[0].At.Add(time.Microsecond), err
		}
		if q.After = newest.Next; q.After == "" || err != nil {
			return now, err
		}
	}
}
