package messagelog

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/node/trace"
)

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
	anyCase     bool           // of the key's value
	resolved    map[int64]bool // attempts that [listQuery.OmitResolved] omits, unless the message may have later deliveries
	keyHashes   []uint64       // under which the messages that match key are indexed
	keysOf      func(*record) []trace.Key
	decrypt     func(ciphertext, cid, part string) []byte
}

// newMatcher builds the matcher for a query.
func (l *Log) newMatcher(q listQuery) *matcher {
	m := &matcher{text: strings.ToLower(q.Search), content: q.Content && q.Search != "", outgoing: q.Outgoing, invoked: q.Invoked, cause: q.Cause, origin: originFilter{q.Job, q.Channels}, decrypt: l.decrypt}
	m.key, m.keyHashes, m.keysOf = keyFilter(q.Key), keyFilter(q.Key).hashes(l.keySecret.Load(), q.AnyCase), l.keysOf
	m.anyCase = q.AnyCase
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
	if len(q.CIDs) > 0 {
		where, values, index = append(where, index+"cid IN (SELECT value FROM json_each(?))"), append(values, jsonList(q.CIDs)), "+m."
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
	if !m.origin.matches(r.summary.Transport, r.summary.Channel, r.summary.Source) || m.key != "" && !m.matchesKey(r) {
		return false
	}
	has := func(kind trace.Kind, name string) bool {
		return name == "" || slices.ContainsFunc(r.summary.Spans, func(e storedSpan) bool { return e.Kind == string(kind) && e.Name == name })
	}
	return has(trace.Outgoing, m.outgoing) && (r.summary.Service == m.invoked || has(trace.Service, m.invoked)) && (m.cause == "" || r.groupID().String() == m.cause)
}

func (m *matcher) matchesKey(r *record) bool {
	if m.anyCase {
		return len(m.key.spellings(m.keysOf(r))) > 0
	}
	return m.key.index(m.keysOf(r)) >= 0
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
