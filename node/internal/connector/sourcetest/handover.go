package sourcetest

import (
	"fmt"
	"net/http"
	"slices"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// handover checks that failures can be resent and discarded after another node has become the
// channel's only consumer.
func handover(s *scenario) {
	s.follow(func(call, <-chan struct{}) reply { return reply{Status: http.StatusUnprocessableEntity} })
	s.open(Spec{"nodes": "one"})
	s.publish(1, 1)
	resent := s.unresolved(1)[0]
	s.publish(1, 1)
	items := s.unresolved(2)
	discarded := items[slices.IndexFunc(items, func(m messageapi.Message) bool { return m.ID != resent.ID })]
	s.acknowledged() // a failure is logged first; if the change interrupts its move, it is delivered again
	s.follow(nil)

	other := s.fleet.Boxes[slices.IndexFunc(s.fleet.Boxes, func(b *nodetest.Box) bool { return b.Name != resent.Node })]
	s.change(Spec{"nodes": other.Name})
	s.applied()
	s.warmUp(1)
	s.resend(resent.ID, 0)
	s.await("a message is discarded", func() error {
		result, err := s.api().Call(s.t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{discarded.ID}}))
		if err == nil && result.Items[0].Outcome != "discarded" {
			err = fmt.Errorf("the result is %+v", result.Items)
		}
		return err
	})
	s.unresolved(0)
}
