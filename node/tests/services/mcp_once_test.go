package services_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
)

func TestMCPRepeatReturnsTheFirstResult(t *testing.T) {
	t.Parallel()
	dsn := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	a := agentOn(t, nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": dsn}}))
	first := a.succeeds("orders_pay", refundOf("1", "a"), "receipt-")
	a.succeeds("orders_pay", `{ "request_id": "a", "no": "\u0031" }`, first.text)
	a.fails("orders_pay", refundOf("2", "a"), "tool.request_id_reused")
	if got := a.wantCalls("refund")[0].body; got != `{"no":"1"}` {
		t.Errorf("the service received %s", got)
	}
	kittest.WantNoText(t, a.bob().succeeds("orders_pay", refundOf("1", "a")).text, first.text)
	a.succeeds("orders_pay", refundOf("1", "b"))
	a.wantCalls("refund refund")

	records := storedRecords(t, dsn)
	if len(records) != 3 {
		t.Errorf("got %d records, want 3", len(records))
	}
	for _, o := range records {
		if !bytes.Contains(o.Answer, []byte(`"encrypted"`)) || bytes.Contains(o.Answer, []byte(`"output"`)) {
			t.Errorf("the result is not encrypted: %s", o.Answer)
		}
	}

	for _, kind := range [][2]string{{"channel", "agents"}, {"security", "ada"}} {
		d := kittest.Must(a.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: kind[0], Name: kind[1]}))(t)
		a.text(a.API.RenameDefinition(t.Context(), d, definitionapi.RenameDefinition{Name: "renamed"}))
	}
	a.text(a.API.Call(t.Context(), keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{})))
	a.awaitResult("orders_pay", refundOf("1", "a"), first.text)
	a.wantCalls("")
}

func TestMCPRepeatOnARecreatedChannel(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	first := a.succeeds("orders_pay", refundOf("1", "a"), "receipt-")
	a.wantCalls("refund")
	a.loseRefund("2")
	a.text(a.API.DeleteDefinition(t.Context(), kittest.Must(a.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "agents"}))(t), ""))
	a.Apply(toolChannel(orderTools, ""))
	a.awaitResult("orders_pay", refundOf("1", "a"), first.text)
	a.fails("orders_pay", refundOf("2", "2"), "tool.outcome_unknown")
	a.wantCalls("")
	if got := a.unknownOutcome(); got.Value != "" || got.Withheld == "" {
		t.Errorf("got %+v; want the arguments from a deleted channel to be withheld", got)
	}
}

func TestMCPInvalidResultRepeatsNoEffect(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Deploy("orders", strings.Replace(toolCode, `input: Order, timeout: "5m",`, `input: Order, output: t.object({ receipt: t.int() }),`, 1))
	for range 2 {
		got := a.fails("orders_pay", refundOf("1", "a"), "tool.invalid_result", "has succeeded")
		kittest.WantText(t, kittest.JSON(t, a.logged(got.cid)), "tool.invalid_result", "/receipt")
	}
	a.wantCalls("refund")
}

func TestMCPSettledResultMustFitTheOutputType(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Deploy("orders", strings.Replace(toolCode, `input: Order, timeout: "5m",`, `input: Order, output: t.object({ receipt: t.string() }),`, 1))
	a.loseRefund("1")
	key := a.unknownOutcome().Key
	_, err := a.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: key, Result: json.RawMessage(`{"receipt":7}`)}))
	kittest.WantText(t, fmt.Sprint(err), "violates the service's output type", "/receipt")
	a.fails("orders_pay", refundOf("1", "1"), "tool.outcome_unknown")
	a.text(a.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: key, Result: json.RawMessage(`{"receipt":"7"}`)})))
	a.succeeds("orders_pay", refundOf("1", "1"), `{"receipt":"7"}`)
	a.wantCalls("")
}

func TestMCPConcurrentRepeats(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	arrived, release := a.hold()
	results := make([]toolResult, 8)
	var wg sync.WaitGroup
	for i := range results {
		wg.Go(func() {
			var err error
			if results[i], err = a.tryCall("orders_pay", refundOf("1", "a")); err != nil {
				t.Error(err)
			}
		})
	}
	<-arrived
	a.fails("orders_pay", refundOf("2", "a"), "tool.request_id_reused")
	release()
	wg.Wait()
	for _, got := range results {
		if got.failed || got.text != results[0].text {
			t.Errorf("got %+v and %+v", results[0], got)
		}
	}
	a.wantCalls("refund")
}

func TestMCPRepeatAfterAFailure(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.fails("orders_pay", `{"no":1,"request_id":"a"}`, "invalid_input")
	a.on("refund", status(http.StatusPaymentRequired))
	a.fails("orders_pay", refundOf("1", "a"), "orders.declined")
	a.succeeds("orders_pay", refundOf("1", "a")) // neither failure had an effect
	a.wantCalls("refund refund")

	a.on("refund", status(http.StatusCreated))
	for range 2 {
		a.fails("orders_pay", refundOf("2", "b"), "orders.unprinted: refunded without a receipt", "already have written")
	}
	a.wantCalls("refund")
}

// unknownOutcome waits for the only tool call whose outcome is unknown.
func (a agent) unknownOutcome() (record outcomeapi.OnceRecord) {
	a.T.Helper()
	testkit.Eventually(a.T, "one outcome is unknown", func() bool {
		list, _ := a.API.Call(a.T.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true})
		if len(list.Items) == 1 {
			record = list.Items[0]
		}
		return record.Key != ""
	})
	return record
}

// loseRefund requests a refund whose response the partner drops.
func (a agent) loseRefund(no string) messageapi.Message {
	a.T.Helper()
	a.on("refund", disconnect)
	got := a.fails("orders_pay", refundOf(no, no), "It may have taken effect")
	kittest.WantNoText(a.T, got.text, "127.0.0.1", "partner")
	a.fails("orders_pay", refundOf(no, no), "tool.outcome_unknown")
	a.wantCalls("refund")
	return a.logged(got.cid)
}

func TestMCPReleasedCallRetainsItsArguments(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.loseRefund("1")
	a.text(a.API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: a.unknownOutcome().Key, NoResend: true})))
	a.fails("orders_pay", refundOf("2", "1"), "tool.request_id_reused")
	a.wantCalls("")
	a.succeeds("orders_pay", refundOf("1", "1"), "receipt-")
	a.wantCalls("refund")
}

func TestMCPUnknownOutcome(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.loseRefund("settled")
	record := a.unknownOutcome()
	kittest.WantText(t, kittest.JSON(t, record), `"service":"orders.pay"`, `"connection":"partner"`, `"request_id"`)
	shown := kittest.Must(a.API.Call(t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true}))(t)
	kittest.WantText(t, shown.Items[0].Value, `"no":"settled"`)
	a.text(a.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: record.Key, Result: json.RawMessage(`{"receipt":"manual"}`)})))
	a.succeeds("orders_pay", refundOf("settled", "settled"), `{"receipt":"manual"}`)
	a.wantCalls("")

	a.loseRefund("released")
	kittest.WantText(t, a.text(a.API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: a.unknownOutcome().Key}))), `"outcome":"done"`)
	a.wantCalls("refund")
	a.succeeds("orders_pay", refundOf("released", "released"), "receipt-")
	a.wantCalls("")
}

// tryResend resends a logged call with both versions of its service, and expects part in each result.
func (a agent) tryResend(m messageapi.Message, part string) {
	a.T.Helper()
	for _, version := range []string{"now", "then"} {
		kittest.WantText(a.T, a.text(a.API.Call(a.T.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}, Version: version, Key: m.ID + version}))), part)
	}
}

func TestMCPResendRepeatsNoEffect(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	done := a.logged(a.succeeds("orders_pay", refundOf("1", "a")).cid)
	a.wantCalls("refund")
	a.tryResend(done, `"outcome":"done"`)
	a.tryResend(a.logged(a.fails("orders_pay", `{"no":"2"}`).cid), "let the agent repeat it")
	a.tryResend(a.logged(a.fails("orders_pay", refundOf("3", "a"), "tool.request_id_reused").cid), `"id"`)
	a.tryResend(a.loseRefund("4"), "was interrupted")
	a.wantCalls("")
}
