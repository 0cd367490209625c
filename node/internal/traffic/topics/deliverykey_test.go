package topics_test

import (
	"fmt"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
)

func TestKeyAcceptsOneContent(t *testing.T) {
	t.Parallel()
	c := channel(t, "orders", `"name":"t"`)
	upgraded := newRig(t, nil, topics.Config{Node: "a"}, c)
	other := newRig(t, upgraded.db, topics.Config{Node: "b"}, c)
	mixed := newRig(t, upgraded.db, topics.Config{Node: "c", Upgrading: func() bool { return true }}, c)
	send := func(r *rig, id, digest string) string {
		out, err := r.DeferDelivery(t.Context(), c, &service.Call{Input: []byte("{}")}, topics.DeliveryKey{ID: id, Window: time.Hour, Digest: digest})
		switch {
		case err != nil:
			return codeOf(err)
		case out.Duplicate:
			return "duplicate"
		}
		return "stored"
	}

	var senders sync.WaitGroup
	var stored atomic.Int32
	for i := range 16 {
		senders.Go(func() {
			r, digest := []*rig{upgraded, other}[i%2], fmt.Sprint(i)
			switch got := send(r, "k", digest) + " " + send(r, "k", digest); got {
			case "stored duplicate":
				stored.Add(1)
			case topics.CodeKeyReused + " " + topics.CodeKeyReused:
			default:
				t.Errorf("a request and its retry got %s", got)
			}
		})
	}
	senders.Wait()
	if n := stored.Load(); n != 1 {
		t.Errorf("%d contents were stored, want 1", n)
	}

	got := fmt.Sprint([]string{send(mixed, "k", "0"), send(mixed, "early", "1"), send(upgraded, "early", "1"), send(upgraded, "early", "2")})
	if want := "[duplicate stored duplicate duplicate]"; got != want {
		t.Errorf("during an upgrade: got %s, want %s", got, want)
	}
}

func TestRequestDigest(t *testing.T) {
	digest := func(input, query string) string {
		values, _ := url.ParseQuery(query)
		return topics.RequestDigest([]byte(input), &service.HTTPInfo{Query: values})
	}
	first := digest(`{"n":9007199254740992,"s":"é"}`, "a=1&b=2")
	for name, c := range map[string]struct {
		input, query string
		same         bool
	}{
		"encoded again": {`{ "s": "\u00e9", "n": 9007199254740992 }`, "b=2&a=1", true},
		"other number":  {`{"n":9007199254740993,"s":"é"}`, "a=1&b=2", false},
		"other query":   {`{"n":9007199254740992,"s":"é"}`, "a=1&b=3", false},
	} {
		if same := digest(c.input, c.query) == first; same != c.same {
			t.Errorf("%s: the digests are equal: %t, want %t", name, same, c.same)
		}
	}
}
