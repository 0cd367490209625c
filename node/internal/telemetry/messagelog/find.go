package messagelog

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/node/api"
	"signalbox.internal/node/trace"
)

// longestLook is how long a node searches for one page; then it tells how far it came.
const longestLook = time.Second

// question is what the nodes are asked for a list.
type question struct {
	api.MessageQuery
	Content bool  `json:"in_content"` // the search may look into content
	Oldest  bool  `json:"oldest"`     // oldest first
	Handed  bool  `json:"handed"`     // also those that another node answered
	From    int64 `json:"from_id"`    // ids in [From, To)
	To      int64 `json:"to_id"`

	// Channels replaces a Channel with several names, which a node of an earlier release would not find.
	Channels []string `json:"channels,omitempty"`

	omitRefusedCalls bool // omit refused messages whose caller received the error
}

// page is what one node answers.
type page struct {
	Items []api.Message `json:"items"`
	More  bool          `json:"more"` // there may be others beyond At
	At    int64         `json:"at"`   // id of the last message that was looked at
}

// scan reads one file in the order of ids.
type scan struct {
	file
	conn *sqlite3.Conn
	stmt *sqlite3.Stmt
	next int64 // id that it stands at; before it is opened, the first that it may have
}

// list answers a page of this node.
func (s *store) list(ctx context.Context, q question, m *matcher, each func(*record)) (more bool, at int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, longestLook)
	defer cancel()
	scans := s.scans(q)
	defer func() { closeAll(scans) }()
	for found := 0; ; {
		one := first(scans, q.Oldest)
		if one == nil {
			return false, at, nil
		}
		if one.conn == nil {
			if err := one.open(ctx, q, m); err != nil {
				if !isRemoved(one.path) {
					return false, at, err
				}
				scans = slices.DeleteFunc(scans, func(o *scan) bool { return o == one }) // it was just removed
			}
			continue
		}
		if found == q.Limit || at != 0 && ctx.Err() != nil {
			return true, at, nil
		}
		at = one.next
		r, err := one.read(m)
		if err != nil {
			return false, at, err
		}
		if r != nil {
			each(r)
			found++
		}
		if err := one.step(); err != nil {
			return false, at, err
		}
	}
}

// scans returns one for each file that may have what is asked for.
func (s *store) scans(q question) []*scan {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var out []*scan
	bad := q.Unresolved || len(q.Outcome) > 0 && !slices.Contains(q.Outcome, outcomes[done]) && !slices.Contains(q.Outcome, outcomes[refused])
	for _, f := range s.files {
		outside := f.to == 0 || f.to < q.From || f.from >= q.To
		if outside || bad && f.shelf == shelfOthers {
			continue
		}
		one := &scan{file: *f, next: min(f.to, q.To-1)}
		if q.Oldest {
			one.next = max(f.from, q.From)
		}
		out = append(out, one)
	}
	return out
}

// first returns the scan whose turn it is; nil when all are through.
func first(scans []*scan, oldest bool) *scan {
	var best *scan
	for _, one := range scans {
		switch {
		case one.next == 0:
		case best == nil, oldest && one.next < best.next, !oldest && one.next > best.next:
			best = one
		}
	}
	return best
}

func closeAll(scans []*scan) {
	for _, one := range scans {
		one.close()
	}
}

// open begins to read the file.
func (s *scan) open(ctx context.Context, q question, m *matcher) error {
	if err := s.connect(ctx); err != nil {
		return err
	}
	return s.query(m.statement(q))
}

func (s *scan) connect(ctx context.Context) (err error) {
	if s.conn, err = openToRead(s.path); err == nil {
		s.conn.SetInterrupt(ctx)
	}
	return err
}

// query runs a [matcher.selection] and goes to its first row.
func (s *scan) query(text string, values []any) (err error) {
	if s.stmt, _, err = s.conn.Prepare(text); err != nil {
		return err
	}
	for i, v := range values {
		switch v := v.(type) {
		case int64:
			err = s.stmt.BindInt64(i+1, v)
		case string:
			err = s.stmt.BindText(i+1, v)
		}
		if err != nil {
			return err
		}
	}
	return s.step()
}

// step goes to the next message.
func (s *scan) step() error {
	s.next = 0
	if s.stmt.Step() {
		s.next = s.stmt.ColumnInt64(0)
		return nil
	}
	err := s.stmt.Err()
	s.close()
	return err
}

func (s *scan) close() {
	if s.conn != nil {
		_ = s.stmt.Close() // it was only read
		_ = s.conn.Close()
		s.conn, s.next = nil, 0
	}
}

// read returns the message that the scan stands at; nil when it is not one that is looked for.
func (s *scan) read(m *matcher) (*record, error) {
	if !m.mayHave(s.stmt.ColumnRawText(6)) {
		return nil, nil //nolint:nilnil // no message, no fault
	}
	r, err := s.record()
	if err != nil || !m.matches(r, s.stmt) {
		return nil, err
	}
	return r, nil
}

// record decodes the current row.
func (s *scan) record() (*record, error) {
	kind := s.stmt.ColumnInt64(2)
	r := &record{id: s.next, cid: s.stmt.ColumnText(1), outcome: int(kind & kindOutcome), slow: kind&kindSlow != 0, handed: kind&kindHanded != 0}
	r.at, r.matters = time.UnixMicro(r.id/perTick), s.shelf == shelfMatters
	if err := json.Unmarshal(s.stmt.ColumnRawText(6), &r.summary); err != nil {
		return nil, err
	}
	r.summary.Transport, r.summary.Channel, r.summary.Service = s.stmt.ColumnText(3), s.stmt.ColumnText(4), s.stmt.ColumnText(5)
	return r, nil
}

// matcher decides which messages a search is for.
type matcher struct {
	text    string // in lower case; empty: any
	json    string // how text stands in a summary
	field   string // with text: its whole value, in content
	content bool
	calls   string // a connection; empty: any or none
	invoked string // a service; empty: any or none
	cause   string // a failure group; empty: any or none
	from    originFilter
	open    func(sealed, cid, side string) []byte
}

// newMatcher reads what is searched for.
func (l *Log) newMatcher(q question) *matcher {
	m := &matcher{text: strings.ToLower(q.Search), content: q.Content && q.Search != "", calls: q.Outgoing, invoked: q.Invoked, cause: q.Cause, from: originFilter{q.Job, q.Channels}, open: l.unseal}
	if field, value, ok := cutField(m.text); ok {
		m.field, m.text = field, value
	}
	quoted, _ := json.Marshal(m.text) // a text can always be written
	m.json = string(quoted[1 : len(quoted)-1])
	return m
}

// cutField takes FIELD=VALUE apart; false when a search has another form.
func cutField(search string) (field, value string, ok bool) {
	field, value, ok = strings.Cut(search, "=")
	return field, value, ok && field != "" && !strings.ContainsAny(field, " \t\"{}[],/?&")
}

// statement selects the messages that the rest is decided of.
func (m *matcher) statement(q question) (text string, values []any) {
	where := []string{"m.id >= ?", "m.id < ?"}
	values = []any{q.From, q.To}
	index := "m."
	for _, one := range [][2]string{{"cid", q.CID}, {"service", q.Service}, {"channel", q.Channel}, {"transport", q.Transport}} {
		if one[1] != "" {
			where, values = append(where, index+one[0]+" = ?"), append(values, one[1])
			index = "+m." // the first finds the fewest; its index is the one to use
		}
	}
	if len(q.Outcome) > 0 {
		var any []string
		for _, outcome := range q.Outcome {
			if outcome == "slow" {
				any = append(any, "m.kind & 4")
				continue
			}
			any, values = append(any, "m.kind & 3 = ?"), append(values, int64(slices.Index(outcomes[:], outcome)))
		}
		where = append(where, "("+strings.Join(any, " OR ")+")")
	}
	if !q.Handed {
		where = append(where, "m.kind < 8")
	}
	return m.selection(strings.Join(where, " AND "), q.Oldest), values
}

// selection returns the statement that reads the rows of a condition for a [scan].
func (m *matcher) selection(where string, oldest bool) string {
	order := "DESC"
	if oldest {
		order = "ASC"
	}
	content, join := "'', ''", ""
	if m.content {
		content, join = "coalesce(c.input, ''), coalesce(c.output, '')", " LEFT JOIN content c ON c.id = m.id"
	}
	return "SELECT m.id, m.cid, m.kind, m.transport, m.channel, m.service, s.doc, " + content +
		" FROM message m JOIN summary s ON s.id = m.id" + join + " WHERE " + where + " ORDER BY m.id " + order
}

// mayHave reports cheaply whether a summary is worth to be read.
func (m *matcher) mayHave(doc []byte) bool {
	return m.text == "" || m.content || strings.Contains(strings.ToLower(string(doc)), m.json)
}

// matches decides.
func (m *matcher) matches(r *record, s *sqlite3.Stmt) bool {
	if !m.matchesCalls(r) {
		return false
	}
	if m.text == "" && m.field == "" {
		return true
	}
	if m.field == "" && (strings.Contains(strings.ToLower(r.summary.Error), m.text) || strings.Contains(strings.ToLower(r.summary.Path), m.text)) {
		return true
	}
	if !m.content {
		return false
	}
	for i, side := range []string{"input", "output"} {
		text := s.ColumnText(7 + i)
		if text == "" {
			continue
		}
		if content := m.open(text, r.cid, side); m.isIn(content) {
			return true
		}
	}
	return false
}

// originFilter selects the messages of a job or of several channels; zero fields do not restrict.
type originFilter struct {
	job      string
	channels []string
}

func (f originFilter) admits(transport, channel, source string) bool {
	return (f.job == "" || transport == scheduled && source == f.job) && (len(f.channels) == 0 || channel != "" && slices.Contains(f.channels, channel))
}

// matchesCalls applies the filters on where a message came from, what it called and why it failed.
func (m *matcher) matchesCalls(r *record) bool {
	if !m.from.admits(r.summary.Transport, r.summary.Channel, r.summary.Source) {
		return false
	}
	has := func(kind trace.Kind, name string) bool {
		return name == "" || slices.ContainsFunc(r.summary.Spans, func(e event) bool { return e.Kind == string(kind) && e.Name == name })
	}
	return has(trace.Outgoing, m.calls) && (r.summary.Service == m.invoked || has(trace.Service, m.invoked)) && (m.cause == "" || r.cause().String() == m.cause)
}

// isIn reports whether content has what is looked for.
func (m *matcher) isIn(content []byte) bool {
	if !strings.Contains(strings.ToLower(string(content)), m.json) {
		return false
	}
	if m.field == "" {
		return true
	}
	var tree any
	d := json.NewDecoder(strings.NewReader(string(content)))
	d.UseNumber()
	return d.Decode(&tree) == nil && m.has(tree)
}

// has looks for the field at any depth.
func (m *matcher) has(v any) bool {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			if isAny(name, []string{m.field}) && strings.ToLower(plain(value)) == m.text || m.has(value) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(v, m.has)
	}
	return false
}

// plain writes a value as people type it.
func plain(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	case bool, nil:
		text, _ := json.Marshal(v) // true, false or null
		return string(text)
	}
	return "\x00" // lists and objects are no value of a search
}
