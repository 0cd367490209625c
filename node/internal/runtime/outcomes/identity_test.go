package outcomes

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
)

func request(cid, id string) *service.Call {
	return &service.Call{CID: cid, Service: "s", Identity: service.Identity{ID: id, Channel: "in", Repeatable: true}}
}

func TestWritesBelongToTheRequestNotToItsCorrelationID(t *testing.T) {
	testkit.NoRerun(t)
	s, ctx := newStore(openODB(t), t.TempDir()), t.Context()
	attempt(ctx, s, request("shared", "a"), service.WriteUnknown)
	if sent, _ := attempt(ctx, s, request("shared", "b"), service.WriteExecuted); !sent {
		t.Error("another request with the same correlation ID has not written")
	}
	if sent, _ := attempt(ctx, s, request("another", "a"), service.WriteExecuted); sent {
		t.Error("the sender's retry has repeated a write whose outcome is unknown")
	}
	for id, waits := range map[string]bool{"a": true, "b": false} {
		if _, err := s.CheckResend(ctx, messageapi.Message{CID: "shared", Service: "s", Request: id}, false); (err != nil) != waits {
			t.Errorf("resend of %s: got %v, want an error: %t", id, err, waits)
		}
	}
}

func TestFailedMessageRetainsIDsUntilItSucceeds(t *testing.T) {
	s, ctx := newStore(openODB(t), t.TempDir()), t.Context()
	run := func(c *service.Call, use string, failed bool) (retained string) {
		tracker := s.Track(c).(*Tracker)
		for _, id := range []string{"x", "y"} {
			if found, err := tracker.RetainsID(ctx, id); err != nil {
				t.Fatal(err)
			} else if found {
				retained += id
			}
		}
		for _, id := range use {
			tracker.UseID(string(id))
		}
		tracker.End(ctx, failed)
		return retained
	}
	for i, c := range []struct {
		request, use string
		failed       bool
		want         string
	}{{"a", "x", true, ""}, {"b", "x", false, ""}, {"a", "y", true, "x"}, {"a", "y", false, "xy"}, {"a", "xy", false, "xy"}, {"a", "y", false, ""}} {
		if got := run(request("shared", c.request), c.use, c.failed); got != c.want {
			t.Errorf("call %d: retained %q, want %q", i, got, c.want)
		}
	}
}
