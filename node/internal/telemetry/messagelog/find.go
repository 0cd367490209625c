package messagelog

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/node/api"
	"signalbox.internal/node/trace"
)

// maxScanTime limits how long a node searches for one page of results. When the time is up, the node returns
// the matches so far and the position from which to continue.
const maxScanTime = time.Second

// listQuery asks a node for one page of its messages.
type listQuery struct {
	api.MessageQuery
	Content   bool  `json:"in_content"` // search the content too
	Oldest    bool  `json:"oldest"`     // oldest first
	Forwarded bool  `json:"handed"`     // include requests that were forwarded to another node
	From      int64 `json:"from_id"`    // ids in [From, To)
	To        int64 `json:"to_id"`

	// Channels holds the names from a comma-separated Channel filter, which is then cleared. A node of an
	// earlier release would treat the whole list as one name.
	Channels []string `json:"channels,omitempty"`

	OmitLetters bool `json:"omit_letters,omitempty"` // omit dead letters, and the attempts that led to them

	// OmitResolved omits the resolved messages that have no resend with the idempotency key ResendKey. Those of a
	// node with an earlier release may remain.
	OmitResolved bool   `json:"omit_resolved,omitempty"`
	ResendKey    string `json:"resend_key,omitempty"`

	omitRetriedBySender bool      // see isRetriedBySender
	stopAt              time.Time // when [store.list] returns the matches so far; zero means never
}

// idBefore returns the ID that precedes id in the query's order.
func (q listQuery) idBefore(id int64) int64 {
	if q.Oldest {
		return id - 1
	}
	return id + 1
}

// nodePage is one node's response to a [listQuery].
type nodePage struct {
	Items []api.Message `json:"items"`
	More  bool          `json:"more"` // the scan stopped at the ID in At, and more messages may match
	At    int64         `json:"at"`   // the last ID that the scan has covered
}

// scan iterates over one segment in ID order.
type scan struct {
	segment
	conn *sqlite3.Conn
	stmt *sqlite3.Stmt
	next int64 // ID of the current row; before opening, the first possible ID; 0 when exhausted
}

// list calls visit for one page of matching records from all segments, in ID order. If other records may
// follow, more is true, and the next page starts after lastID. Every page advances, however late it is.
func (s *store) list(ctx context.Context, q listQuery, m *matcher, visit func(*record)) (more bool, lastID int64, err error) {
	scans := s.scans(q)
	defer func() { closeAll(scans) }()
	var firstID int64
	for found := 0; ; {
		sc := nextScan(scans, q.Oldest)
		if sc == nil {
			return false, lastID, nil
		}
		firstID = cmp.Or(firstID, sc.next)
		if sc.next != firstID && !q.stopAt.IsZero() && time.Now().After(q.stopAt) {
			return true, q.idBefore(sc.next), nil
		}
		if sc.conn == nil {
			if err := sc.open(ctx, q, m); err != nil {
				if !isRemoved(sc.path) {
					return false, lastID, err
				}
				scans = slices.DeleteFunc(scans, func(o *scan) bool { return o == sc }) // it was just removed
			}
			continue
		}
		if found == q.Limit {
			return true, lastID, nil
		}
		lastID = sc.next
		r, err := sc.read(m)
		if err != nil {
			return false, lastID, err
		}
		if r != nil {
			visit(r)
			found++
		}
		if err := sc.step(); err != nil {
			return false, lastID, err
		}
	}
}

// scans returns an unopened scan for each segment that may contain a match.
func (s *store) scans(q listQuery) []*scan {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var out []*scan
	failuresOnly := q.Unresolved || len(q.Outcome) > 0 && !slices.Contains(q.Outcome, outcomes[outcomeDone]) && !slices.Contains(q.Outcome, outcomes[outcomeRefused])
	for _, f := range s.segments {
		outside := f.lastID == 0 || f.lastID < q.From || f.firstID >= q.To
		if outside || failuresOnly && f.tier != tierImportant {
			continue
		}
		sc := &scan{segment: segment{path: f.path, tier: f.tier, firstID: f.firstID, lastID: f.lastID, size: f.size}, next: min(f.lastID, q.To-1)} // s.mu does not guard f.writer
		if q.Oldest {
			sc.next = max(f.firstID, q.From)
		}
		out = append(out, sc)
	}
	return out
}

// nextScan returns the scan with the next ID in order, or nil if all are exhausted.
func nextScan(scans []*scan, oldestFirst bool) *scan {
	var best *scan
	for _, sc := range scans {
		switch {
		case sc.next == 0:
		case best == nil, oldestFirst && sc.next < best.next, !oldestFirst && sc.next > best.next:
			best = sc
		}
	}
	return best
}

func closeAll(scans []*scan) {
	for _, sc := range scans {
		sc.close()
	}
}

// open opens the segment and starts the query.
func (s *scan) open(ctx context.Context, q listQuery, m *matcher) error {
	if err := s.connect(ctx); err != nil {
		return err
	}
	var ids []int64
	if m.key != "" {
		var err error
		if ids, err = idsWithKey(s.conn, m.keyHashes...); err != nil || len(ids) == 0 {
			s.close()
			return err
		}
	}
	return s.query(m.statement(q, ids))
}

func (s *scan) connect(ctx context.Context) (err error) {
	if s.conn, err = openReadOnly(s.path); err == nil {
		s.conn.SetInterrupt(ctx)
	}
	return err
}

// query runs the SQL text from [matcher.selectSQL] with the given bind values, and advances to its first row.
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

// step advances to the next row.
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
		_ = s.stmt.Close() // read-only
		_ = s.conn.Close()
		s.conn, s.next = nil, 0
	}
}

// read returns the current record, or nil if it does not match.
func (s *scan) read(m *matcher) (*record, error) {
	if !m.mayMatch(s.stmt.ColumnRawText(6)) {
		return nil, nil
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
	r := &record{id: s.next, cid: s.stmt.ColumnText(1), outcome: int(kind & kindOutcomeMask), slow: kind&kindSlowFlag != 0}
	r.forwarded, r.batch = kind&kindBatchFlags == kindForwardedFlag, kind&kindBatchFlags == kindBatchFlags
	r.at, r.important = time.UnixMicro(r.id/idsPerMicrosecond), s.tier == tierImportant
	if err := json.Unmarshal(s.stmt.ColumnRawText(6), &r.summary); err != nil {
		return nil, err
	}
	r.summary.Transport, r.summary.Channel, r.summary.Service = s.stmt.ColumnText(3), s.stmt.ColumnText(4), s.stmt.ColumnText(5)
	return r, nil
}

// matcher applies the filters of a search.
type matcher struct {
	text        string // in lower case; empty: any
	escapedText string // text as it is escaped in JSON
	field       string // a content field whose whole value must equal text
	content     bool   // search the input and output too
	outgoing    string // an outgoing connection that the message used; empty: no filter
	invoked     string // a service that the message invoked; empty: no filter
	cause       string // a failure group ID; empty: no filter
	origin      originFilter
	key         keyFilter
	resolved    map[int64]bool // attempts that [listQuery.OmitResolved] omits, unless the message may have later deliveries
	keyHashes   []uint64       // under which the messages that match key are indexed
	keysOf      func(*record) []trace.Key
	decrypt     func(ciphertext, cid, part string) []byte
}

// newMatcher builds the matcher for a query.
func (l *Log) newMatcher(q listQuery) *matcher {
	m := &matcher{text: strings.ToLower(q.Search), content: q.Content && q.Search != "", outgoing: q.Outgoing, invoked: q.Invoked, cause: q.Cause, origin: originFilter{q.Job, q.Channels}, decrypt: l.decrypt}
	m.key, m.keyHashes, m.keysOf = keyFilter(q.Key), keyFilter(q.Key).hashes(l.keySecret.Load()), l.keysOf
	if field, value, ok := cutField(m.text); ok {
		m.field, m.text = field, value
	}
	quoted, _ := json.Marshal(m.text) // a string cannot fail
	m.escapedText = string(quoted[1 : len(quoted)-1])
	return m
}

// cutField splits FIELD=VALUE. ok is false if the search has another form.
func cutField(search string) (field, value string, ok bool) {
	field, value, ok = strings.Cut(search, "=")
	return field, value, ok && field != "" && !strings.ContainsAny(field, " \t\"{}[],/?&")
}

// statement returns the SQL that selects the candidates for [matcher.matches], and its bind values. With a
// key filter, ids are the messages that the segment's key index lists.
func (m *matcher) statement(q listQuery, ids []int64) (text string, values []any) {
	where := []string{"m.id >= ?", "m.id < ?"}
	values = []any{q.From, q.To}
	index := "m."
	if m.key != "" {
		where, values, index = append(where, "m.id IN (SELECT value FROM json_each(?))"), append(values, jsonList(ids)), "+m."
	}
	for _, filter := range [][2]string{{"cid", q.CID}, {"service", q.Service}, {"channel", q.Channel}, {"transport", q.Transport}} {
		if filter[1] != "" {
			where, values = append(where, index+filter[0]+" = ?"), append(values, filter[1])
			index = "+m." // the first filter is the most selective; + disables the others' indexes
		}
	}
	if len(q.Outcome) > 0 {
		var anyOf []string
		for _, outcome := range q.Outcome {
			if outcome == "slow" {
				anyOf = append(anyOf, "m.kind & 4")
				continue
			}
			anyOf, values = append(anyOf, "m.kind & 3 = ?"), append(values, int64(slices.Index(outcomes[:], outcome)))
		}
		where = append(where, "("+strings.Join(anyOf, " OR ")+")")
	}
	if q.OmitLetters {
		where = append(where, `instr(s.doc, '"dl":') = 0`)
	}
	if !q.Forwarded && m.key == "" { // a forwarded request has no keys, and a batch is listed for its keys
		where = append(where, "m.kind < 8")
	}
	return m.selectSQL(strings.Join(where, " AND "), q.Oldest), values
}

// selectSQL returns the SELECT statement with which a [scan] reads the rows that satisfy where.
func (m *matcher) selectSQL(where string, oldestFirst bool) string {
	order := "DESC"
	if oldestFirst {
		order = "ASC"
	}
	content, join := "'', ''", ""
	if m.content {
		content, join = "coalesce(c.input, ''), coalesce(c.output, '')", " LEFT JOIN content c ON c.id = m.id"
	}
	return "SELECT m.id, m.cid, m.kind, m.transport, m.channel, m.service, s.doc, " + content +
		" FROM message m JOIN summary s ON s.id = m.id" + join + " WHERE " + where + " ORDER BY m.id " + order
}

// mayMatch is a cheap prefilter that avoids decoding summaries that cannot match.
func (m *matcher) mayMatch(doc []byte) bool {
	return m.text == "" || m.content || strings.Contains(strings.ToLower(string(doc)), m.escapedText)
}

// matches applies the filters that the SQL statement does not cover.
func (m *matcher) matches(r *record, s *sqlite3.Stmt) bool {
	if m.resolved[r.id] && r.summary.isSoleDelivery() || !m.matchesSummary(r) {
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
		if content := m.decrypt(text, r.cid, side); m.matchesContent(content) {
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

func (f originFilter) matches(transport, channel, source string) bool {
	return (f.job == "" || transport == TransportScheduler && source == f.job) && (len(f.channels) == 0 || channel != "" && slices.Contains(f.channels, channel))
}

// matchesSummary applies the filters on a message's keys, where it came from, what it called and why it failed.
func (m *matcher) matchesSummary(r *record) bool {
	if !m.origin.matches(r.summary.Transport, r.summary.Channel, r.summary.Source) || m.key != "" && m.key.index(m.keysOf(r)) < 0 {
		return false
	}
	has := func(kind trace.Kind, name string) bool {
		return name == "" || slices.ContainsFunc(r.summary.Spans, func(e storedSpan) bool { return e.Kind == string(kind) && e.Name == name })
	}
	return has(trace.Outgoing, m.outgoing) && (r.summary.Service == m.invoked || has(trace.Service, m.invoked)) && (m.cause == "" || r.groupID().String() == m.cause)
}

// matchesContent reports whether content contains the search text or field.
func (m *matcher) matchesContent(content []byte) bool {
	if !strings.Contains(strings.ToLower(string(content)), m.escapedText) {
		return false
	}
	if m.field == "" {
		return true
	}
	var tree any
	d := json.NewDecoder(strings.NewReader(string(content)))
	d.UseNumber()
	return d.Decode(&tree) == nil && m.matchesField(tree)
}

// matchesField reports whether the field has the searched value at any depth of v.
func (m *matcher) matchesField(v any) bool {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			if matchesName(name, []string{m.field}) && strings.ToLower(scalarText(value)) == m.text || m.matchesField(value) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(v, m.matchesField)
	}
	return false
}

// scalarText formats a JSON scalar as a user would type it in a search.
func scalarText(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	case bool, nil:
		text, _ := json.Marshal(v) // true, false or null
		return string(text)
	}
	return "\x00" // arrays and objects never match
}
