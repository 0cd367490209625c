package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/projectapi"
)

// route saves an integration that forwards HL7 messages to targets with queues, and returns the address of its source.
// Each target is the start of a YAML object, whose name is also that of its connection.
func (s *site) route(name, channel string, targets ...string) (address string) {
	s.t.Helper()
	address = testkit.Address(s.t)
	for i, target := range targets {
		connection, _, _ := strings.Cut(target, ",")
		if !strings.Contains(target, "hl7:") {
			target += ", hl7: {}"
		}
		targets[i] = fmt.Sprintf("{connection: %s, queue: true, name: %s}", connection, target)
	}
	s.saveYAML(fmt.Sprintf("{name: %s, order: listed, source: {format: hl7, channel: {transport: tcp, async: true, tcp: {listen: '%s'}%s}}, targets: [%s]}",
		name, address, channel, strings.Join(targets, ", ")))
	return address
}

func (s *site) saveYAML(text string) {
	s.t.Helper()
	m, err := generate.Parse([]byte(text))
	s.must(err)
	_, err = s.API.Call(s.t.Context(), integrationapi.SaveIntegration, wire.WithBody(integrationapi.SaveRequest{Model: m}))
	s.must(err)
	s.name = m.Name
}

// edit opens the integration, and saves it after a change.
func (s *site) edit(change func(in *integrationapi.SaveRequest)) (integrationapi.Saved, error) {
	s.t.Helper()
	opened := kittest.Must(s.API.Call(s.t.Context(), integrationapi.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	in := integrationapi.SaveRequest{Model: opened.Model, Base: opened.Base}
	change(&in)
	return s.API.Call(s.t.Context(), integrationapi.SaveIntegration, wire.WithBody(in))
}

// queueIs waits for a target's state and its numbers of waiting, delivered and rejected messages.
func (s *site) queueIs(target, want string) {
	s.t.Helper()
	s.becomes("the queue of "+target, want, func() (any, error) {
		for _, q := range s.summary().Queues {
			if q.Target == target {
				return fmt.Sprint(q.State, " ", q.Waiting, q.Delivered, q.Rejected), nil
			}
		}
		return "none", nil
	})
}

func (s *site) controlQueue(op wire.Op[integrationapi.QueueInput, wire.None], queue string) {
	s.t.Helper()
	_, err := s.API.Call(s.t.Context(), op, integrationapi.QueueInput{Name: s.name, Queue: queue})
	s.must(err)
}

// failedIn waits for the only unresolved message of a queue.
func (s *site) failedIn(queue string) string {
	s.t.Helper()
	inQueue := *s
	inQueue.name += ".queue." + queue
	return inQueue.deadLetter()
}

func rejectsSecond(message string) string {
	if message == queuedMessage(2) {
		return "AE"
	}
	return "AA"
}

func TestQueuesOfTargets(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("one receiver is down", queueOutage)
	s.sub("rejections", queueRejections)
	s.sub("no acknowledgement", queueUnknownOutcome)
	s.sub("settled correction", func(s *site) { queueUnknownCorrection(s, "settled", "1 2* 3") })
	s.sub("released correction", func(s *site) { queueUnknownCorrection(s, "released", "1 2* 2* 3") })
	s.sub("resend after a correction", queueResendAfterCorrection)
	s.sub("pause during a correction", queuePausesDuringCorrection)
	s.sub("corrected record", correctedRecordIsUnconfirmed)
	s.sub("redirected backlog", queueRedirected)
	s.sub("changes with a backlog", queueChanges)
	s.sub("full queue and rate limit", queueLimits)
	s.sub("HTTP and hidden content", queueRequests)
}

func queueOutage(s *site) {
	lab, ris, billing := s.newQueueReceiver("lab", ""), s.newQueueReceiver("ris", ""), s.newQueueReceiver("billing", "")
	ris.listen(s)
	billing.listen(s)
	s.feed(s.route("outage", "", "lab", "ris", "billing"), 1, 30)
	all := numbered(30, "%d", " ")
	s.receives("ris", ris, all)
	s.receives("billing", billing, all)
	s.queueIs("lab", "blocked 30 0 0")
	summary := s.summary()
	s.equal("service, sources and written", []any{summary.Service, len(summary.Sources), summary.Total.Written}, "[outage.run 1 30]")
	s.becomes("a finding about the receiver", "true", func() (any, error) {
		_, body := admin(s.t, s.Node, "status", nil)
		return strings.Contains(body, "Connection lab is down"), nil
	})

	s.controlQueue(integrationapi.PauseTargetQueue, "ris")
	s.must(s.API.Do(s.t.Context(), integrationapi.PauseIntegration, wire.Name{Name: s.name}))
	s.queueIs("billing", "paused 0 30 0")
	s.must(s.API.Do(s.t.Context(), integrationapi.ResumeIntegration, wire.Name{Name: s.name}))
	s.queueIs("billing", "active 0 30 0")
	s.queueIs("ris", "paused 0 30 0")
	lab.listen(s)
	s.receives("lab", lab, all)
}

func queueRejections(s *site) {
	skips, stops := s.newQueueReceiver("skips", ""), s.newQueueReceiver("stops", "")
	for _, r := range []*queueReceiver{skips, stops} {
		r.reply = rejectsSecond
		r.listen(s)
	}
	s.feed(s.route("rejections", "", "skips", "stops, on_reject: stop"), 1, 4)
	s.receives("continue", skips, "1 3 4")
	s.queueIs("skips", "active 0 3 1")
	s.queueIs("stops", "stopped 2 1 1")
	_, todo := admin(s.t, s.Node, "todo", nil)
	kittest.WantText(s.t, todo, "rejections.queue.skips", "rejections.queue.stops", `"action":"correct"`)
	first, rest, _ := strings.Cut(todo, `"reason":"queue_stopped"`)
	s.equal("only the stopped queue says so, and is first", []any{strings.Count(first, `"subject"`), strings.Contains(first, "queue.stops"), strings.Contains(rest, "queue_stopped")}, "[1 true false]")
	overtaken := s.resendOne(messageapi.Resend{IDs: []string{s.failedIn("skips")}, DryRun: true})
	kittest.WantText(s.t, overtaken.Warning, "later input has written records")

	id := s.failedIn("stops")
	s.equal("the warning for a stopped receiver", s.resendOne(messageapi.Resend{IDs: []string{id}, DryRun: true}).Warning, "")
	again, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}}))
	s.must(err)
	kittest.WantText(s.t, again.Items[0].Error, "unknown ward")
	editable, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Edit: true, DryRun: true}))
	s.must(err)
	s.receives("after a failed resend", stops, "1")
	s.resend(id, strings.Replace(editable.Items[0].Editable.Text, `"Jo"`, `"Joe"`, 1))
	s.receives("stop", stops, "1 2* 3 4")
	s.equal("the correction", stops.accepted[1], strings.Replace(queuedMessage(2), "^Jo|", "^Joe|", 1))
	s.receives("the other receiver", skips, "1 3 4")
}

func queueUnknownOutcome(s *site) {
	silent, other := s.newQueueReceiver("silent", ""), s.newQueueReceiver("other", "")
	silent.reply = func(message string) string { return strings.TrimPrefix(rejectsSecond(message), "AE") }
	silent.listen(s)
	other.listen(s)
	s.feed(s.route("unknown", "", "silent, hl7: {on_no_ack: wait}", "other"), 1, 4)
	s.receives("other", other, "1 2 3 4")
	s.queueIs("silent", "stopped 2 1 1")
	id := s.failedIn("silent")
	correction := strings.Replace(s.tryResend(id, messageapi.Resend{Edit: true, DryRun: true}).Editable.Text, `"Jo"`, `"Joe"`, 1)
	kittest.WantText(s.t, s.tryResend(id, messageapi.Resend{Input: &correction}).Error, "settle or release")
	s.receives("before the decision", silent, "1 2")
	lost, err := s.API.Call(s.t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true})
	if err != nil || len(lost.Items) != 1 {
		s.t.Fatalf("got the unknown outcomes %+v, %v; want one", lost, err)
	}
	_, err = s.API.Call(s.t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: lost.Items[0].Key}))
	s.must(err)
	s.receives("after the decision", silent, "1 2 3 4")
}

// The receiver rejects the original, and stores the correction without an acknowledgement. It accepts whatever follows.
func queueUnknownCorrection(s *site, decision, want string) {
	r := s.plannedReceiver(decision, "AA", "AE", "")
	s.feed(s.route(decision, "", decision+", on_reject: stop, hl7: {on_no_ack: wait}"), 1, 3)
	s.queueIs(decision, "stopped 1 1 1")
	id := s.failedIn(decision)
	original := s.tryResend(id, messageapi.Resend{Edit: true, DryRun: true}).Editable.Text
	for _, name := range []string{`"Joe"`, `"Jim"`} { // the second correction is not sent
		correction := strings.Replace(original, `"Jo"`, name, 1)
		kittest.WantText(s.t, s.tryResend(id, messageapi.Resend{Input: &correction}).Error, "settle or release")
	}
	decide := outcomeapi.SettleOnce
	if decision == "released" {
		decide = outcomeapi.ReleaseOnce
	}
	decided, err := s.API.Call(s.t.Context(), decide, wire.WithBody(s.unknownOn(decision)))
	if err != nil || len(decided.Resent) != 1 || decided.Resent[0].Outcome != "done" {
		s.t.Fatalf("the decision returned %+v, %v; want one resolved message", decided, err)
	}
	s.receives("after the decision", r, want)
	s.equal("the last copy", r.accepted[len(r.accepted)-2], strings.Replace(queuedMessage(2), "^Jo|", "^Joe|", 1))
}

func queueChanges(s *site) {
	ctx := s.t.Context()
	first, second := s.newQueueReceiver("first", ""), s.newQueueReceiver("second", "")
	address := s.route("changes", "", "first", "second")
	s.feed(address, 1, 3)
	s.queueIs("second", "blocked 3 0 0")
	unchanged, err := s.edit(func(*integrationapi.SaveRequest) {})
	s.equal("changes of an unchanged model", []any{len(unchanged.Changes), err}, "[0 <nil>]")

	_, err = s.edit(func(in *integrationapi.SaveRequest) { in.Model.Targets[0].Queue = new(false) })
	kittest.WantProblem(s.t, err, http.StatusConflict, "3 waiting messages")
	_, err = s.edit(func(in *integrationapi.SaveRequest) { in.Model.Targets = in.Model.Targets[1:] })
	kittest.WantProblem(s.t, err, http.StatusConflict, "changes.queue.first")
	kittest.WantProblem(s.t, s.API.Do(ctx, integrationapi.DeleteIntegration, wire.WithNameAndBody(s.name, integrationapi.DeleteRequest{})), http.StatusConflict, "6 waiting messages")
	_, err = s.edit(func(in *integrationapi.SaveRequest) { in.Model.Targets[0].Name = "renamed" })
	s.must(err)
	s.feed(address, 4, 5)
	first.listen(s)
	s.receives("after the rename", first, "1 2 3 4 5")
	s.queueIs("renamed", "active 0 5 0")

	_, err = s.edit(func(in *integrationapi.SaveRequest) { in.Model.Targets = in.Model.Targets[1:] })
	s.must(err)
	project, err := s.API.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{Definition: []string{"channel/changes"}})
	s.must(err)
	kittest.WantText(s.t, fmt.Sprint(project.Definitions), "{channel changes.queue.second ", "{outgoing second ")
	second.listen(s)
	s.receives("the remaining receiver", second, "1 2 3 4 5")
	s.queueIs("second", "active 0 5 0")
	deletion := kittest.Must(s.API.Call(ctx, integrationapi.DeleteIntegration, wire.WithNameAndBody(s.name, integrationapi.DeleteRequest{})))(s.t)
	s.equal("deleted", deletion.Deleted, "[channel/changes channel/changes.queue.second service/changes.run service/changes.queue.second]")
}

func queueRedirected(s *site) {
	s.newQueueReceiver("former", "")
	s.newQueueReceiver("latter", "")
	s.newQueueReceiver("steady", "")
	s.feed(s.route("redirected", "", "former", "steady"), 1, 2)
	s.queueIs("former", "blocked 2 0 0")
	s.queueIs("steady", "blocked 2 0 0")
	opened := kittest.Must(s.API.Call(s.t.Context(), integrationapi.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	opened.Model.Targets[0].Connection = "latter"
	changed := api.NewPackage(s.name, nil)
	for name, text := range generate.Generate(opened.Model).Files {
		changed.Files[name] = api.NewFile([]byte(text))
	}
	plan, err := s.API.Call(s.t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Packages: []api.Package{changed}}))
	s.must(err)
	warnings := fmt.Sprint(plan.Packages[0].Warnings)
	kittest.WantText(s.t, warnings, "2 waiting messages for connection former to connection latter")
	s.equal("warnings about backlogs", strings.Count(warnings, "waiting messages"), 1)
}

func queueLimits(s *site) {
	full, paced := s.newQueueReceiver("full", ""), s.newQueueReceiver("paced", ", rate_limit: {requests: 10}")
	paced.listen(s)
	s.feed(s.route("limits", "", "paced", "full, queue_channel: {topic: {max_messages: 3}}"), 1, 6)
	s.becomes("the source's cause", "topic_unavailable", func() (any, error) { return causeCode(s.summary()), nil })
	s.receives("while a queue is full", paced, "1 2 3 4")
	full.listen(s)
	s.receives("full", full, "1 2 3 4 5 6")
	s.receives("paced", paced, "1 2 3 4 5 6")
	if took := paced.arrivals[3].Sub(paced.arrivals[0]); took < 200*time.Millisecond {
		s.t.Errorf("four messages arrived within %s; want about 100ms between them", took)
	}
}

func causeCode(of integrationapi.Summary) string {
	if of.Cause == nil {
		return ""
	}
	return of.Cause.Code
}

func queueRequests(s *site) {
	var mu sync.Mutex
	var bodies, keys []string
	s.serve("shop", "", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		if r.Method != http.MethodPost {
			return
		}
		bodies, keys = append(bodies, string(body)), append(keys, r.Header.Get("Idempotency-Key"))
		if len(bodies) == 1 {
			w.WriteHeader(http.StatusInternalServerError)
		} else if strings.Contains(string(body), "DE02") {
			w.WriteHeader(http.StatusUnprocessableEntity)
		}
	})
	s.saveYAML(`{name: requests, source: {channel: {async: true, messages: {redact: [iban]}}}, targets: [{name: shop, connection: shop, http: {method: POST},
		queue: true, queue_channel: {backoff: 10ms}, fields: [{to: json.account, value: iban}, {to: json.sum, value: sum, type: decimal}]}]}`)
	s.post(`[{"iban":"DE01","sum":12345678901234567890.25},{"iban":"DE02","sum":2},{"iban":"DE03","sum":3}]`)
	s.queueIs("shop", "active 0 2 1")
	long := `{"account":"DE01","sum":12345678901234567890.25}`
	s.equal("requests", bodies, []string{long, long, `{"account":"DE02","sum":2}`, `{"account":"DE03","sum":3}`})
	s.equal("distinct idempotency keys", len(slices.Compact(keys)), 3)
	id := s.failedIn("shop")
	for _, path := range []string{"messages?unresolved=true", "messages/" + id + "/content"} {
		status, body := admin(s.t, s.Node, path, nil)
		if status != http.StatusOK || strings.Contains(body, "DE02") {
			s.t.Errorf("%s: got %d %s; want the message without the redacted value", path, status, body)
		}
	}
}

// The node is killed while one receiver is down and another has not acknowledged. Only that message is repeated.
func TestQueuesOfAKilledNode(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	testkit.NoRerun(t)
	dir, binary := testkit.DataDir(t), kittest.Binary(t)
	up := func() (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
	}
	process, s := up()
	down, busy := s.newQueueReceiver("down", ""), s.newQueueReceiver("busy", "")
	var killed atomic.Bool
	fed := make(chan struct{})
	busy.reply = func(message string) string {
		if message == queuedMessage(25) && !killed.Load() {
			<-fed
			process.Kill()
			killed.Store(true)
		}
		return "AA"
	}
	busy.listen(s)
	s.feed(s.route("killed", "", "down", "busy"), 1, 60)
	close(fed)
	testkit.Eventually(t, "the node is killed", killed.Load)

	_, s = up()
	down.listen(s)
	all := numbered(60, "%d", " ")
	s.receives("down", down, all)
	s.receives("busy", busy, strings.Replace(all, " 25 ", " 25 25 ", 1))
}

// A node that stops a queue releases its lease, and no other node may continue with the next message.
func TestStoppedQueueOnThreeNodes(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Chaos)
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
	nodes := []*nodetest.Node{s.Node}
	for _, name := range []string{"second", "third"} {
		nodes = append(nodes, nodetest.Join(t, name, s.JoinToken(joinapi.CreateJoinToken{}).Token))
	}
	kittest.AwaitMembers(t, nodes...)
	strict, other := s.newQueueReceiver("strict", ""), s.newQueueReceiver("other", "")
	strict.reply = func(message string) string {
		if strings.HasSuffix(controlID(message), "5") {
			return "AE"
		}
		return "AA"
	}
	strict.listen(s)
	other.listen(s)
	s.feed(s.route("cluster", ", nodes: one", "strict, on_reject: stop", "other"), 1, 30)
	s.receives("other", other, numbered(30, "%d", " "))
	var want []string
	for n := 1; n <= 30; n++ {
		if n%10 != 5 {
			want = append(want, fmt.Sprint(n))
			continue
		}
		s.queueIs("strict", fmt.Sprint("stopped ", 30-n, len(want), 1))
		s.equal("before the discard", strict, strings.Join(want, " "))
		_, err := s.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{s.failedIn("strict")}}))
		s.must(err)
	}
	s.receives("strict", strict, strings.Join(want, " "))
}
