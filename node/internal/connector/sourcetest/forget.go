package sourcetest

import (
	"fmt"
	"slices"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
)

// forget checks that nothing is lost silently if the partner forgets a disabled channel: its
// messages arrive, or the cluster's health has a finding. New messages arrive in either case.
func forget(s *scenario) {
	switch {
	case (s.queue.Forget == nil) == (s.NothingToForget == ""):
		s.t.Fatal("the driver must set either Queue.Forget or Driver.NothingToForget")
	case s.queue.Forget == nil:
		s.t.Skip(s.NothingToForget)
	}
	s.open(nil)
	s.delivered(s.publish(3, 0))
	s.setEnabled(false)
	s.setEnabled(true)
	s.warmUp(1)
	if s.hasGap() {
		s.t.Fatalf("a gap is reported although the partner has forgotten nothing: %q", s.problems())
	}

	s.setEnabled(false)
	messages := s.publish(3, 0)
	s.await("the partner forgets the channel", func() error { return s.queue.Forget(s.t.Context()) })
	messages = append(messages, s.publish(3, 0)...)
	s.setEnabled(true)
	s.warmUp(1)
	s.await("the messages arrive, or a gap is reported", func() error {
		if missing := s.missing(messages); len(missing) > 0 && !s.hasGap() {
			return fmt.Errorf("messages %v are lost silently", missing)
		}
		return nil
	})
	s.t.Logf("%d of %d messages are missing; problems: %q", len(s.missing(messages)), len(messages), s.problems())
	s.delivered(s.publish(3, 0))
}

func (s *scenario) setEnabled(enabled bool) {
	s.t.Helper()
	s.change(Spec{"enabled": enabled})
	s.applied()
}

// hasGap reports whether the cluster's health says that the channel may have missed messages.
func (s *scenario) hasGap() bool {
	s.t.Helper()
	status, err := s.api().Call(s.t.Context(), statusapi.GetStatus, wire.None{})
	s.must(err)
	return slices.ContainsFunc(status.Health.Findings, func(f healthapi.Finding) bool {
		return f.Condition == healthapi.ConditionMessagesLost && f.Name == s.name
	})
}
