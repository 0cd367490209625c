package outcomes

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"strings"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Observe notes the result of an operation on stored state or a connection. An attempt that has seen the
// same results as an earlier one is at the same place in its service. The digest is stored, so its formula
// must not change. It does not depend on whether an operation reads or writes.
func (t *Tracker) Observe(op string, args []byte, result any) {
	if t == nil || !t.store.hasDevices.Load() {
		return
	}
	if effect.Of(op).Is(effect.Device) || op == "sql.begin" {
		return
	}
	if _, verb, _ := strings.Cut(op, "."); verb == "write" || verb == "send" || verb == "publish" {
		result = nil // only a receipt
	}
	text, isText := result.([]byte)
	if !isText {
		text, _ = json.Marshal(result) //nolint:errcheck // the service does not get such a result either
	}
	sum := sha256.New()
	if len(text) > 0 && text[0] == '{' {
		ordered.Members(text, func(name string, value json.RawMessage) {
			if name != "headers" { // they contain the time
				sum.Write([]byte(name))
				sum.Write(value)
			}
		})
	} else {
		sum.Write(text)
	}
	changes := service.TakesEffect(op, args, text)
	t.update(func() {
		journals := t.running
		if len(journals) != 1 {
			journals = append([]*journal{&t.journal}, journals...)
		}
		for _, j := range journals {
			j.state = digest(j.state, string(sum.Sum(nil)))
			j.changedFirst = j.changedFirst || changes && j.position == 0
			j.progressed = j.progressed || changes && j.position > 0
		}
	})
}

// markStable notes on a held write that its attempt has made no progress.
func (t *Tracker) markStable(ctx context.Context) {
	for _, j := range append([]*journal{&t.journal}, t.onces...) {
		for _, w := range j.writes {
			if !w.earlier && w.details.Held != "" && !j.progressed {
				w.details.Stable = true
				t.store.put(ctx, w.change(odb.OnceLost), false)
			}
		}
	}
}
