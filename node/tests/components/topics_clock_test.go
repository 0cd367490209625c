package components_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/clock"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
)

func TestMessagesAreDatedByTheClustersClock(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	now := time.Now().Add(48 * time.Hour)
	n := nodetest.Start(t, nodetest.Options{LookupEnv: func(name string) (string, bool) { return now.Format(time.RFC3339), name == clock.TestVariable }})
	p := deployServices(t, n, "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward, attempts: 1}\n")
	p.failing.Store(true)
	n.Do("POST", "/publish", `{"topic":"orders","body":{"n":1}}`)
	awaitSubscription(t, n, "billing", func(s topicapi.Subscription) bool { return s.DeadLetters == 1 })
	var all []messageapi.Message
	nodetest.Eventually(t, func() error {
		page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{})
		if all = page.Items; err != nil || len(all) != 2 {
			return fmt.Errorf("the messages are %+v, %w; want the request and the dead letter", all, err)
		}
		return nil
	})
	for _, m := range all {
		if m.At.Sub(now).Abs() > time.Hour {
			t.Errorf("the message of the channel %s is dated %s, want about %s", m.Channel, m.At, now)
		}
	}
}

// A message that was published under a wrong clock, and one that is published after its correction, both
// arrive after their delays.
func TestDelaysAfterClockCorrection(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "offset")
	setClock := func(offset string) {
		if err := os.WriteFile(file, []byte(offset), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	setClock("+1h")
	n := nodetest.Start(t, nodetest.Options{LookupEnv: func(name string) (string, bool) { return "file:" + file, name == clock.TestVariable }})
	p := deployServices(t, n, "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward}\n")
	awaitProblem := func(text string) {
		testkit.Eventually(t, text, func() bool {
			all, _ := n.API.List(t.Context(), statusapi.ListProblems, wire.None{})
			return strings.Contains(fmt.Sprint(all), text)
		})
	}
	setClock("-400000h") // a node that has lost its clock accepts the next setting at once
	awaitProblem("the system clock is wrong")
	n.Do("POST", "/publish", `{"topic":"orders","body":{"n":1},"delay":"2s"}`)
	setClock("0")
	awaitProblem("in the future, and was set back")
	n.Do("POST", "/publish", `{"topic":"orders","body":{"n":2},"delay":"1s"}`)
	testkit.Eventually(t, "both messages", func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return len(p.reports) == 2
	})
}
