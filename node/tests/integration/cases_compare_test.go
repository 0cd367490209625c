package integration_test

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/wire/integrationapi"
)

// matchesText reports whether got equals want, in which ${any} stands for any text within a line.
func matchesText(got, want string) bool {
	literal, rest, hasWildcard := strings.Cut(want, "${any}")
	got, found := strings.CutPrefix(got, literal)
	if !found || !hasWildcard {
		return found && got == ""
	}
	for ; !matchesText(got, rest); got = got[1:] {
		if got == "" || got[0] == '\n' {
			return false
		}
	}
	return true
}

// matchInAnyOrder reports whether each element of got has its own in want, and the reverse.
func matchInAnyOrder[G, W any](got []G, want []W, matches func(G, W) bool) bool {
	left := slices.Clone(got)
	for _, w := range want {
		i := slices.IndexFunc(left, func(g G) bool { return matches(g, w) })
		if i < 0 {
			return false
		}
		left = slices.Delete(left, i, i+1)
	}
	return len(left) == 0
}

func containsAll(text string, parts []string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
}

func (c *caseSite) compareLists(what string, got, want []string) {
	c.t.Helper()
	if !slices.EqualFunc(got, want, matchesText) {
		c.errorf("%s:\n got %d: %.3000s\nwant %d: %.3000s", what, len(got), strings.Join(got, "\n        "), len(want), strings.Join(want, "\n        "))
	}
}

func (c *caseSite) compareText(what, got, want string) {
	c.t.Helper()
	if !matchesText(got, want) {
		c.errorf("%s:\n got %.3000q\nwant %.3000q", what, got, want)
	}
}

func (c *caseSite) checkOutcome(run caseRun, got caseOutcome) {
	c.t.Helper()
	state := cmp.Or(run.State, integrationapi.RunDone)
	if run.State == "" && len(run.Error) > 0 {
		state = integrationapi.RunFailed
	}
	if errorText := strings.Join(append([]string{got.error}, got.attempt.Invalid...), "\n"); got.state != state || !containsAll(errorText, run.Error) {
		c.errorf("got the state %s and the error %q; want %s and %q", got.state, errorText, state, run.Error)
	}
	if run.Cause != "" {
		c.compareText("cause of the run", codeOf(got.attempt.Rejection), run.Cause)
		c.compareText("cause of the message", codeOf(c.failedMessages()[0].Rejection), run.Cause)
	}
	if !containsAll(got.response, run.Response) {
		c.errorf("got the response %q; want %q", got.response, run.Response)
	}
	if run.Counts != nil || state == integrationapi.RunDone && run.Action == "" {
		n := *cmp.Or(run.Counts, &caseCounts{})
		want := integrationapi.Counts{
			Read: n.Written + n.Skipped + n.Rejected, Written: n.Written, Skipped: n.Skipped, Rejected: n.Rejected, Removed: n.Removed, Repeated: n.Repeated,
		}
		if state != integrationapi.RunDone {
			want.Read = got.attempt.Counts.Read // some records have no outcome
		}
		want.Asked = got.attempt.Counts.Asked // the questions show it
		if got.attempt.Counts != want {
			c.errorf("counts:\n got %+v\nwant %+v", got.attempt.Counts, want)
		}
	}
	c.compareText("not_removed", cmp.Or(got.attempt.NotRemoved, &integrationapi.NotRemoved{}).Reason, run.NotRemoved)
}

func codeOf(r *base.Rejection) string {
	if r == nil || r.Cause == nil {
		return ""
	}
	return r.Cause.Code
}

func (c *caseSite) checkRejections(want []caseRejection) {
	c.t.Helper()
	var got []integrationapi.RejectedRecord
	for after, more := "", true; more; more = after != "" {
		var page integrationapi.RejectedRecords
		c.get("/rejected?after="+after, &page)
		got = append(got, slices.DeleteFunc(page.Items, func(r integrationapi.RejectedRecord) bool { return c.seen[r.ID] })...)
		after = page.Next
	}
	var texts []string
	for _, record := range slices.Backward(got) {
		c.seen[record.ID], c.records = true, append(c.records, record)
		texts = append(texts, fmt.Sprintf("line %d: %s", record.Line, record.Reason))
	}
	if !matchInAnyOrder(got, want, func(g integrationapi.RejectedRecord, w caseRejection) bool {
		return g.Line == w.Line && containsAll(g.Reason, w.Reason)
	}) {
		c.errorf("rejections:\n got %.3000s\nwant %+v", strings.Join(texts, "\n     "), want)
	}
}

func (c *caseSite) checkDeliveries(run caseRun) {
	c.t.Helper()
	if c.partners.queued {
		testkit.Eventually(c.t, c.step+": the queues deliver", func() bool {
			requests, messages, _ := c.partners.received()
			return len(requests) >= len(run.Requests) && len(messages) >= len(run.Messages)
		})
	}
	requests, messages, mails := c.partners.received()
	c.checkRequests(requests, run.Requests)
	c.checkMails(mails, run.Mails)
	var want []string
	for _, message := range run.Messages {
		want = append(want, c.render(message))
	}
	c.compareLists("messages", messages, want)
}

func (c *caseSite) checkRequests(got []receivedRequest, want []caseRequest) {
	c.t.Helper()
	if !slices.ContainsFunc(want, func(r caseRequest) bool { return strings.HasPrefix(r.Request, "GET ") }) {
		got = slices.DeleteFunc(slices.Clone(got), func(r receivedRequest) bool { return r.scripted && strings.HasPrefix(r.line, "GET ") })
	}
	text := func(line, body string) string {
		if body == "" {
			return line
		}
		return line + " " + body
	}
	var gotTexts, wantTexts []string
	for _, r := range got {
		gotTexts = append(gotTexts, text(r.line, r.body))
	}
	for i, r := range want {
		wantTexts = append(wantTexts, text(r.Request, c.render(*cmp.Or(r.Body, &caseContent{}))))
		if i >= len(got) {
			continue
		}
		for name, value := range r.Headers {
			c.compareText("the header "+name+" of "+got[i].line, got[i].header.Get(name), value)
		}
		c.checkID(r.ID, got[i].header.Get("Idempotency-Key"))
	}
	c.compareLists("requests", gotTexts, wantTexts)
}

// checkID requires two IDs to be equal exactly if their labels are.
func (c *caseSite) checkID(label, id string) {
	c.t.Helper()
	if label == "" {
		return
	}
	for otherLabel, other := range c.ids {
		if (otherLabel == label) != (other == id) {
			c.errorf("got the ID %q for %s, and %q for %s", id, label, other, otherLabel)
		}
	}
	c.ids[label] = id
}

func (c *caseSite) checkMails(got []mailtest.Received, want []caseMail) {
	c.t.Helper()
	var gotTo, wantTo []string
	for _, m := range got {
		gotTo = append(gotTo, strings.Join(m.To, ", "))
	}
	for _, m := range want {
		wantTo = append(wantTo, strings.Join(m.To, ", "))
	}
	c.compareLists("the recipients of the mails", gotTo, wantTo)
	for i := range min(len(got), len(want)) {
		m, err := mail.Parse(got[i].Raw, "utf-8", 1<<24)
		c.must(err)
		what := fmt.Sprintf(" of mail %d", i+1)
		for _, part := range []struct {
			name, got string
			want      *string
		}{{"subject", m.Subject, want[i].Subject}, {"text", m.Text, want[i].Text}} {
			if part.want != nil {
				c.compareText("the "+part.name+what, strings.ReplaceAll(part.got, "\r\n", "\n"), *part.want)
			}
		}
		if !containsAll(m.HTML, want[i].HTML) {
			c.errorf("the HTML%s:\n got %.3000q\nwant %q", what, m.HTML, want[i].HTML)
		}
		for name, value := range want[i].Headers {
			c.compareText("the header "+name+what, strings.Join(m.Headers[strings.ToLower(name)], ", "), value)
		}
		c.checkID(want[i].ID, m.MessageID)
		attachments := map[string]string{}
		for _, a := range m.Attachments {
			attachments[a.Name] = string(a.Content)
		}
		c.compareFiles("the attachments"+what, attachments, want[i].Attachments)
	}
}

// outputFiles returns the content of the folder "out" by path.
func (c *caseSite) outputFiles() map[string]string {
	c.t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(c.out), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[path] = c.read(c.out, path)
		}
		return err
	})
	if !errors.Is(err, fs.ErrNotExist) {
		c.must(err)
	}
	return files
}

// checkFiles compares the files that have changed, and any others that the run lists.
func (c *caseSite) checkFiles(want map[string]caseContent, before map[string]string) {
	c.t.Helper()
	got := c.outputFiles()
	for name, old := range before {
		_, listed := want[name]
		switch content, exists := got[name]; {
		case !exists:
			c.errorf("the file %s was removed", name)
		case content == old && !listed:
			delete(got, name)
		}
	}
	c.compareFiles("files", got, want)
}

func (c *caseSite) compareFiles(what string, got map[string]string, want map[string]caseContent) {
	c.t.Helper()
	names, patterns := slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want))
	if !matchInAnyOrder(names, patterns, matchesText) {
		c.errorf("%s:\n got %.300q\nwant %q", what, got, patterns)
		return
	}
	for _, pattern := range patterns {
		i := slices.IndexFunc(names, func(name string) bool { return matchesText(name, pattern) })
		name := names[i]
		c.compareText(what+": "+name, c.readable(name, got[name]), c.readable(name, c.render(want[pattern])))
		names = slices.Delete(names, i, i+1)
	}
}
