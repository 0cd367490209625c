//go:build unix

package operations_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// beforeSafeDefaults is the last release with the former defaults.
const beforeSafeDefaults = "8f45da4"

// formerDefinitions follow that release's manual. Each relies on a former default, or sets a retired field.
const formerDefinitions = `
kind: security
name: hook
spec: {type: hmac, hmac: {scheme: github, secret: a-shared-secret}}
---
kind: security
name: tokens
spec: {type: jwt, algorithms: [HS256], secret: 0123456789abcdef0123456789abcdef}
---
kind: channel
name: hook
spec: {method: POST, path: /hook, service: signalbox.echo, security: [hook]}
---
kind: outgoing
name: erp
spec: {url: "http://127.0.0.1:1", extend_timeout: true, wait_throttled: true, ping_every: 0s, enabled: false}
---
kind: outgoing
name: broker
spec: {type: mqtt, host: 127.0.0.1, port: 1, enabled: false}
---
kind: channel
name: sensors
spec: {transport: mqtt, connection: broker, mqtt: {topics: [a]}, service: signalbox.echo, enabled: false}
---
kind: job
name: weekdays
spec: {service: signalbox.echo, cron: "0 0 10 ? * 2-6", enabled: false}
`

func applyText(t *testing.T, c *client.Client, text string) (revisionapi.Applied, error) {
	t.Helper()
	return c.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "all.yaml", Text: text}}}))
}

// settingsToReview returns the to-do items of the kind setting, as SUBJECT:REASON.
func settingsToReview(t *testing.T, c *client.Client) string {
	t.Helper()
	var all []string
	for _, item := range kittest.Must(c.Call(t.Context(), todoapi.ListTodo, wire.None{}))(t).Items {
		if item.Kind == todoapi.KindSetting {
			all = append(all, item.Subject+":"+item.Reason)
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func awaitSettings(t *testing.T, c *client.Client, want string) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		if got := settingsToReview(t, c); got != want {
			return fmt.Errorf("the to-do list has the settings %q, want %q", got, want)
		}
		return nil
	})
}

// mergesParameters reports whether an unsigned parameter reaches the input of the channel hook's service.
func mergesParameters(t *testing.T, b *nodetest.Box) bool {
	t.Helper()
	body := fmt.Sprintf(`{"order":%q}`, testkit.Address(t))
	signature := hmac.New(sha256.New, []byte("a-shared-secret"))
	signature.Write([]byte(body))
	got := nodetest.Do(t, http.MethodPost, b.Traffic+"/hook?refund=true", body, "Content-Type", "application/json",
		"X-Hub-Signature-256", fmt.Sprintf("sha256=%x", signature.Sum(nil)), "X-GitHub-Delivery", body)
	if got.Status != http.StatusOK {
		t.Fatalf("the webhook got %d: %s", got.Status, got.Body)
	}
	var echo struct{ Input map[string]any }
	kittest.Check(t, json.Unmarshal([]byte(got.Body), &echo))
	if echo.Input["order"] == nil {
		t.Fatalf("the service got %s", got.Body)
	}
	return echo.Input["refund"] != nil
}

func TestFormerDefaultsAcrossAnUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	ctx := t.Context()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, beforeSafeDefaults), Older: true, Nodes: 3, ODB: "replicated", Fixed: true})
	first, last := f.Boxes[0], f.Boxes[2]
	specOn := func(b *nodetest.Box, kind, name string) string {
		return string(kittest.Must(b.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: kind, Name: name}))(t).Spec)
	}
	applyOn := func(b *nodetest.Box, text string) (applied revisionapi.Applied) {
		nodetest.Eventually(t, func() (err error) { // a restart causes an election
			applied, err = applyText(t, b.API, text)
			return err
		})
		return applied
	}
	upgrade := func(b *nodetest.Box) {
		kittest.Check(t, b.Stop())
		b.Start()
	}
	beforeUpgrade := applyOn(first, formerDefinitions).Revision

	f.Upgrade(kittest.Binary(t))
	upgrade(first)
	if again := applyOn(first, formerDefinitions); len(again.Changes) > 0 {
		t.Errorf("the same file changes %+v", again.Changes)
	}
	if !mergesParameters(t, first) {
		t.Error("the first upgraded node has lost the webhook's parameters")
	}
	for i, through := range []*nodetest.Box{first, last} { // an edit through either release retains the old nodes' behavior
		applyOn(through, strings.Replace(formerDefinitions, "ping_every: 0s", fmt.Sprintf("ping_every: 0s, retries: %d", 3+i), 1))
		nodetest.Eventually(t, func() error {
			if spec := specOn(last, "outgoing", "erp"); !strings.Contains(spec, fmt.Sprintf(`"extend_timeout":true,"retries":%d,"wait_throttled":true`, 3+i)) {
				return fmt.Errorf("the old node has %s", spec)
			}
			return nil
		})
	}
	kittest.Must(first.API.Call(ctx, placementapi.FreeStorage, wire.None{}))(t) // with a command that the old replicas can apply
	nodetest.Eventually(t, func() error {
		report, err := first.API.Call(ctx, placementapi.CheckODB, wire.None{})
		equal := func(f odb.Finding) bool { return f.Message == "all 3 replicas are equal" }
		if err == nil && !slices.ContainsFunc(report.Findings, equal) {
			err = fmt.Errorf("the replicas of the two releases are not equal: %+v", report.Findings)
		}
		return err
	})
	_, err := applyText(t, first.API, "kind: job\nname: again\nspec: {service: signalbox.echo, cron: '@daily', lost: again}")
	kittest.WantProblem(t, err, http.StatusUnprocessableEntity, "finish upgrading")

	upgrade(f.Boxes[1])
	upgrade(last)
	const pinned = "hook:unsigned_params sensors:unbuffered_mqtt tokens:any_audience"
	awaitSettings(t, last.API, pinned)
	kittest.WantText(t, specOn(last, "security", "tokens"), `"audience":["*"]`)
	kittest.WantText(t, specOn(last, "job", "weekdays"), "0 0 10 ? * TUE-SAT")
	kittest.WantNoText(t, specOn(last, "outgoing", "erp")+string(kittest.Must(last.API.Export(ctx))(t)), "extend_timeout")
	applyOn(last, formerDefinitions)
	awaitSettings(t, last.API, pinned)
	if !mergesParameters(t, last) {
		t.Error("applying the file has removed the pin")
	}

	review := func(kind, name string, adopt bool) error {
		in := definitionapi.ReviewSettingInput{Kind: kind, Name: name, Body: definitionapi.SettingDecision{Adopt: adopt}}
		_, err := last.API.Call(ctx, definitionapi.ReviewSetting, in)
		return err
	}
	kittest.WantProblem(t, review("security", "tokens", true), http.StatusUnprocessableEntity, "set that field")
	kittest.Check(t, review("security", "tokens", false))
	kittest.Check(t, review("channel", "hook", true))
	kittest.WantProblem(t, review("channel", "hook", false), http.StatusConflict, "no setting to review")
	applyOn(last, formerDefinitions)
	awaitSettings(t, last.API, "sensors:unbuffered_mqtt")
	kittest.WantText(t, specOn(last, "security", "tokens"), `"audience":["*"]`)
	if mergesParameters(t, last) {
		t.Error("an unsigned parameter reaches the service after the safe value was adopted")
	}

	kittest.Must(last.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: beforeUpgrade})))(t)
	awaitSettings(t, last.API, "hook:unsigned_params sensors:unbuffered_mqtt")
	kittest.WantText(t, specOn(last, "security", "tokens"), `"audience":["*"]`)
	if !mergesParameters(t, last) {
		t.Error("the rollback has not restored the webhook's parameters")
	}
}

func TestRulesForNewDefinitions(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	address := testkit.Address(t)
	_, port, _ := strings.Cut(address, ":")
	listener := func(name, listen, more string) string {
		return fmt.Sprintf("kind: channel\nname: %s\nspec: {transport: tcp, body: hl7, service: signalbox.echo, tcp: {listen: %s}%s}\n---\n", name, listen, more)
	}
	const devices = `
kind: outgoing
name: broker
spec: {type: mqtt, host: 127.0.0.1, port: 1, enabled: false}
---
kind: channel
name: sensors
spec: {transport: mqtt, connection: broker, mqtt: {topics: [a]}, service: signalbox.echo}
---
kind: outgoing
name: line
spec: {type: modbus, host: 127.0.0.1, port: 1, modbus: {framing: rtu}, ping_every: 0s}
`
	rejects := func(text, reason string) {
		t.Helper()
		_, err := applyText(t, n.API, text)
		kittest.WantProblem(t, err, http.StatusUnprocessableEntity, reason)
	}
	n.Apply(listener("router", address, "") + devices)
	rejects(listener("store", `":`+port+`"`, ""), "channel router already listens on "+address)
	rejects("kind: job\nname: weekdays\nspec: {service: signalbox.echo, cron: '0 0 10 ? * 2-6'}", "MON-FRI")
	rejects("kind: variable\nname: token\nspec: {value: 'secret:abc'}", "does not encrypt a variable")
	n.Apply(listener("store", address, ", enabled: false"))
	rejects(listener("store", address, ""), "channel router already listens")
	n.Apply(listener("router", address, ", enabled: false") + listener("store", address, ""))

	n.Apply("kind: variable\nname: other\nspec: {value: '" + testkit.Address(t) + "'}\n---\n" + listener("router", "{var: other}", ""))
	variable := kittest.Must(n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "variable", Name: "other"}))(t)
	variable.Spec = fmt.Appendf(nil, `{"value":%q}`, address)
	_, err := n.API.UpdateDefinition(t.Context(), variable, "")
	kittest.WantProblem(t, err, http.StatusUnprocessableEntity, "channel store already listens")

	awaitSettings(t, n.API, "")
	nodetest.Join(t, "second", n.JoinToken(joinapi.CreateJoinToken{}).Token)
	awaitSettings(t, n.API, "line:shared_line sensors:buffer_choice")
	n.Apply(devices) // unchanged
	rejects(strings.Replace(devices, "topics: [a]", "topics: [b]", 1), "readings.buffer=memory")
	rejects(strings.Replace(devices, "ping_every: 0s", "ping_every: 1h", 1), "modbus.serial.node")
	n.Apply(strings.NewReplacer("topics: [a]}", "topics: [b]}, readings: {buffer: disk}", "framing: rtu", "framing: rtu, serial: {node: second}").Replace(devices))
	awaitSettings(t, n.API, "")
}
