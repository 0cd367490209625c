package readings

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// receive stores a broker's message, and reports whether it was accepted.
func (r *rig) receive(payload, receipt string) bool {
	m := &Message{Topic: "plant/a", Payload: []byte(payload), Size: len(payload), Meta: map[string]any{"topic": "plant/a"}}
	return r.buffer.Store(m, receipt)
}

// payloads processes all complete messages.
func (r *rig) payloads() (all []string) {
	for d := r.pop(); d != nil; d = r.pop() {
		all = append(all, string(d.Body))
		r.settle(d, connector.Done)
	}
	return all
}

func (r *rig) wantReceipts(want ...string) {
	r.t.Helper()
	if got := slices.Sorted(maps.Keys(r.buffer.Receipts())); !slices.Equal(got, want) {
		r.t.Errorf("got the receipts %q, want %q", got, want)
	}
}

func TestMessagesSurviveACrashAndARename(t *testing.T) {
	r := newRigOf(t, "mqtt", "disk")
	r.name = "before"
	r.start()
	sent := []string{`{"a": 1}`, "", "\n\xff\x00\n", "{"}
	for _, payload := range sent {
		r.receive(payload, "")
	}
	id := r.pop().ID
	r.name = "after"
	r.crash()
	if d := r.pop(); d.ID != id || d.Key != "plant/a" || !d.Redelivered || !d.WaitsForever {
		t.Errorf("got %+v, want a redelivery of %s", d, id)
	}
	r.start()
	if got := r.payloads(); !slices.Equal(got, sent) {
		t.Errorf("got %q, want %q", got, sent)
	}
}

func TestReceiptsLastUntilTheSync(t *testing.T) {
	r := newRigOf(t, "mqtt", "disk")
	r.receive("1", "one")
	r.must(r.buffer.Sync())
	r.receive("2", "two")
	r.crash()
	r.wantReceipts("two")
	r.buffer.ForgetReceipts()
	r.crash()
	r.wantReceipts()
}

// After its acknowledgement, a receipt could discard a new message with the same packet ID and payload.
func TestOnlyProcessedMessagesNeedNoSync(t *testing.T) {
	r := newRigOf(t, "mqtt", "disk")
	r.receive("1", "one")
	r.receive("2", "two")
	r.settle(r.pop(), connector.Done)
	r.pop()
	r.wantReceipts("one", "two")
	if first, second := r.buffer.ReleaseReceipt("one"), r.buffer.ReleaseReceipt("two"); !first || second {
		t.Errorf("got %t for the processed message and %t for the one in flight", first, second)
	}
	r.wantReceipts("two")
	r.crash()
	r.wantReceipts("two")
}

func TestFileOfAnEarlierReleaseIsUsed(t *testing.T) {
	r := newRig(t, "disk")
	r.read(1)
	r.must(r.buffer.file.conn.Exec("DROP TABLE receipt"))
	r.transport = "mqtt"
	r.crash()
	r.receive("new", "receipt")
	if got := r.payloads(); len(got) != 2 || !strings.Contains(got[0], `"number":1`) || got[1] != "new" {
		t.Errorf("got %q, want the reading and the message", got)
	}
}

func TestMessagesNeverWaitInMemory(t *testing.T) {
	r := newRigOf(t, "mqtt", "disk")
	r.diskFull = true
	if r.receive("1", "one") || !r.status().Full || r.status().Waiting != 0 {
		t.Errorf("a full disk has accepted a message: %+v", r.status())
	}
	r.wantReceipts()
	r.diskFull = false
	r.store.maintain()
	r.receive("1", "one")
	if got := r.payloads(); !slices.Equal(got, []string{"1"}) || len(r.status().Gaps) > 0 {
		t.Errorf("got %q and the gaps %v", got, r.status().Gaps)
	}
}

func TestBatchesOfMessages(t *testing.T) {
	r := newRigOf(t, "mqtt", "disk")
	r.rules.Batch, r.maxBody = odb.Duration(time.Hour), 1000
	r.start()
	sent := []string{`{"n":12345678901234567890}`, "on", "", strings.Repeat("\xff", 300), strings.Repeat("\x01", 100)}
	for _, payload := range sent {
		r.receive(payload, "")
	}
	r.start()
	var got []string
	batches := r.payloads()
	for _, body := range batches {
		var batch struct {
			Readings []struct {
				MQTT   struct{ Topic string }
				JSON   json.RawMessage
				Text   string
				Base64 []byte
			}
		}
		r.must(json.Unmarshal([]byte(body), &batch))
		for _, item := range batch.Readings {
			got = append(got, string(item.JSON)+item.Text+string(item.Base64))
			if item.MQTT.Topic != "plant/a" || len(body) > int(r.maxBody) {
				t.Errorf("got the batch %s", body)
			}
		}
	}
	if !slices.Equal(got, sent) || len(batches) >= len(sent) {
		t.Errorf("got %q in %d batches, want %q", got, len(batches), sent)
	}
}

func TestOmittedPayloadIsNeverDelivered(t *testing.T) {
	for _, batch := range []time.Duration{0, time.Hour} {
		r := newRigOf(t, "mqtt", "disk")
		r.rules.Batch = odb.Duration(batch)
		r.start()
		r.receive("1", "")
		r.buffer.Store(&Message{Topic: "plant/a", Size: 2000}, "")
		r.receive("2", "")
		r.start()
		if first, second, third := r.pop(), r.pop(), r.pop(); first.Fault != nil || second.Fault == nil || third.Fault != nil {
			t.Errorf("batch %s: got the faults %v, %v and %v, want only the second", batch, first.Fault, second.Fault, third.Fault)
		}
	}
}

func TestPossibleGaps(t *testing.T) {
	for name, tc := range map[string]struct {
		away  time.Duration // without a session
		flow  Flow          // then, every second
		lasts int
		cause string
	}{
		"short stall":                     {0, Flow{WindowFull: true}, 5, ""},
		"long stall":                      {0, Flow{WindowFull: true}, 30, causeWindow},
		"restart":                         {5 * time.Second, Flow{Received: 500}, 1, ""},
		"takeover with few messages":      {20 * time.Second, Flow{Received: 50}, 1, ""},
		"takeover with a backlog":         {20 * time.Second, Flow{Received: 500}, 1, causeNotConsuming},
		"long interruption without trace": {5 * time.Minute, Flow{}, 1, causeNotConsuming},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRigOf(t, "mqtt", "memory")
			r.Close()
			from := r.clock
			r.clock = r.clock.Add(tc.away)
			to := r.clock
			r.start()
			for range tc.lasts {
				r.clock = r.clock.Add(time.Second)
				r.buffer.observeFlow(tc.flow)
			}
			r.buffer.observeFlow(Flow{})
			if tc.cause == causeWindow {
				from, to = from.Add(-time.Second), r.clock
			}
			r.store.save()
			r.crash() // the node is back within a minute
			if gaps := r.status().Gaps; tc.cause == "" && len(gaps) > 0 || tc.cause != "" && (len(gaps) == 0 || !gaps[0].Possible) {
				t.Fatalf("got the gaps %v, want the cause %q", gaps, tc.cause)
			}
			if tc.cause != "" {
				r.wantGap(tc.cause, from, to)
			}
		})
	}
}

func TestStandbyReportsNoGapOfABroker(t *testing.T) {
	r := newRigOf(t, "mqtt", "memory")
	r.Close()
	r.buffer.LeaseLost()
	r.clock = r.clock.Add(time.Hour)
	r.buffer.Standby(r.clock)
	renewed := r.clock
	r.clock = r.clock.Add(2 * time.Minute)
	r.start()
	r.wantGap(causeTakeover, renewed, r.clock)
}

func TestMoveFromNamedNode(t *testing.T) {
	for name, up := range map[string]bool{"running": true, "failed": false} {
		t.Run(name, func(t *testing.T) {
			r := newRigOf(t, "mqtt", "disk")
			r.Close()
			r.clock = r.clock.Add(time.Hour)
			r.buffer.FollowNamedNode(true)
			seen := r.clock
			for range 77 {
				r.clock = r.clock.Add(time.Second)
				r.buffer.FollowNamedNode(up)
			}
			r.store.close() // a rescue restarts the node
			r.boot()
			r.buffer.observeFlow(Flow{Received: 1000})
			if !up {
				r.wantGap(causeNodeDown, seen.Add(-detectionDelay), r.clock)
			} else if gaps := r.status().Gaps; len(gaps) > 0 {
				t.Errorf("got the gaps %v, want none", gaps)
			}
		})
	}
}
