package integration_test

import (
	"net/http"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/wire/messageapi"
)

// The first target has accepted a rejected record, and then other values for its key.
func TestChangesReturnToRejectedValues(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for _, between := range []string{"delivered", "rejected", "held"} {
		s.sub(between, func(s *site) { returnToRejectedValues(s, between) })
	}
}

func returnToRejectedValues(s *site, between string) {
	var rejects atomic.Bool
	var accepted atomic.Int64
	name := "return-" + between
	s.serve(name+".second", "retries: 0", func(w http.ResponseWriter, _ *http.Request) {
		if rejects.Load() {
			w.WriteHeader(http.StatusUnprocessableEntity)
			return
		}
		accepted.Add(1)
	})
	second := "type: integer}]}\n  - {name: second, connection: " + name + ".second, http: {method: POST}, fields: [{to: json.qty, value: qty}]}"
	first := s.deployChanges(name, "type: integer}]}", second)
	rejects.Store(true)
	s.passes(first, "A=2", "A=2")
	s.passes(first, "A=2", "")
	id := s.open(1)[0].ID
	rejects.Store(between == "rejected")
	s.passes(first, "A=1", "A=1")
	if between == "held" {
		s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}, SkipOutdated: true}), "refused", 1, true)
	}
	rejects.Store(false)
	accepted.Store(0)
	s.passes(first, "A=2", "A=2")
	s.passes(first, "A=2", "")
	s.equal("accepted by the second target", accepted.Load(), 1)
	s.open(map[string]int{"rejected": 1}[between])
}
