package messagelog

import (
	"context"

	"signalbox.internal/node/api"
)

// get returns one message of this node with its content; nil when it is not here.
func (l *Log) get(ctx context.Context, text string) (r *record, input, output []byte, err error) {
	id, tag, err := parseID(text)
	if err != nil || tag != l.tag {
		return nil, nil, nil, err
	}
	q := question{From: id, To: id + 1, Handed: true}
	q.Limit = 1
	_, _, err = l.store.list(ctx, q, &matcher{}, func(found *record) { r = found })
	if err != nil || r == nil {
		return nil, nil, nil, err
	}
	for _, path := range l.store.having(id) {
		in, out, err := contentIn(path, id)
		if err != nil {
			return nil, nil, nil, err
		}
		if in != "" || out != "" {
			return r, l.unseal(in, r.cid, "input"), l.unseal(out, r.cid, "output"), nil
		}
	}
	return r, nil, nil, nil
}

// having returns the files that may have a message.
func (s *store) having(id int64) []string {
	var out []string
	for _, one := range s.scans(question{From: id, To: id + 1}) {
		out = append(out, one.path)
	}
	return out
}

// contentIn reads the sealed content of a message in a file; nothing when it has none.
func contentIn(path string, id int64) (input, output string, err error) {
	c, err := openToRead(path)
	if err != nil {
		return "", "", err
	}
	defer func() { _ = c.Close() }() // it was only read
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

// unseal opens content; nil when there is none, or its key was forgotten.
func (l *Log) unseal(text, cid, side string) []byte {
	if text == "" {
		return nil
	}
	content, err := l.cfg.Sealer.Open(text, place(cid, side))
	if err != nil {
		l.cfg.Log.Debug("cannot decrypt message content", "cid", cid, "error", err)
		return nil
	}
	if content == nil {
		content = []byte{}
	}
	return content
}

// known is what a node noted under a correlation id.
type known struct {
	Messages []api.Message `json:"messages"`
	Spans    []api.Span    `json:"spans"`
	Missing  int           `json:"missing"`
}

// mostTraced is how many messages of one correlation id a node tells.
const mostTraced = 200

func (l *Log) ownTrace(ctx context.Context, of api.MessageQuery) (known, error) {
	q := question{MessageQuery: of, Oldest: true, Handed: true}
	q.Limit = mostTraced
	l.catchUp(ctx)
	l.between(&q)
	var out known
	add := func(r *record) {
		if !r.handed {
			out.Messages = append(out.Messages, r.shown(l.cfg.Node, l.tag))
		}
		out.Spans = append(out.Spans, r.spans(l.cfg.Node, l.tag)...)
		out.Missing += r.summary.Missing
	}
	for _, r := range l.refused.with(of.CID) {
		add(r)
	}
	_, _, err := l.store.list(ctx, q, &matcher{}, add)
	return out, err
}
