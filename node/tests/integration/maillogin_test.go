package integration_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/consentapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb/backoff"
)

const (
	mailPerRow  = "{name: mail, connection: smtp, mail: {to: 'r{id}@example.com', subject: Order}}"
	accessToken = "the-access-token"
	mailAccount = "ping_every: 0s, smtp: {from: node@example.com}, username: ann, "
)

// Each execution of this query gives every row another mail.
const (
	changingRows = "SELECT id, CAST(random() AS text) AS item FROM orders WHERE done = 0 ORDER BY id"
	mailWithItem = "{name: mail, connection: smtp, mail: {to: 'r{id}@example.com', subject: 'Order {item}'}}"
)

// tokenServer issues access tokens that expire after a second. Each refresh token is valid once.
type tokenServer struct {
	mu       sync.Mutex
	requests int
	valid    map[string]bool
}

func (p *tokenServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests++
	used, next := r.FormValue("refresh_token"), fmt.Sprint("refresh-", p.requests)
	if r.FormValue("grant_type") == "refresh_token" && !p.valid[used] {
		http.Error(w, `{"error":"invalid_grant"}`, http.StatusBadRequest)
		return
	}
	p.valid[used], p.valid[next] = false, true
	fmt.Fprintf(w, `{"access_token":%q,"refresh_token":%q,"expires_in":1}`, accessToken, next)
}

func (p *tokenServer) revoke() {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.valid)
}

func (p *tokenServer) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requests
}

// useMailbox defines the connection "smtp" with a sign-in.
func (s *site) useMailbox() (*provider, *tokenServer) {
	tokens := &tokenServer{valid: map[string]bool{}}
	s.Apply(fmt.Sprintf(`{kind: security, name: office, spec: {type: oauth2, grant: authorization_code, client_id: app,
  token_url: %q, token_allow: [127.0.0.1], consent: {url: %[1]q}}}`, kittest.Serve(s.t, tokens)))
	s.signIn()
	return s.useProvider(mailtest.SMTPOptions{Mechanisms: []string{"XOAUTH2"}, User: "ann", Secret: accessToken}, mailAccount+"security: office"), tokens
}

func (s *site) signIn() {
	s.t.Helper()
	start := consentapi.ConsentStart{RedirectURI: "http://127.0.0.1:1/oidc/callback"}
	flow, err := s.API.Call(s.t.Context(), consentapi.StartConsent, wire.WithNameAndBody("office", start))
	s.must(err)
	finish := consentapi.ConsentFinish{Flow: flow.Flow, Response: url.Values{"state": {flow.State}, "code": {"code"}}.Encode()}
	_, err = s.API.Call(s.t.Context(), consentapi.FinishConsent, wire.WithNameAndBody("office", finish))
	s.must(err)
}

func (s *site) hasSignIn() bool {
	s.t.Helper()
	consent, err := s.API.Call(s.t.Context(), consentapi.ShowConsent, wire.Name{Name: "office"})
	s.must(err)
	return consent.Valid
}

// awaitRefresh waits until a successful login has needed a new token.
func (s *site) awaitRefresh(tokens *tokenServer) {
	s.t.Helper()
	before := tokens.count()
	s.becomes("refreshed", "true", func() (any, error) {
		ping, err := s.API.Call(s.t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "smtp"})
		return ping.OK && tokens.count() > before, err
	})
	s.equal("sign-in", s.hasSignIn(), true)
}

// awaitHold waits until the connection "smtp" is held, and is down with a cause.
func (s *site) awaitHold(cause string) {
	s.t.Helper()
	s.becomes("cause of the hold", cause, func() (any, error) {
		all, err := s.API.List(s.t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{})
		i := slices.IndexFunc(all, func(c connectionapi.Connection) bool {
			return c.Name == "smtp" && c.Cause != nil && !c.ThrottledUntil.IsZero()
		})
		if i < 0 {
			return kittest.JSON(s.t, all), err
		}
		return all[i].Cause.Code, err
	})
	s.becomes("the integration's wait", "smtp "+cause, func() (any, error) {
		wait := s.summary().Waiting
		if wait == nil || wait.Cause == nil {
			return wait, nil
		}
		return wait.Connection + " " + wait.Cause.Code, nil
	})
}

// awaitWritten waits for the state and the count of the only run.
func (s *site) awaitWritten(state string, written int) {
	s.t.Helper()
	s.becomes("runs", fmt.Sprintf("[%s %d]", state, written), func() (any, error) {
		var activity integrationapi.Activity
		s.get("/runs", &activity)
		var runs []any
		for _, run := range activity.Runs {
			runs = append(runs, run.State, run.Counts.Written)
		}
		return runs, nil
	})
}

// interruptAfter runs the job, and calls change before the mail to a recipient is confirmed.
func (s *site) interruptAfter(p *provider, recipient string, change func()) {
	changed := make(chan struct{})
	defer close(changed)
	p.planFunc(p.after, recipient, func() error {
		backoff.SleepOr(s.t.Context(), time.Hour, changed)
		return nil
	})
	s.runJob()
	testkit.Eventually(s.t, "the mail has arrived", func() bool { return slices.Contains(p.mailed(), recipient) })
	change()
}

// The jobs have no retries.
func TestJobWaitsForMailLogin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("password", jobWaitsForPassword)
	s.sub("sign-in", jobWaitsForSignIn)
}

func jobWaitsForPassword(s *site) {
	db := s.useDatabase("sqlite")
	p := s.useProvider(mailtest.SMTPOptions{Mechanisms: []string{"PLAIN"}, User: "ann", Secret: "right"}, mailAccount+"password: right")
	setPassword := func(password string) {
		s.connect("smtp", "type: smtp, host: 127.0.0.1, port: %d, tls: {mode: none}, %spassword: %s", p.Port, mailAccount, password)
	}
	s.deployExport(db, 4, changingRows, "", mailWithItem, toMark)
	s.interruptAfter(p, "r2", func() { setPassword("wrong") })
	s.awaitHold(base.CauseCredentialsRejected)
	s.awaitWritten(integrationapi.RunRunning, 2)

	sessions, first := p.Sessions(), time.Now().Add(3*time.Second)
	s.becomes("a renewed hold", "true", func() (any, error) {
		all, err := s.API.List(s.t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{})
		return slices.ContainsFunc(all, func(c connectionapi.Connection) bool { return c.ThrottledUntil.After(first) }), err
	})
	s.equal("further logins", p.Sessions()-sessions, 0)

	setPassword("right")
	s.totals("{4 4 0 0} runs=1 records=0 messages=0")
	s.equal("mails", p.mailed(), "[r1 r2 r3 r4]")
	s.awaitWritten(integrationapi.RunDone, 4)
	s.equal("waits", s.summary().Waiting != nil, false)
	s.hasMarked(db, "1", "2", "3", "4")
}

func jobWaitsForSignIn(s *site) {
	db := s.useDatabase("sqlite")
	p, tokens := s.useMailbox()
	s.deployExport(db, 3, unmarked, "", mailPerRow)
	s.interruptAfter(p, "r1", func() {
		tokens.revoke()
		testkit.Eventually(s.t, "the access token has expired", func() bool {
			return !kittest.Must(s.API.Call(s.t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "smtp"}))(s.t).OK
		})
	})
	requests := tokens.count()
	s.awaitHold(base.CauseConsentRevoked)
	s.awaitWritten(integrationapi.RunRunning, 1)
	s.equal("further token requests", tokens.count()-requests, 0)
	s.signIn()
	s.done(3, 0, 0)
	s.equal("mails", p.mailed(), "[r1 r2 r3]")
}

func TestUnfinishedRunCountsItsMails(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for name, c := range map[string]struct {
		targets []string
		written int
	}{
		"mail":  {[]string{mailPerRow}, 2},
		"marks": {[]string{mailPerRow, toMark}, 2},
		"file":  {[]string{mailPerRow, toFile}, 0}, // the file has none of them
	} {
		s.sub(name, func(s *site) {
			busy := func(address string) error {
				if strings.HasPrefix(address, "r3@") {
					return mailtest.Reply(450, "4.2.1 try again later")
				}
				return nil
			}
			db, p := s.useDatabase("sqlite"), s.useProvider(mailtest.SMTPOptions{Recipient: busy}, "")
			s.deployExport(db, 4, unmarked, "", c.targets...)
			s.failJob("try again later")
			s.awaitWritten(integrationapi.RunFailed, c.written)
			s.equal("mails", p.mailed(), "[r1 r2]")
		})
	}
	s.sub("quota", func(s *site) {
		overQuota := func(m mailtest.Received) error {
			if m.To[0] == "r2@example.com" {
				return errQuota
			}
			return nil
		}
		db := s.useDatabase("sqlite")
		s.useProvider(mailtest.SMTPOptions{Screen: overQuota}, "ping_every: 0s, smtp: {from: node@example.com}")
		s.deployExport(db, 3, changingRows, "", mailWithItem)
		s.runJob()
		s.awaitHold(base.CauseMailQuota)
		s.awaitWritten(integrationapi.RunRunning, 1)
		repaired := s.useProvider(mailtest.SMTPOptions{}, "")
		s.totals("{3 3 0 0} runs=1 records=0 messages=0")
		s.equal("mails", repaired.mailed(), "[r2 r3]")
	})
}

// restoredCopy starts a node from a backup of s.
func (s *site) restoredCopy(cfg recovery.RestoreConfig) (*site, recovery.Restored) {
	s.t.Helper()
	return s.backUp()(cfg)
}

// backUp returns a function that starts a node from a backup of the present state.
func (s *site) backUp() func(recovery.RestoreConfig) (*site, recovery.Restored) {
	s.t.Helper()
	const passphrase = "a long passphrase"
	var backup bytes.Buffer
	_, err := s.API.Backup(s.t.Context(), passphrase, &backup)
	s.must(err)
	return func(cfg recovery.RestoreConfig) (*site, recovery.Restored) {
		cfg.File, cfg.Passphrase, cfg.Dir = filepath.Join(s.t.TempDir(), "backup.sbx"), passphrase, filepath.Join(testkit.DataDir(s.t), "node")
		s.must(os.WriteFile(cfg.File, backup.Bytes(), 0o600))
		values := map[string]string{"traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
		maps.Copy(values, cfg.Values)
		cfg.Values = values
		done, err := recovery.Restore(s.t.Context(), cfg)
		s.must(err)
		return siteOf(s.t, nodetest.Start(s.t, nodetest.Options{Dir: cfg.Dir})), done
	}
}

func TestSignInOnAnotherCluster(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	_, tokens := s.useMailbox()
	s.Apply(`{kind: notifier, name: ops, spec: {type: mail, connection: smtp, to: [ops@example.org], objects: [none]}}`)
	s.sub("paused copy", func(s *site) { pausedCopyUsesNoToken(s, tokens) })
	s.sub("promotion", func(s *site) { promotionCopiesNoToken(s, tokens) })
	s.sub("test copy", func(s *site) { copyNeedsItsOwnSignIn(s, tokens) })
	s.sub("replacement", func(s *site) {
		replacement, _ := s.restoredCopy(recovery.RestoreConfig{ReplaceCluster: true})
		replacement.awaitRefresh(tokens)
	})
}

func copyNeedsItsOwnSignIn(s *site, tokens *tokenServer) {
	requests := tokens.count()
	testCopy, done := s.restoredCopy(recovery.RestoreConfig{})
	s.equal("the sign-ins that the restore lists", done.SignIns, []string{"office"})
	ping, err := testCopy.API.Call(s.t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "smtp"})
	s.must(err)
	s.equal("asks for a sign-in", ping.Cause.Is(base.CauseConsentMissing), true)
	s.equal("token requests of the copy", tokens.count()-requests, 0)
	s.awaitRefresh(tokens)
}

func pausedCopyUsesNoToken(s *site, tokens *tokenServer) {
	ctx, requests := s.t.Context(), tokens.count()
	paused, _ := s.restoredCopy(recovery.RestoreConfig{Paused: true})
	s.equal("has the original's sign-in", paused.hasSignIn(), false)
	spec := kittest.Must(paused.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "smtp"}))(s.t).Spec
	for _, name := range []string{"smtp", "unsaved"} {
		test, err := paused.API.Call(ctx, connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Name: name, Spec: spec}))
		s.must(err)
		kittest.WantText(s.t, test.Error, "is paused")
	}
	ping, err := paused.API.Call(ctx, connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "smtp"})
	kittest.WantText(s.t, fmt.Sprint(ping, err), "is paused")
	notified, err := paused.API.Call(ctx, alertapi.TestNotifier, wire.Name{Name: "ops"})
	kittest.WantText(s.t, fmt.Sprint(notified, err), "is paused")
	s.equal("token requests of the copy", tokens.count()-requests, 0)

	paused.signIn()
	_, err = paused.API.Call(ctx, pauseapi.ResumeClusterOp, wire.WithBody(pauseapi.ResumeCluster{All: true}))
	s.must(err)
	paused.awaitRefresh(tokens)
	s.awaitRefresh(tokens)
}

func promotionCopiesNoToken(s *site, tokens *tokenServer) {
	ctx, requests, target := s.t.Context(), tokens.count(), newSite(s.t)
	project, err := s.API.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{Definition: []string{"outgoing/smtp"}})
	s.must(err)
	kittest.WantNoText(s.t, kittest.JSON(s.t, project), accessToken, "refresh-")
	request := promotionapi.MergeRequest{Source: *project.Source, Answers: promotionapi.MergeAnswers{Values: map[string]json.RawMessage{}}}
	for _, d := range project.Definitions {
		request.Documents = append(request.Documents, projectapi.Document{Name: d.Name + ".yaml", Text: d.Text})
	}
	plan, err := target.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(request))
	s.must(err)
	if _, err = target.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(request)); err != nil {
		s.t.Fatalf("%v; the plan is %s", err, kittest.JSON(s.t, plan))
	}
	ping, err := target.API.Call(ctx, connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "smtp"})
	s.must(err)
	s.equal("asks for a sign-in", ping.Cause.Is(base.CauseConsentMissing), true)
	s.equal("token requests of the target", tokens.count()-requests, 0)

	target.signIn()
	_, err = target.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(request))
	s.must(err)
	target.awaitRefresh(tokens)
	s.awaitRefresh(tokens)
}
