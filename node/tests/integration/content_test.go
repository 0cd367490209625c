package integration_test

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// audience is who may see a mark.
type audience int

const (
	nobody    audience = iota // the message settings hide it
	readers                   // the roles from messages.read_role, with an audit entry
	supporter                 // business keys
)

// mark is a value that [site.sendMarks] sends.
type mark struct {
	audience audience
	routes   string // these return it, and no others if it is content
}

var marks = map[string]mark{
	"MARK-request":      {readers, "messageContent"}, // its input is redacted, so it cannot be corrected or tried
	"MARK-invoked":      {readers, "showInvocation"},
	"MARK-once":         {readers, "messageContent resendMessages"},
	"MARK-letter":       {readers, "messageContent resendMessages tryPackage"},
	"MARK-queued":       {readers, ""},
	"MARK-record":       {readers, "analyzeSample messageContent previewIntegration resendMessages"},
	"MARK-changed":      {readers, "analyzeSample previewIntegration resendMessages"},
	"MARK-run-note":     {readers, "messageContent showWorkflowRun"},
	"MARK-step-note":    {readers, "showWorkflowRun"},
	"MARK-details-note": {readers, "showWorkflowRun"},
	"MARK-ask-note":     {readers, "listTodoWithContent showWorkflowRun"},
	"MARK-job":          {readers, "listRuns showRun"},
	"MARK-path":         {readers, "messageTimeline trace"},
	"MARK-signal":       {readers, "showWorkflowRun"},
	"52525 41414":       {readers, "listOnce listTodoWithContent"}, // a written value
	"31313 21212":       {readers, "listOnce listTodoWithContent"}, // also in the warning of the preceding write

	"HIDDEN-redacted": {nobody, ""},
	"HIDDEN-none":     {nobody, ""},
	"HIDDEN-result":   {nobody, ""}, // of ctx.once
	"HIDDEN-run":      {nobody, ""},
	"61616 51515":     {nobody, ""}, // written with content=none
	"62626 42424":     {nobody, ""}, // written with redact
	"OWN-sample":      {nobody, ""}, // in a rehearsal that another user started

	"KEY-request":  {supporter, "listMessages trace"},
	"KEY-once":     {supporter, "listMessages listOnce"},
	"KEY-write":    {supporter, "listMessages listOnce"},
	"KEY-letter":   {supporter, "listMessages trace"},
	"KEY-record":   {supporter, "listMessages listRejectedRecords"},
	"KEY-workflow": {supporter, "listOnce listWorkflowRuns showWorkflowRun"},
}

// unencrypted are the marks that are stored in plaintext: a job run's payload and output, and a span's target.
var unencrypted = []string{"MARK-job", "MARK-path"}

var allRoles = []odb.Role{odb.Viewer, odb.Support, odb.Operator, odb.Developer, odb.Admin}

// caller is an account under one setting of messages.read_role.
type caller struct {
	*site
	account, token string
	role, readRole odb.Role
}

func (c caller) maySee(a audience) bool {
	return a == supporter && c.role.Includes(odb.Support) || a == readers && c.role.Includes(c.readRole)
}

// searches reports whether the caller is the highest role that an audience excludes. Lower ones find no more.
func (c caller) searches() bool {
	if c.readRole == odb.Admin {
		return c.role.Includes(odb.Developer)
	}
	return c.readRole == odb.Operator && c.role == odb.Viewer
}

// TestContentNeedsThePermission sends marks through every kind of work, and calls the routes with every role.
// A new GET without a parameter in its path is covered without an edit. Any other route must be classified in
// content_routes_test.go or content_unrelated_test.go, and is then called.
func TestContentNeedsThePermission(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	work := s.sendMarks()
	routes, reads, actions := s.routes(), s.reads(work), s.actions(work)
	s.classify(routes, reads, slices.Concat(actions, s.unrelated(work), signInActions()))
	s.wantNoPlaintext()

	returnedBy := map[string][]string{}
	var callers []caller
	for _, readRole := range []odb.Role{odb.Operator, odb.Support, odb.Admin} {
		if readRole != odb.Operator { // the default
			s.Apply(fmt.Sprintf("{kind: monitoring, name: monitoring, spec: {slow: 10m, messages: {read_role: %s}}}", readRole))
		}
		callers = s.newCallers(readRole)
		for _, c := range callers {
			if readRole != odb.Operator && !c.searches() && c.maySee(readers) == c.role.Includes(odb.Operator) { // as by default
				continue
			}
			for _, r := range routes {
				for _, text := range c.callAll(r, reads[r.ID], true) {
					returnedBy[text] = append(returnedBy[text], r.ID)
				}
				if c.searches() {
					c.search(r, reads[r.ID])
				}
			}
		}
	}
	s.wantRoutes(returnedBy)
	s.wantOutcomesAfterRotation()
	denied := slices.DeleteFunc(slices.Clone(callers), func(c caller) bool { return c.maySee(readers) })
	s.wantPathTemplate(routes, denied[1])
	s.callAdminRoutes(routes, denied)
	s.callUnrelated(routes, s.unrelated(work), denied)
	for _, a := range actions {
		for _, c := range callers { // the lowest role that may act finds the work unchanged
			c.callAll(routeOf(routes, a.id), a.requests, false)
		}
	}
	s.wantNoPlaintext()
	s.wantResendsCounted()
	s.callUnrelated(routes, signInActions(), denied)
}

func routeOf(routes []route, id string) route {
	return routes[slices.IndexFunc(routes, func(r route) bool { return r.ID == id })]
}

// wantPathTemplate checks what the support role gets instead of a path with a value.
func (s *site) wantPathTemplate(routes []route, support caller) {
	_, timeline := support.call(routeOf(routes, "messageTimeline"), request{query: "key=KEY-link"})
	kittest.WantText(s.t, timeline, `"target":"POST /con/{id}"`)
}

// wantResendsCounted checks the audit entry of a decision whose message is skipped, because its input is redacted.
func (s *site) wantResendsCounted() {
	ctx := s.t.Context()
	s.Apply("{kind: channel, name: pay-redact, spec: {method: POST, path: /pay-redact, service: pay, messages: {redact: [iban]}}}")
	s.Do(http.MethodPost, "/pay-redact", `{"no": 2, "iban": "DE02"}`, "Content-Type", "application/json")
	testkit.Eventually(s.t, "the message is unresolved", func() bool {
		page, err := s.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Channel: "pay-redact", Unresolved: true})
		return err == nil && len(page.Items) == 1
	})
	testkit.Succeeds(s.t, func() error { // until its claim has expired
		_, err := s.API.Call(ctx, outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: "pay/2", Result: []byte("null")}))
		return err
	})
	entries := kittest.Must(s.API.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{Action: "settleOnce", Subject: "once/pay/2", Outcome: odb.AuditDone}))(s.t)
	kittest.WantText(s.t, kittest.JSON(s.t, entries), "resent 0 of 1")
}

func (s *site) wantRoutes(returnedBy map[string][]string) {
	for text, m := range marks {
		got, want := slices.Compact(slices.Sorted(slices.Values(returnedBy[text]))), strings.Fields(m.routes)
		if m.audience == supporter && slices.Contains(got, "support") {
			s.t.Errorf("the support bundle has %s", text)
		}
		if m.audience == supporter {
			got = slices.DeleteFunc(got, func(id string) bool { return !slices.Contains(want, id) })
		}
		s.equal("the routes that return "+text, got, want)
	}
}

// classify adds the default request to reads, and fails for a route that the test does not know.
func (s *site) classify(routes []route, reads map[string][]request, actions []action) {
	known := slices.Concat(adminRoutes, slices.Collect(maps.Keys(reads)))
	for _, a := range actions {
		known = append(known, a.id)
	}
	for _, r := range routes {
		switch {
		case slices.Contains(known, r.ID):
		case r.method == http.MethodGet && !strings.Contains(r.path, "{"):
			reads[r.ID] = []request{{}}
		default:
			s.t.Errorf("%s is not classified: add it to reads, actions, unrelated or adminRoutes", r.ID)
		}
	}
	for _, id := range known {
		if !slices.ContainsFunc(routes, func(r route) bool { return r.ID == id }) {
			s.t.Fatalf("the route %s does not exist", id)
		}
	}
}

func (s *site) newCallers(readRole odb.Role) (all []caller) {
	ctx := s.t.Context()
	for _, role := range allRoles {
		c := caller{site: s, account: fmt.Sprintf("%s-with-%s", role, readRole), role: role, readRole: readRole}
		kittest.Must(s.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: c.account, Role: role})))(s.t)
		c.token = kittest.Must(s.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: c.account, NoExpiry: true})))(s.t).Secret
		all = append(all, c)
	}
	return all
}

// wantOutcomesAfterRotation checks that the unknown outcomes and results remain readable when the old key is deleted.
func (s *site) wantOutcomesAfterRotation() {
	ctx := s.t.Context()
	var r keyapi.Rotation
	for !r.Finished {
		r = kittest.Must(s.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{Key: r.Key})))(s.t)
	}
	if forgotten := kittest.Must(s.API.Call(ctx, keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{})))(s.t); !forgotten.Done || len(r.Failed) > 0 {
		s.t.Fatalf("rotated %+v, and forgot %+v", r, forgotten)
	}
	listed := kittest.Must(s.API.Call(ctx, outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true}))(s.t)
	kittest.WantText(s.t, kittest.JSON(s.t, listed), "52525 41414", "KEY-write", "KEY-once")
	s.equal("the length of the stored result", s.book("other"), fmt.Sprint(len("HIDDEN-result")))
}

// callAll returns the marks in the responses, and checks that the caller may see them. With mustWork, an
// administrator must get a success, so that the requests are known to reach the handler.
func (c caller) callAll(r route, requests []request, mustWork bool) (found []string) {
	worked, last := false, ""
	for _, q := range requests {
		status, body := c.call(r, q)
		worked, last = worked || status < http.StatusBadRequest, body
		found = append(found, c.marksIn(r, q, body)...)
	}
	readContent := slices.ContainsFunc(found, func(text string) bool { return marks[text].audience == readers })
	if mustWork && len(requests) > 0 && c.role == odb.Admin && !worked {
		c.t.Errorf("no request for %s works; correct it in content_routes_test.go: %.300s", r.ID, last)
	}
	if readContent && !c.isAudited(r) {
		c.t.Errorf("%s has returned content to %s without an audit entry", r.ID, c.account)
	}
	return found
}

// marksIn returns the marks in a response, and checks that the caller may see them.
func (c caller) marksIn(r route, q request, body string) (found []string) {
	for text, m := range marks {
		if !containsMark(body, text) || strings.Contains(q.query, text) {
			continue
		}
		found = append(found, text)
		if !c.maySee(m.audience) {
			c.t.Errorf("%s returns %s to %s: %.2000s", r.ID, text, c.account, body)
		}
	}
	return found
}

func (c caller) isAudited(r route) bool {
	entries := kittest.Must(c.API.Call(c.t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Actor: c.account, Outcome: odb.AuditDone, Limit: 1000}))(c.t)
	return slices.ContainsFunc(entries.Items, func(e odb.AuditEntry) bool { return strings.TrimSuffix(e.Action, api.TextPreview) == r.ID })
}

// search checks that a route's search or selection finds no mark that the caller may not see.
func (c caller) search(r route, requests []request) {
	if len(requests) == 0 || !c.role.Includes(r.Role) {
		return
	}
	for _, withText := range searchesOf(r, requests[len(requests)-1]) {
		results := func(text string) string {
			status, body := c.call(r, withText(text))
			var page struct{ Items []json.RawMessage }
			_ = json.Unmarshal([]byte(body), &page) // a problem has no items
			return fmt.Sprint(status, len(page.Items))
		}
		prefixes := []string{""}
		if r.ID == "listMessages" || r.ID == "resendMessages" { // they also match a field
			prefixes = append(prefixes, "note=")
		}
		for _, prefix := range prefixes {
			miss := results(prefix + "MARK-absent")
			for text, m := range marks {
				mustFind := len(prefixes) > 1 && withText("").query != "key=" && text == "MARK-request" && c.maySee(readers)
				if c.maySee(m.audience) && !mustFind {
					continue
				}
				if found := results(prefix+text) != miss; found != mustFind {
					c.t.Errorf("%s as %s with %+v: found %t, want %t", r.ID, c.account, withText(prefix+text), found, mustFind)
				}
			}
		}
	}
}

// searchesOf returns the ways in which a route accepts a text to find.
func searchesOf(r route, base request) (all []func(text string) request) {
	for _, p := range r.Parameters {
		if p.In == "query" && slices.Contains([]string{"q", "search", "key"}, p.Name) {
			all = append(all, func(text string) request {
				return request{fill: base.fill, query: p.Name + "=" + url.QueryEscape(text)}
			})
		}
	}
	if r.ID == "resendMessages" {
		all = append(all, func(text string) request {
			return request{body: messageapi.Resend{Query: &messageapi.MessageQuery{Search: text}, DryRun: true}}
		})
	}
	return all
}

var pathParameter = regexp.MustCompile(`\{\w+\}`)

// call returns the status and the body of a response. An archive is unpacked.
func (c caller) call(r route, q request) (int, string) {
	values := strings.Split(q.fill, "/")
	path := pathParameter.ReplaceAllStringFunc(r.path, func(string) string {
		value := values[0]
		values = values[1:]
		return url.PathEscape(value)
	})
	var body io.Reader
	if q.body != nil {
		body = strings.NewReader(kittest.JSON(c.t, q.body))
	}
	req := kittest.Must(http.NewRequestWithContext(c.t.Context(), r.method, c.Control+path+"?"+q.query, body))(c.t)
	req.Header.Set("Authorization", "Bearer "+c.token)
	req.Header.Set("Content-Type", "application/json")
	if q.version > 0 {
		req.Header.Set("If-Match", fmt.Sprintf(`"%d"`, q.version))
	}
	resp, err := c.admin.Do(req)
	c.must(err)
	defer resp.Body.Close()
	data := kittest.Must(io.ReadAll(resp.Body))(c.t)
	if archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data))); err == nil {
		return resp.StatusCode, string(bytes.Join(slices.Collect(maps.Values(c.filesOf(archive))), nil))
	}
	return resp.StatusCode, string(data)
}

// filesOf returns the regular files by path.
func (s *site) filesOf(root fs.FS) map[string][]byte {
	files := map[string][]byte{}
	s.must(fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			files[path], err = fs.ReadFile(root, path)
		}
		if errors.Is(err, fs.ErrNotExist) { // the node has deleted it meanwhile
			return nil
		}
		return err
	}))
	return files
}

// containsMark also finds a mark in Base64, at each of the three alignments.
func containsMark(data, text string) bool {
	for skip := range 3 {
		whole := text[skip : len(text)-(len(text)-skip)%3]
		if strings.Contains(data, base64.StdEncoding.EncodeToString([]byte(whole))) {
			return true
		}
	}
	return strings.Contains(data, text)
}

// wantNoPlaintext searches the data directory, including the ODB and its write-ahead log, but not the inbox.
func (s *site) wantNoPlaintext() {
	foundOpen := false
	for path, file := range s.filesOf(os.DirFS(s.Dir)) {
		data := string(file)
		if strings.HasPrefix(filepath.Join(s.Dir, path), s.in) {
			continue
		}
		for text := range marks {
			switch {
			case !containsMark(data, text):
			case slices.Contains(unencrypted, text):
				foundOpen = foundOpen || strings.Contains(path, "odb")
			default:
				s.t.Errorf("%s has %s in plaintext", path, text)
			}
		}
	}
	if !foundOpen {
		s.t.Error("the search has missed the job's payload in the ODB")
	}
}
