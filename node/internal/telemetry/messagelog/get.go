package messagelog

import (
	"context"

	"signalbox.internal/node/wire/messageapi"
)

// get returns a local message with its content, or nil if this node does not have it.
func (l *Log) get(ctx context.Context, messageID string) (r *record, input, output []byte, err error) {
	id, tag, err := parseID(messageID)
	if err != nil || tag != l.tag {
		return nil, nil, nil, err
	}
	q := listQuery{From: id, To: id + 1, Forwarded: true}
	q.Limit = 1
	_, _, err = l.store.list(ctx, q, &matcher{}, func(found *record) { r = found })
	if err != nil || r == nil {
		return nil, nil, nil, err
	}
	for _, path := range l.store.pathsFor(id) {
		in, out, err := readContent(path, id)
		if err != nil {
			return nil, nil, nil, err
		}
		if in != "" || out != "" {
			return r, l.decrypt(in, r.cid, "input"), l.decrypt(out, r.cid, "output"), nil
		}
	}
	return r, nil, nil, nil
}

// pathsFor returns the paths of the segments that may contain an ID.
func (s *store) pathsFor(id int64) []string {
	var out []string
	for _, sc := range s.scans(listQuery{From: id, To: id + 1}) {
		out = append(out, sc.path)
	}
	return out
}

// readContent reads a message's encrypted content from a segment; empty if it has none.
func readContent(path string, id int64) (input, output string, err error) {
	c, err := openReadOnly(path)
	if err != nil {
		return "", "", err
	}
	defer func() { _ = c.Close() }() // read-only
	s, _, err := c.Prepare("SELECT input, output FROM content WHERE id = ?")
	if err != nil {
		return "", "", err
	}
	defer func() { _ = s.Close() }()
	if err := s.BindInt64(1, id); err != nil {
		return "", "", err
	}
	if s.Step() {
		input, output = s.ColumnText(0), s.ColumnText(1)
	}
	return input, output, s.Err()
}

// decrypt decrypts one part of the message with the correlation ID cid: "input", "output" or "context".
// It returns nil if ciphertext is empty or its key has been removed.
func (l *Log) decrypt(ciphertext, cid, part string) []byte {
	if ciphertext == "" {
		return nil
	}
	content, err := l.cfg.Cipher.Open(ciphertext, associatedData(cid, part))
	if err != nil {
		l.cfg.Log.Debug("cannot decrypt message content", "cid", cid, "error", err)
		return nil
	}
	if content == nil {
		content = []byte{}
	}
	return content
}

// traceResponse is a node's messages and spans for one correlation ID.
type traceResponse struct {
	Messages []messageapi.Message `json:"messages"`
	Spans    []messageapi.Span    `json:"spans"`
	Missing  int                  `json:"missing"` // number of spans that were not stored
}

// maxTraceMessages limits the messages that a node returns for one correlation ID.
const maxTraceMessages = 200

// localTrace returns this node's messages and spans for the correlation ID in filter.
func (l *Log) localTrace(ctx context.Context, filter messageapi.MessageQuery) (traceResponse, error) {
	q := listQuery{MessageQuery: filter, Oldest: true, Forwarded: true}
	q.Limit = maxTraceMessages
	l.awaitFlush(ctx)
	l.setIDRange(&q)
	var out traceResponse
	add := func(r *record) {
		if !r.forwarded {
			out.Messages = append(out.Messages, l.messageOf(r, ""))
		}
		out.Spans = append(out.Spans, r.spans(l.cfg.Node, l.tag)...)
		out.Missing += r.summary.DroppedSpans
	}
	for _, r := range l.rejections.findByCorrelationID(filter.CID) {
		add(r)
	}
	_, _, err := l.store.list(ctx, q, &matcher{}, add)
	return out, err
}
