package integration_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
)

// plannedReceiver sends the replies in order, and then AA. It stores a message whose reply is empty without an acknowledgement.
func (s *site) plannedReceiver(name string, replies ...string) *queueReceiver {
	r := s.newQueueReceiver(name, "")
	var calls atomic.Int32
	r.reply = func(string) string {
		if i := int(calls.Add(1)) - 1; i < len(replies) {
			return replies[i]
		}
		return "AA"
	}
	r.listen(s)
	return r
}

// unknownOn returns a decision about a connection's unknown outcome.
func (s *site) unknownOn(connection string) outcomeapi.OnceDecision {
	s.t.Helper()
	lost, err := s.API.Call(s.t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true})
	s.must(err)
	own := slices.IndexFunc(lost.Items, func(o outcomeapi.OnceRecord) bool { return o.Connection == connection })
	if own < 0 {
		s.t.Fatalf("got the unknown outcomes %+v; want one of %s", lost, connection)
	}
	return outcomeapi.OnceDecision{Key: lost.Items[own].Key, Version: lost.Items[own].Version}
}

// correctName resends a message with another first name.
func (s *site) correctName(id string) messageapi.Resent {
	s.t.Helper()
	original := s.tryResend(id, messageapi.Resend{Edit: true, DryRun: true}).Editable.Text
	return s.tryResend(id, messageapi.Resend{Input: new(strings.NewReplacer(`"Jo"`, `"Joe"`, "^Jo|", "^Joe|", "\r", "\n").Replace(original))})
}

func queueResendAfterCorrection(s *site) {
	r := s.plannedReceiver("guarded", "AA", "AE", "AE", "AE", "")
	s.feed(s.route("guarded", "", "guarded, hl7: {on_no_ack: wait}"), 1, 2)
	id := s.failedIn("guarded")
	kittest.WantText(s.t, s.correctName(id).Error, "unknown ward")
	kittest.WantText(s.t, s.tryResend(id, messageapi.Resend{}).Error, "unknown ward") // the receiver has no correction
	kittest.WantText(s.t, s.correctName(id).Error, "settle or release")
	s.queueIs("guarded", "stopped 0 1 1")
	kittest.WantText(s.t, s.tryResend(id, messageapi.Resend{}).Error, "the original was not resent")
	decision := s.unknownOn("guarded")
	decision.NoResend = true
	_, err := s.API.Call(s.t.Context(), outcomeapi.SettleOnce, wire.WithBody(decision))
	s.must(err)
	kittest.WantText(s.t, s.tryResend(id, messageapi.Resend{}).Error, "the original was not resent")
	s.equal("the same correction", s.correctName(id).Outcome, "done")
	s.receives("the receiver", r, "1 2*")
}

// A crash leaves what is stored while the receiver has yet to respond.
func queuePausesDuringCorrection(s *site) {
	r, replies := s.newQueueReceiver("pausing", ", timeout: 10m"), make(chan string, 1)
	defer close(replies)
	r.reply = func(string) string { return <-replies }
	r.listen(s)
	replies <- "AE"
	s.feed(s.route("pausing", "", "pausing, hl7: {on_no_ack: wait}"), 1, 1)
	id := s.failedIn("pausing")
	correction := strings.Replace(s.tryResend(id, messageapi.Resend{Edit: true, DryRun: true}).Editable.Text, `"Jo"`, `"Joe"`, 1)
	ended := make(chan error, 1)
	go func() {
		_, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Input: &correction}))
		ended <- err
	}()
	s.queueIs("pausing", "stopped 0 0 1")
	replies <- "AE"
	s.must(<-ended)
	s.queueIs("pausing", "active 0 0 1")
}

// The target has no queue. The correction of the whole message leaves a rejected record, whose correction is lost too.
func correctedRecordIsUnconfirmed(s *site) {
	r, address := s.plannedReceiver("direct", "AE", "", "AE", ""), testkit.Address(s.t)
	s.saveYAML(fmt.Sprintf("{name: direct, source: {format: hl7, channel: {transport: tcp, async: true, tcp: {listen: '%s'}}}, "+
		"targets: [{name: direct, connection: direct, hl7: {on_no_ack: wait}}]}", address))
	s.feed(address, 1, 1)
	kittest.WantText(s.t, s.correctName(s.deadLetter()).Warning, "has not confirmed")
	release := func() {
		_, err := s.API.Call(s.t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(s.unknownOn("direct")))
		s.must(err)
	}
	release()

	id := s.deadLetter()
	record := s.tryResend(id, messageapi.Resend{Edit: true, DryRun: true}).Editable.Text
	kittest.WantText(s.t, s.tryResend(id, messageapi.Resend{Input: new(strings.Replace(record, `"Joe"`, `"Jim"`, 1))}).Error, "settle or release")
	kittest.WantText(s.t, s.tryResend(id, messageapi.Resend{}).Error, "the original was not resent")
	release()
	s.receives("the receiver", r, "1* 1* 1*")
	named := func(name string) string { return strings.Replace(queuedMessage(1), "^Jo|", "^"+name+"|", 1) }
	s.equal("the messages", r.accepted, []string{named("Joe"), named("Jim"), named("Jim")})
}
