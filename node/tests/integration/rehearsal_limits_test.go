package integration_test

import (
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/rehearsalapi"
)

func TestRehearsalWithHiddenValues(t *testing.T) {
	t.Parallel()
	const code = `import { service } from "@signalbox/sdk";
export const greet = service({ name: "greet", handle: (ctx) => ({ text: "hello" }) });`
	s := newSiteWith(t, nodetest.Options{})
	s.Deploy("greetings", code)
	s.Apply(`{kind: channel, name: greet, spec: {method: POST, path: /greet, service: greet, messages: {samples: 1, redact: [iban]}}}`)
	testkit.Eventually(t, "the channel responds", func() bool {
		return s.Do(http.MethodPost, "/greet", "{}", "Content-Type", "application/json", "X-Session-Id", "aB1").Status == http.StatusOK
	})
	returning := func(fields string) rehearsalapi.Request {
		return packageChange("greetings", strings.Replace(code, `text: "hello"`, fields, 1))
	}

	r := s.awaitSamples(returning(`text: "hel" + "lo"`), "greet", 1)
	s.wantRehearsal(r, rehearsalapi.VerdictEqual, rehearsalapi.Counts{Equal: 1})

	r = s.rehearse(returning(`text: ctx.http?.headers["x-session-id"] === "aB1" ? "hi" : "hello"`))
	s.wantRehearsal(r, rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 1}, rehearsalapi.ReasonRedacted)

	s.Apply(`{kind: variable, name: header, spec: {value: X-Session-Id}}`)
	r = s.rehearse(returning(`text: "hel" + "lo"`))
	s.wantRehearsal(r, rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 1}, rehearsalapi.ReasonRedacted)
	s.Apply(`{kind: variable, name: header, spec: {value: X-Tenant}}`)

	r = s.rehearse(returning(`text: "hello", iban: "DE-123"`))
	s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Different: 1})
	if shown := kittest.JSON(t, r); strings.Contains(shown, "DE-123") {
		t.Errorf("got %s; want the value to be redacted", shown)
	}

	r = s.rehearse(returning(`text: "PRIVATE"`))
	kittest.WantText(t, kittest.JSON(t, r), "PRIVATE")
	s.Apply(`{kind: channel, name: greet, spec: {method: POST, path: /greet, service: greet, messages: {content: none}}}`)
	testkit.Eventually(t, "the example is hidden", func() bool {
		return !strings.Contains(kittest.JSON(t, showRehearsal(t, s.API, r.ID)), "PRIVATE")
	})
}

func TestRehearsalOfAnXMLResponse(t *testing.T) {
	t.Parallel()
	const code = `import { service } from "@signalbox/sdk";
export const pair = service({ name: "pair", handle: () => ({ a: 1, b: 2 }) });`
	const channel = "{kind: channel, name: pair, spec: {method: POST, path: /pair, service: pair, answer: xml, messages: {samples: 1}"
	s := newSiteWith(t, nodetest.Options{})
	s.Deploy("pairs", code)
	s.Apply(channel + "}}")
	s.sendTo(s.Node, "/pair", "{}")

	r := s.awaitSamples(packageChange("pairs", strings.Replace(code, "a: 1, b: 2", "b: 2, a: 1", 1)), "pair", 1)
	s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Different: 1})

	r = s.rehearse(definitionChange(channel + ", xml: {root: other}}}"))
	s.wantRehearsal(r, rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 1}, rehearsalapi.ReasonSetting)
}

func TestRehearsalOfAnotherDestination(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{})
	s.connectPartner()
	s.Deploy("relay", `import { service } from "@signalbox/sdk";
export const relay = service({ name: "relay", handle: (ctx) => ctx.conn.http("api").post("/orders").status });`)
	const channel = "{kind: channel, name: relay, spec: {method: POST, path: /relay, service: relay, messages: {samples: 1}"
	s.Apply(channel + "}}")
	s.sendTo(s.Node, "/relay", "{}")
	for _, change := range []string{`{kind: outgoing, name: api, spec: {url: "http://other.example"}}`, channel + ", async: true}}"} {
		r := s.awaitSamples(definitionChange(change), "relay", 1)
		s.wantRehearsal(r, rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 1}, rehearsalapi.ReasonSetting)
	}
}
