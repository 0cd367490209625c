package outcomes

import (
	"context"
	"maps"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

func brokerCall(id, protocol string, meta map[string]any) *service.Call {
	c := delivery()
	c.Input, c.Message.ID, c.Message.Meta = []byte("5"), id, map[string]any{protocol: meta}
	return c
}

func mqttCall(again bool) *service.Call {
	return brokerCall(odb.NewID(), "mqtt", map[string]any{"topic": "dose", "duplicate": again})
}

func resendOf(c *service.Call) *service.Call {
	return &service.Call{CID: odb.NewID(), RepeatID: c.CID, Service: c.Service, Input: c.Input, Message: c.Message}
}

// device counts the writes by address.
type device map[string]int

// run writes to a, b and c, unless the node crashes while it writes to crashAt.
func (d device) run(ctx context.Context, s *Store, c *service.Call, crashAt string) {
	tracker := s.Track(c)
	for _, target := range []string{"a", "b", "c"} {
		end, err := tracker.RecordWrite(ctx, service.DeviceWrite{Target: target})
		if err != nil {
			tracker.End(ctx, true)
			return
		}
		if end == nil {
			continue
		}
		d[target]++
		if target == crashAt {
			return
		}
		end(service.WriteExecuted)
	}
	tracker.End(ctx, false)
}

func TestRedeliveryAfterACrashWaitsForADecision(t *testing.T) {
	testkit.NoRerun(t)
	db, ctx := openODB(t), t.Context()
	for name, call := range map[string]func(again bool) *service.Call{
		"mqtt": mqttCall,
		"mqtt, retained": func(again bool) *service.Call {
			return brokerCall(odb.NewID(), "mqtt", map[string]any{"retained": again})
		},
		"amqp without an ID": func(again bool) *service.Call {
			return brokerCall(odb.NewID(), "amqp", map[string]any{"redelivered": again})
		},
		"stream": func(bool) *service.Call {
			return brokerCall("7.f", "amqp", map[string]any{"redelivered": false, "headers": map[string]any{"x-stream-offset": 7}})
		},
	} {
		s := newStore(db, t.TempDir())
		s.cfg.Now = func() time.Time { return time.Now().Add(confirmWait) }
		for repeats, decide := range []func(context.Context, outcomeapi.OnceDecision) (Decision, error){s.Settle, s.Release} {
			got, again := device{}, call(true)
			got.run(ctx, newStore(db, t.TempDir()), call(false), "b")
			got.run(ctx, s, again, "")
			got.run(ctx, s, resendOf(again), "")
			if want := (device{"a": 1, "b": 1}); !maps.Equal(got, want) {
				t.Fatalf("%s: before a decision, got %v, want %v", name, got, want)
			}
			r := listLost(t, s, 1)[0]
			if _, err := decide(ctx, outcomeapi.OnceDecision{Key: r.Key, Version: r.Version}); err != nil {
				t.Fatal(err)
			}
			got.run(ctx, s, resendOf(again), "")
			if want := (device{"a": 1, "b": 1 + repeats, "c": 1}); !maps.Equal(got, want) {
				t.Errorf("%s: got %v, want %v", name, got, want)
			}
		}
	}
}

func TestOnlyAnEqualRedeliveryWaits(t *testing.T) {
	testkit.NoRerun(t)
	down := openODB(t)
	down.Close()
	s, other, again := newStore(down, testkit.DataDir(t)), mqttCall(true), mqttCall(true)
	other.Input = []byte("6")
	for i, c := range []*service.Call{mqttCall(false), mqttCall(false), other, again} {
		if sent, _ := attempt(t.Context(), s, c, service.WriteUnknown); sent != (c != again) {
			t.Errorf("message %d: sent %t", i, sent)
		}
	}
}

func TestCaughtUnknownWriteIsNotRepeated(t *testing.T) {
	testkit.NoRerun(t)
	s, c, ctx := newStore(openODB(t), t.TempDir()), delivery(), t.Context()
	tracker := s.Track(c)
	tracker.RecordWrite(ctx, service.DeviceWrite{Service: c.Service})
	tracker.End(ctx, false)
	if _, err := s.CheckResend(ctx, messageapi.Message{CID: c.CID, Service: c.Service}, false); err == nil {
		t.Error("a resend is allowed")
	}
	if sent, _ := attempt(ctx, s, delivery(), service.WriteExecuted); sent {
		t.Error("a redelivery repeated the write")
	}
}

func (fixedLog) Resend(_ context.Context, in messageapi.Resend, _ string, _ content.Permission) (messageapi.ResentMessages, error) {
	return messageapi.ResentMessages{Items: make([]messageapi.Resent, len(in.IDs))}, nil
}

func TestOneOfTwoFailedDeliveriesContinues(t *testing.T) {
	testkit.NoRerun(t)
	s, log, ctx := newStore(openODB(t), t.TempDir()), fixedLog{}, t.Context()
	for _, c := range []*service.Call{mqttCall(false), mqttCall(true)} {
		attempt(ctx, s, c, service.WriteUnknown)
		log.page.Items = append(log.page.Items, messageapi.Message{ID: c.CID, CID: c.CID, Service: c.Service, Source: c.Message.ID})
	}
	d, err := s.Settle(ctx, outcomeapi.OnceDecision{Key: listLost(t, s, 1)[0].Key})
	if err != nil {
		t.Fatal(err)
	}
	if resent, warning := d.Continue(ctx, log, "", content.Permission{}); len(resent) != 1 || warning == nil {
		t.Errorf("resent %d messages with the warning %v, want one with a warning", len(resent), warning)
	}
}
