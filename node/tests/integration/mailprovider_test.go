package integration_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb/backoff"
)

var errQuota = mailtest.Reply(550, "5.4.5 Daily user sending limit exceeded")

// provider is a mail server whose response to the next mail for a recipient can be planned.
type provider struct {
	*mailtest.SMTP
	mu            sync.Mutex
	before, after map[string]func() error // the mail is stored
}

func (s *site) useProvider(o mailtest.SMTPOptions, settings string) *provider {
	p := &provider{before: map[string]func() error{}, after: map[string]func() error{}}
	planned := func(plan map[string]func() error) func(mailtest.Received) error {
		return func(m mailtest.Received) error {
			name, _, _ := strings.Cut(m.To[0], "@")
			p.mu.Lock()
			respond := plan[name]
			delete(plan, name)
			p.mu.Unlock()
			if respond == nil {
				return nil
			}
			return respond()
		}
	}
	if o.Screen == nil {
		o.Screen, o.Deliver = planned(p.before), planned(p.after)
	}
	p.SMTP = mailtest.NewSMTP(s.t, o)
	s.connect("smtp", "type: smtp, host: 127.0.0.1, port: %d, tls: {mode: none}, %s", p.Port, cmp.Or(settings, "smtp: {from: node@example.com}"))
	return p
}

func (p *provider) plan(when map[string]func() error, name string, response error) {
	p.planFunc(when, name, func() error { return response })
}

func (p *provider) planFunc(when map[string]func() error, name string, respond func() error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	when[name] = respond
}

// mailed returns the recipient of each delivery, sorted and without its domain.
func (p *provider) mailed() (names []string) {
	for _, m := range p.Received() {
		for _, to := range m.To {
			name, _, _ := strings.Cut(to, "@")
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func invoices(text string, names ...string) string {
	file := "number,email,text\n"
	for i, name := range names {
		file += fmt.Sprintf("%d,%s@example.org,%s\n", i+1, name, text)
	}
	return file
}

// deployInvoices deploys testdata/invoices.yaml under a name of its own.
func (s *site) deployInvoices(name string, replacements ...string) {
	s.t.Helper()
	s.deploy("mailinvoices", append(replacements, "name: invoices", "name: "+name)...)
}

// unknownMails waits until the integration's to-do items are only the given unknown outcomes.
func (s *site) unknownMails(want string) map[string]outcomeapi.OnceRecord {
	s.t.Helper()
	found := map[string]outcomeapi.OnceRecord{}
	s.becomes("to do", want, func() (any, error) {
		list, err := s.API.Call(s.t.Context(), todoapi.ListTodoWithContent, struct{}{})
		var all []string
		for _, item := range list.Items {
			if !strings.HasPrefix(item.Service, s.name+".") {
				continue
			}
			if item.Kind != todoapi.KindOutcome {
				all = append(all, item.Kind)
			}
			for _, o := range item.Outcomes {
				name, _, _ := strings.Cut(o.Recipients, "@")
				found[name], all = o, append(all, name+": "+o.Subject)
			}
		}
		slices.Sort(all)
		return all, err
	})
	return found
}

func (s *site) decide(o outcomeapi.OnceRecord, sent bool) outcomeapi.OnceDecided {
	s.t.Helper()
	decide := outcomeapi.ReleaseOnce
	if sent {
		decide = outcomeapi.SettleOnce
	}
	out, err := s.API.Call(s.t.Context(), decide, wire.WithBody(outcomeapi.OnceDecision{Key: o.Key, Version: o.Version}))
	s.must(err)
	return out
}

// resolve decides a mail, whose only message must then succeed.
func (s *site) resolve(o outcomeapi.OnceRecord, sent bool) {
	s.t.Helper()
	if out := s.decide(o, sent); len(out.Resent) != 1 || out.Resent[0].Outcome != "done" || out.Warning != "" {
		s.t.Fatalf("the decision about %+v returned %+v; want one successful resend", o, out)
	}
}

func TestMailProvider(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("records", unconfirmedRecords)
	s.sub("groups", unconfirmedGroup)
	s.sub("files", unconfirmedFiles)
	s.sub("decided during the run", decidedDuringRun)
	s.sub("addressee", rejectedAddressee)
	s.sub("split", splitRecipients)
	s.sub("marked rows", unconfirmedRow)
	s.sub("whole run", unconfirmedReport)
	s.sub("addressee of a run", rejectedReportAddressee)
	s.sub("job", jobWaitsForQuota)
	s.sub("service", unconfirmedServiceMail)
	s.sub("kinds of work", unconfirmedMailOfEachKind)
	s.sub("changed text", settledMailWithOtherText)
	s.sub("confirmed text", confirmedMailWithOtherText)
	s.sub("caught error", mailRepeatedByService)
	s.sub("deliberate repeats", deliberateMailRepeats)
	s.sub("omitted mail", mailAfterOmittedOne)
	s.sub("notifier", incompleteNotification)
	s.sub("invoices", func(s *site) { slowInvoices(s, 8, 500_000) })
}

func unconfirmedRecords(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	p.plan(p.after, "a", mailtest.ErrHangUp)
	p.plan(p.before, "b", mailtest.ErrHangUp)
	s.deployInvoices("records")
	s.drop("a.csv", invoices("", "a", "b", "c"))
	s.done(1, 0, 2)
	unknown := s.unknownMails("[a: Invoice 1 b: Invoice 2]")
	s.equal("resend before the decision", s.tryResend(s.rejected(2, "did not confirm"), messageapi.Resend{}).Status, 422)
	s.equal("mails", p.mailed(), "[a c]")

	plain, err := s.API.Call(s.t.Context(), todoapi.ListTodo, struct{}{})
	s.must(err)
	if strings.Contains(kittest.JSON(s.t, plain), "Invoice") {
		s.t.Errorf("the list without content has a subject: %+v", plain)
	}
	s.resolve(unknown["a"], true)
	p.plan(p.before, "b", mailtest.ErrHangUp)
	s.decide(unknown["b"], false)
	s.resolve(s.unknownMails("[b: Invoice 2]")["b"], false)
	s.unknownMails("[]")
	s.equal("mails", p.mailed(), "[a b c]")
	s.totals("{3 3 0 0} runs=1 records=0 messages=0")
	if _, err := s.API.Call(s.t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: unknown["a"].Key, Force: true})); err == nil {
		s.t.Error("a settled mail was released")
	}
}

func unconfirmedGroup(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	p.plan(p.after, "a", mailtest.ErrHangUp)
	s.deployInvoices("groups", "targets:", "steps: [{group: {by: [email]}}]\ntargets:",
		"subject: 'Invoice {number}', text: '{text}'}", "subject: Invoices, attachment: {name: a.xlsx, format: xlsx, per: record}}\n    each: $rows[]\n    fields: [{to: number, value: {from: '$rows[].number'}}]")
	s.drop("a.csv", invoices("", "a", "b", "a"))
	s.done(1, 0, 2)
	s.resolve(s.unknownMails("[a: Invoices]")["a"], true)
	s.equal("mails", p.mailed(), "[a b]")
	s.totals("{3 3 0 0} runs=1 records=0 messages=0")
}

// A record that is a file cannot be listed, so the file fails.
func unconfirmedFiles(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	p.plan(p.after, "a", mailtest.ErrHangUp)
	p.plan(p.before, "b", mailtest.ErrHangUp)
	p.plan(p.before, "c", errQuota)
	s.deploy("documents")
	for _, name := range []string{"a", "b", "c"} {
		s.drop(name+".pdf", "invoice for "+name)
	}
	s.becomes("mails", "[a c]", func() (any, error) { return p.mailed(), nil })
	s.awaitFailedInputs(2)
	unknown := s.unknownMails("[a: Invoice b: Invoice]")
	s.resolve(unknown["a"], true)
	s.resolve(unknown["b"], false)
	s.totals("{3 3 0 0} runs=3 records=0 messages=0")
	s.equal("mails", p.mailed(), "[a b c]")
}

// The record is not yet in the list when the operator decides.
func decidedDuringRun(s *site) {
	p, decided := s.useProvider(mailtest.SMTPOptions{}, ""), make(chan struct{})
	p.plan(p.before, "a", mailtest.ErrHangUp)
	p.planFunc(p.after, "b", func() error {
		backoff.SleepOr(s.t.Context(), time.Hour, decided)
		return nil
	})
	s.deployInvoices("early", "attempts: 1", "attempts: 1, backoff: 10ms")
	s.drop("a.csv", invoices("", "a", "b"))
	s.equal("notice", s.decide(s.unknownMails("[a: Invoice 1]")["a"], false).Notices[0].Cause.Code, base.CauseMailNotAwaited)
	close(decided)
	s.totals("{2 2 0 0} runs=1 records=0 messages=0")
	s.equal("mails", p.mailed(), "[a b]")
}

func rejectedAddressee(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	s.deployInvoices("addressee", "'{email}'", "'{email}', archive@example.com")
	s.drop("a.csv", invoices("", "unknown"))
	s.done(0, 0, 1)
	id := s.rejected(2, "rejected the addressee unknown@example.org")
	s.equal("unchanged resend", s.tryResend(id, messageapi.Resend{}).Status, 422)
	s.resend(id, `{"number":"1","email":"known@example.org","text":""}`)
	s.equal("mails", p.mailed(), "[archive known]")
	s.totals("{1 1 0 0} runs=1 records=0 messages=0")
}

func splitRecipients(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{MaxRecipients: 1}, "")
	p.plan(p.before, "b", errQuota)
	p.plan(p.before, "c", mailtest.ErrHangUp)
	s.deployInvoices("split", "'{email}'", "'{email}', b@example.com, c@example.com, d@example.com")
	s.drop("a.csv", invoices("", "a"))
	s.totals("{1 0 0 1} runs=1 records=1 messages=1")
	s.resolve(s.unknownMails("[c: Invoice 1]")["c"], false)
	s.equal("mails", p.mailed(), "[a b c d]")
}

// The next run must not mail the row again.
func unconfirmedRow(s *site) {
	db, p := s.useDatabase("sqlite"), s.useProvider(mailtest.SMTPOptions{}, "")
	p.plan(p.after, "r1", mailtest.ErrHangUp)
	p.plan(p.before, "r2", mailtest.ErrHangUp)
	s.deployExport(db, 3, unmarked, "", "{name: mail, connection: smtp, mail: {to: 'r{id}@example.com', subject: Order}}", toMark)
	s.runJob()
	s.done(1, 0, 2)
	s.runJob()
	s.done(0, 0, 0)
	unknown := s.unknownMails("[r1: Order r2: Order]")
	s.resolve(unknown["r1"], true)
	s.resolve(unknown["r2"], false)
	s.equal("mails", p.mailed(), "[r1 r2 r3]")
	s.hasMarked(db, "1", "2", "3")
}

func unconfirmedReport(s *site) {
	for name, c := range map[string]struct {
		sent    bool
		targets []string
	}{"sent": {true, []string{toMail}}, "lost": {false, []string{toMail}}, "sent-marks": {true, []string{toMail, toMark}}, "lost-marks": {false, []string{toMail, toMark}}} {
		s.sub(name, func(s *site) {
			db, p := s.useDatabase("sqlite"), s.useProvider(mailtest.SMTPOptions{}, "")
			p.plan(map[bool]map[string]func() error{true: p.after, false: p.before}[c.sent], "ada", mailtest.ErrHangUp)
			s.deployExport(db, 2, unmarked, "", c.targets...)
			s.failJob("did not confirm")
			unknown := s.unknownMails("[ada: Orders]")["ada"]
			if len(c.targets) > 1 {
				s.failJob("an earlier mail")
			}
			s.resolve(unknown, c.sent)
			s.equal("mails", p.mailed(), "[ada]")
			if len(c.targets) > 1 {
				s.hasMarked(db, "1", "2")
			}
		})
	}
}

func rejectedReportAddressee(s *site) {
	db, p := s.useDatabase("sqlite"), s.useProvider(mailtest.SMTPOptions{}, "")
	s.deployExport(db, 2, unmarked, "", strings.Replace(toMail, "ada@example.com", "[ada@example.com, unknown@example.com]", 1), toMark)
	s.failJob("rejected the addressee unknown@example.com")
	s.hasMarked(db, "1", "2")
	s.resend(s.failedRun(), "")
	s.equal("mails", p.mailed(), "[ada]")
}

// The job has no retries.
func jobWaitsForQuota(s *site) {
	db, p := s.useDatabase("sqlite"), s.useProvider(mailtest.SMTPOptions{}, "")
	p.plan(p.before, "ada", mailtest.Reply(432, "4.3.2 Concurrent connections limit exceeded"))
	s.deployExport(db, 2, unmarked, "", toMail)
	s.runJob()
	s.done(2, 0, 0)
	s.equal("mails", p.mailed(), "[ada]")
}

// The service's deadline ends before the confirmation arrives.
func unconfirmedServiceMail(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	p.planFunc(p.after, "b", func() error {
		<-s.t.Context().Done()
		return nil
	})
	s.name = "notice"
	s.Deploy("notice", `import { service } from "@signalbox/sdk";
export const run = service({ name: "notice.run", timeout: "2s", handle: (ctx) => {
  for (const name of ["a", "b", "c"]) ctx.conn.mail("smtp").send({ to: [name + "@example.org"], subject: "Notice" });
} });`)
	s.Apply(`{kind: channel, name: notice, spec: {path: /notice, method: POST, service: notice.run, async: true, backoff: 10ms}}`)
	s.post("{}")
	s.deadLetter()
	s.resolve(s.unknownMails("[b: Notice]")["b"], true)
	s.equal("mails", p.mailed(), "[a b c]")
	left, err := s.API.Call(s.t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true, Service: "notice.run"})
	s.must(err)
	s.equal("unknown outcomes", len(left.Items), 0)
}

// The service hides the error, which invites a retry, and each attempt writes another text.
func unconfirmedMailOfEachKind(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	s.name = "kinds"
	s.Deploy("kinds", `import { service } from "@signalbox/sdk";
export const publish = service({ name: "kinds.publish", handle: (ctx) => { ctx.publish("kinds", { to: "a" }); } });
export const run = service({ name: "kinds.run", handle: (ctx, { to }: any) => {
  try {
    ctx.conn.mail("smtp").send({ to: [to + "@example.org"], subject: "Notice", text: String(Math.random()) });
  } catch {
    throw new Error("no notice");
  }
} });`)
	s.Apply(`{kind: channel, name: kinds, spec: {transport: topic, topic: {name: kinds}, service: kinds.run, backoff: 10ms}}`)
	s.Apply(`{kind: job, name: kinds, spec: {service: kinds.run, cron: "0 0 1 1 *", retries: 2, backoff: 1s, payload: {to: b}}}`)
	p.plan(p.after, "a", mailtest.ErrHangUp)
	p.plan(p.after, "b", mailtest.ErrHangUp)
	_, err := s.API.Invoke(s.t.Context(), "kinds.publish", []byte("{}"), "")
	s.must(err)
	s.deadLetter()
	s.runJob()
	s.becomes("the job's attempts", "true", func() (any, error) {
		runs, err := s.API.Call(s.t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: s.name})
		return slices.ContainsFunc(runs.Items, func(r jobapi.Run) bool { return r.State == "failed" }), err
	})
	s.unknownMails("[a: Notice b: Notice]")
	s.equal("mails", p.mailed(), "[a b]")
}

// deployMailer runs statements in an asynchronous channel. mail sends another text each time.
func (s *site) deployMailer(name, statements string) {
	s.name = name
	s.Deploy(name, fmt.Sprintf(`import { service } from "@signalbox/sdk";
export const run = service({ name: "%s.run", handle: (ctx) => {
  const mail = (to: string) => ctx.conn.mail("smtp").send({ to: [to + "@example.org"], subject: "Notice", text: String(Math.random()) });
  %s
} });`, name, statements))
	s.Apply(fmt.Sprintf(`{kind: channel, name: %s, spec: {path: /%[1]s, method: POST, service: %[1]s.run, async: true, backoff: 10ms}}`, name))
	s.post(`{"id": 1}`)
	s.deadLetter()
}

func settledMailWithOtherText(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	p.plan(p.after, "b", mailtest.ErrHangUp)
	s.deployMailer("timed", `for (const to of ["b", "b", "c"]) mail(to);`)
	s.decide(s.unknownMails("[b: Notice]")["b"], true)
	s.equal("mails before the answer", p.mailed(), "[b]")
	s.resolve(s.unknownMails("[b: Notice]")["b"], true)
	s.equal("mails", p.mailed(), "[b b c]")
}

// Each attempt mails another code, and the recipient needs the last one.
func confirmedMailWithOtherText(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	s.deployMailer("code", `mail("a"); if (ctx.message!.attempt === 1) throw new Error("not stored"); mail("unknown");`)
	if got := p.mailed(); len(got) < 2 {
		s.t.Errorf("got the mails %v; want one from each attempt", got)
	}
}

func mailRepeatedByService(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	p.plan(p.after, "a", mailtest.ErrHangUp)
	s.deployMailer("loop", `const send = () => ctx.conn.mail("smtp").send({ to: ["a@example.org"], subject: "Notice" });
  try { send(); } catch { send(); }`)
	unknown := s.unknownMails("[a: Notice]")["a"]
	skipped := kittest.JSON(s.t, s.resendOne(messageapi.Resend{Query: &messageapi.MessageQuery{Channel: s.name, Unresolved: true}}))
	if !strings.Contains(skipped, unknown.Key) || strings.Contains(skipped, "device") {
		s.t.Errorf("the resend by filter returned %s; want it to name the mail %s", skipped, unknown.Key)
	}
	s.resolve(unknown, true)
	s.equal("mails", p.mailed(), "[a]")
}

// The records of a succeeded message's mails prevent neither its resend nor a new message with its ID.
func deliberateMailRepeats(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	s.name = "again"
	s.Deploy("again", `import { service } from "@signalbox/sdk";
export const publish = service({ name: "again.publish", handle: (ctx) => { ctx.publish("again", {}, { id: "same" }); } });
export const run = service({ name: "again.run", handle: (ctx) => ctx.conn.mail("smtp").send({ to: ["a@example.org"], subject: "Notice" }) });`)
	s.Apply(`{kind: channel, name: again, spec: {transport: topic, topic: {name: again, deduplicate: 0s}, service: again.run, messages: {content: all}}}`)
	for _, want := range []string{"[a]", "[a a]"} {
		_, err := s.API.Invoke(s.t.Context(), "again.publish", []byte("{}"), "")
		s.must(err)
		s.becomes("mails", want, func() (any, error) { return p.mailed(), nil })
	}
	var last string
	s.becomes("a message has succeeded", "true", func() (any, error) {
		page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: s.name})
		for _, m := range page.Items {
			last = m.ID
		}
		return last != "", err
	})
	s.resend(last, "")
	s.equal("mails", p.mailed(), "[a a a]")
}

// The service stores its progress, so the resend's first mail may or may not be the settled one.
func mailAfterOmittedOne(s *site) {
	for name, c := range map[string]struct {
		statements string
		isSame     bool
	}{
		"next": {`if (!ctx.kv.get("next")) { ctx.kv.set("next", true); mail("a"); } mail("a");`, false},
		"same": {`ctx.kv.set("same", String(ctx.kv.get("same")) + "x"); mail("a"); mail("a");`, true},
	} {
		p := s.useProvider(mailtest.SMTPOptions{}, "")
		p.plan(p.after, "a", mailtest.ErrHangUp)
		s.deployMailer(name, c.statements)
		s.decide(s.unknownMails("[a: Notice]")["a"], true)
		held := s.unknownMails("[a: Notice]")["a"]
		s.equal("cause", held.Cause.Is(base.CauseMailMayRepeat), true)
		s.equal("mails before the answer", p.mailed(), "[a]")
		s.resolve(held, c.isSame)
		s.equal("mails", p.mailed(), "[a a]")
	}
}

func incompleteNotification(s *site) {
	p := s.useProvider(mailtest.SMTPOptions{}, "")
	s.Apply(`{kind: notifier, name: ops, spec: {type: mail, connection: smtp, to: [unknown@example.org, b@example.org], objects: [none]}}`)
	result, err := s.API.Call(s.t.Context(), alertapi.TestNotifier, wire.Name{Name: "ops"})
	s.must(err)
	s.equal("test", fmt.Sprint(result.OK, result.Cause), "false &{recipient_rejected map[recipients:unknown@example.org]}")
	s.becomes("finding", "true", func() (any, error) {
		status, err := s.API.Call(s.t.Context(), statusapi.GetStatus, wire.None{})
		return slices.ContainsFunc(status.Health.Findings, func(f healthapi.Finding) bool { return f.Name == "ops" && f.Cause.Is(base.CauseRecipientRejected) }), err
	})
	p.plan(p.after, "b", mailtest.ErrHangUp)
	result, err = s.API.Call(s.t.Context(), alertapi.TestNotifier, wire.Name{Name: "ops"})
	s.must(err)
	s.equal("test", result.Cause.Code, base.CauseMailUnconfirmed)
}

// slowInvoices mails over a slow link to a server that has a quota, and confirms some mails after the timeout.
func slowInvoices(s *site, count, rate int) {
	var mu sync.Mutex
	accepted, quota := 0, count/2
	p := s.useProvider(mailtest.SMTPOptions{
		Rate: rate,
		Screen: func(mailtest.Received) error {
			mu.Lock()
			defer mu.Unlock()
			if accepted == quota {
				return errQuota
			}
			accepted++
			return nil
		},
		Deliver: func(m mailtest.Received) error {
			if strings.HasSuffix(m.To[0], "3@example.org") {
				backoff.Sleep(s.t.Context(), 1500*time.Millisecond)
			}
			return nil
		},
	}, "timeout: 1s, smtp: {from: node@example.com}")
	names := strings.Fields(numbered(count, "c%03d", " "))
	s.deployInvoices("slow", "text: '{text}'", "text: '"+strings.Repeat("{text}", 100)+"'")
	s.drop("a.csv", invoices(strings.Repeat("x", 700), names...))
	awaitMails := func(n int) {
		for i := 1; i <= n; i++ {
			testkit.Eventually(s.t, "the next mail has arrived", func() bool { return len(p.Received()) >= i })
		}
	}
	awaitMails(count / 2)
	s.becomes("cause", base.CauseMailQuota, func() (any, error) {
		all, err := s.API.List(s.t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{})
		if i := slices.IndexFunc(all, func(c connectionapi.Connection) bool { return c.Name == "smtp" && c.Cause != nil }); i >= 0 {
			return all[i].Cause.Code, err
		}
		return nil, err
	})
	mu.Lock()
	quota = -1
	mu.Unlock()
	awaitMails(count)
	s.totals(fmt.Sprintf("{%d %[1]d 0 0} runs=1 records=0 messages=0", count))
	s.equal("mails", p.mailed(), names)
	last, err := mail.Parse(p.Received()[count-1].Raw, "utf-8", 1<<20)
	s.must(err)
	s.equal("size", len(strings.TrimSpace(last.Text)), 70_000)
	s.unknownMails("[]")
}

// Each mail takes longer than the connection's timeout at 512 kbit/s.
func TestHundredInvoicesOverSlowLink(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Chaos)
	slowInvoices(newSite(t), 100, 64_000)
}

// The queue removes successful messages in groups, so it delivers the latest ones again.
func TestKillAfterConfirmedMails(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	binary, dir := kittest.Binary(t), testkit.DataDir(t)
	process, s := upSite(t, binary, dir)
	p, posted, killed := s.useProvider(mailtest.SMTPOptions{}, ""), make(chan struct{}), make(chan struct{})
	p.planFunc(p.after, "c01", func() error {
		backoff.SleepOr(t.Context(), time.Hour, posted)
		return nil
	})
	p.planFunc(p.after, "c15", func() error {
		process.Kill()
		close(killed)
		return nil
	})
	s.name = "queued"
	s.Deploy("queued", `import { service } from "@signalbox/sdk";
export const publish = service({ name: "queued.publish", handle: (ctx, body) => { ctx.publish("queued", body); } });
export const run = service({ name: "queued.run", handle: (ctx, { to }: any) => ctx.conn.mail("smtp").send({ to: [to + "@example.org"], subject: "Notice" }) });`)
	s.Apply(`{kind: channel, name: queued, spec: {transport: topic, topic: {name: queued}, service: queued.run, max_in_flight: 1}}`)
	var names []string
	for i := range 20 {
		names = append(names, fmt.Sprintf("c%02d", i+1))
		_, err := s.API.Invoke(t.Context(), "queued.publish", fmt.Appendf(nil, `{"to": %q}`, names[i]), "")
		s.must(err)
	}
	close(posted)
	<-killed

	_, s = upSite(t, binary, dir)
	testkit.Eventually(t, "the last mail has arrived", func() bool { return slices.Contains(p.mailed(), "c20") })
	s.equal("mails", p.mailed(), names)
}

func upSite(t *testing.T, binary, dir string) (*nodetest.Process, *site) {
	t.Helper()
	p := nodetest.Up(t, binary, dir)
	return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
}

func TestKillAfterTheFinalDot(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	binary, dir := kittest.Binary(t), testkit.DataDir(t)
	process, s := upSite(t, binary, dir)
	p, killed := s.useProvider(mailtest.SMTPOptions{}, ""), make(chan struct{})
	p.planFunc(p.after, "b", func() error {
		process.Kill()
		close(killed)
		return nil
	})
	s.deployInvoices("killed", "attempts: 1", "attempts: 5")
	s.drop("a.csv", invoices("", "a", "b", "c"))
	<-killed

	_, s = upSite(t, binary, dir)
	s.name = "killed"
	s.done(2, 0, 1)
	s.resolve(s.unknownMails("[b: Invoice 2]")["b"], true)
	s.equal("mails", p.mailed(), "[a b c]")
	s.totals("{3 3 0 0} runs=1 records=0 messages=0")
}
