package messagelog

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// patience is how long the nodes have for an answer.
const patience = 4 * time.Second

// Handle answers what other nodes ask.
func (l *Log) Handle(mux *http.ServeMux) {
	mux.Handle("POST /messages", peer.Take(l.ownPage))
	mux.Handle("POST /messages/content", peer.Take(l.ownContent))
	mux.Handle("POST /messages/trace", peer.Take(l.ownTrace))
	mux.Handle("POST /messages/resend", peer.Take(l.ownResend))
	mux.Handle("POST /messages/history", peer.Take(l.ownHistories))
	mux.Handle("POST /messages/mark", peer.Take(l.ownMark))
	mux.Handle("POST /messages/discard", peer.Take(l.ownDiscard))
	mux.Handle("POST /messages/unresolved", peer.Take(l.ownCounts))
	mux.Handle("POST /messages/call", peer.Take(l.ownCall))
	mux.Handle("POST /messages/groups", peer.Take(l.ownGroups))
	mux.Handle("POST "+sourcePath, peer.Take(l.ownSource))
}

// ask puts a question to all nodes.
func ask[In, Out any](ctx context.Context, l *Log, path string, in In, own func(context.Context, In) (Out, error)) ([]peer.Reply[Out], api.Coverage) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	all := peer.AskAll(ctx, l.cfg.Nodes, path, in, func(ctx context.Context) (Out, error) { return own(ctx, in) })
	coverage := api.Coverage{Of: len(all), Missing: []string{}}
	for _, r := range all {
		if r.Err != nil {
			l.cfg.Log.DebugContext(ctx, "cannot query messages on peer", "name", r.Node.Name, "error", r.Err)
			coverage.Missing = append(coverage.Missing, r.Node.Name)
			continue
		}
		coverage.Nodes++
	}
	return slices.DeleteFunc(all, func(r peer.Reply[Out]) bool { return r.Err != nil }), coverage
}

// List answers one page, the newest first. Only with content may the search look into it.
func (l *Log) List(ctx context.Context, q api.MessageQuery, content bool) (api.Messages, error) {
	if !content {
		if field, _, ok := cutField(q.Search); ok {
			return api.Messages{}, odb.Errorf(odb.Denied, "search messages", "", "searching by %s requires access to message content, which your role does not have", field)
		}
	}
	return l.messages(ctx, question{MessageQuery: q, Content: content})
}

// page asks all nodes for their part of a page and brings it into one order.
func (l *Log) page(ctx context.Context, q question) (api.Messages, error) {
	q.Limit = cmp.Or(q.Limit, 100)
	if q.After != "" {
		if _, _, err := parseID(q.After); err != nil {
			return api.Messages{}, odb.Errorf(odb.Invalid, "list messages", "", "after is %.50q; expected the next value from the previous page", q.After)
		}
	}
	replies, coverage := ask(ctx, l, "/messages", q, l.ownPage)
	out := api.Messages{Items: []api.Message{}, Coverage: coverage}
	order := func(a, b cursor) int {
		sign := -1
		if q.Oldest {
			sign = 1
		}
		return sign * a.compare(b)
	}
	var end *cursor // what all nodes have looked at
	for _, r := range replies {
		out.Items = append(out.Items, r.Answer.Items...)
		if at := (cursor{r.Answer.At, newTag(r.Node.ID)}); r.Answer.More && (end == nil || order(at, *end) < 0) {
			end = &at
		}
	}
	if l.cfg.Letters != nil {
		rows, last, err := l.letterPage(ctx, q)
		if err != nil && l.cfg.Letters.Any() {
			l.cfg.Log.DebugContext(ctx, "cannot list dead letters", "error", err)
			addMissing(&out.Coverage, odbName)
		}
		if out.Items = append(out.Items, rows...); last != nil && (end == nil || order(*last, *end) < 0) {
			end = last
		}
	}
	slices.SortFunc(out.Items, func(a, b api.Message) int { return order(placeOf(a), placeOf(b)) })
	if end != nil {
		out.Items = slices.DeleteFunc(out.Items, func(m api.Message) bool { return order(placeOf(m), *end) > 0 })
		out.Next = end.String()
	}
	if len(out.Items) > q.Limit {
		out.Items = out.Items[:q.Limit]
		out.Next = out.Items[q.Limit-1].ID
	}
	return out, nil
}

// placeOf returns where a message stands in the list.
func placeOf(m api.Message) cursor { return placeOfID(m.ID) }

func placeOfID(text string) cursor {
	id, tag, _ := parseID(text) // a node made it
	return cursor{id, tag}
}

// compare orders cursors by time.
func (c cursor) compare(other cursor) int {
	return cmp.Or(cmp.Compare(c.id, other.id), cmp.Compare(c.tag, other.tag))
}

// ownPage answers for this node.
func (l *Log) ownPage(ctx context.Context, q question) (page, error) {
	p := page{Items: []api.Message{}}
	if q.Node != "" && q.Node != l.cfg.Node && q.Node != l.cfg.ID {
		return p, nil
	}
	l.catchUp(ctx)
	l.between(&q)
	var err error
	p.More, p.At, err = l.store.list(ctx, q, l.newMatcher(q), func(r *record) { p.Items = append(p.Items, r.shown(l.cfg.Node, l.tag)) })
	return p, err
}

// between works out which ids of this node a question is about.
func (l *Log) between(q *question) {
	q.From, q.To = 1, math.MaxInt64
	if r := l.rules.Load(); r != nil {
		q.From = firstID(l.cfg.Now().Add(-r.bounds.age))
	}
	if !q.MessageQuery.From.IsZero() {
		q.From = max(q.From, firstID(q.MessageQuery.From))
	}
	if !q.MessageQuery.To.IsZero() {
		q.To = firstID(q.MessageQuery.To)
	}
	id, tag, err := parseID(q.After)
	switch {
	case err != nil: // the first page
	case q.Oldest && l.tag > tag:
		q.From = max(q.From, id)
	case q.Oldest:
		q.From = max(q.From, id+1)
	case l.tag < tag:
		q.To = min(q.To, id+1)
	default:
		q.To = min(q.To, id)
	}
}

// one names a message.
type one struct {
	ID string `json:"id"`
}

// kept is what a node has of the content of a message.
type kept struct {
	Found   bool               `json:"found"`
	Content api.MessageContent `json:"content"`
}

// messageID returns the ID of the only message with a correlation ID. A message ID is unchanged.
func (l *Log) messageID(ctx context.Context, id string) (string, error) {
	if id == "" || l.isMessageID(id) {
		_, _, err := parseID(id)
		return id, err
	}
	found, err := l.messages(ctx, question{MessageQuery: api.MessageQuery{CID: id, Limit: 2}})
	switch {
	case err != nil:
		return "", err
	case len(found.Items) == 0:
		return "", notFound(id, found.Coverage.Missing)
	case len(found.Items) > 1:
		return "", odb.Errorf(odb.Invalid, "find message", id, "several messages have this correlation ID; pass a message ID, such as %s or %s", found.Items[0].ID, found.Items[1].ID)
	}
	return found.Items[0].ID, nil
}

// Content returns the stored content of the message with a message ID or correlation ID.
func (l *Log) Content(ctx context.Context, id string) (api.MessageContent, error) {
	id, err := l.messageID(ctx, id)
	if err != nil {
		return api.MessageContent{}, err
	}
	if key, ok := letterKey(id); ok {
		return l.letterContent(ctx, key)
	}
	replies, coverage := ask(ctx, l, "/messages/content", one{id}, l.ownContent)
	for _, r := range replies {
		if r.Answer.Found {
			return r.Answer.Content, nil
		}
	}
	return api.MessageContent{}, notFound(id, coverage.Missing)
}

func notFound(id string, missing []string) error {
	if len(missing) > 0 {
		return odb.Errorf(odb.NotFound, "find message", id, "not found on any reachable node; %s did not respond", missing)
	}
	return odb.Errorf(odb.NotFound, "find message", id, "not found on any node; messages are deleted when they expire or when storage is full")
}

func (l *Log) ownContent(ctx context.Context, m one) (kept, error) {
	r, input, output, err := l.get(ctx, m.ID)
	if r == nil || err != nil {
		return kept{}, err
	}
	return kept{Found: true, Content: api.MessageContent{
		Input: shownContent(input, r.summary.InType, r.summary.HasIn), Output: shownContent(output, r.summary.OutType, r.summary.HasOut),
	}}, nil
}

func shownContent(content []byte, media string, there bool) *api.Content {
	if !there || content == nil {
		return nil
	}
	out := &api.Content{Type: cmp.Or(media, "application/json"), Size: int64(len(content))}
	if utf8.Valid(content) {
		out.Text = string(content)
	} else {
		out.Base64 = content
	}
	return out
}
