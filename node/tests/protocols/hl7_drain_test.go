package protocols_test

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/messageapi"
)

// unacknowledged returns messages that request no acknowledgement.
func unacknowledged(names ...string) (frames []string) {
	for _, name := range names {
		frames = append(frames, admit(name, name, "|||NE|NE"))
	}
	return frames
}

func numbered(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint("P", i))
	}
	return names
}

func TestChangeProcessesReceivedMessages(t *testing.T) {
	t.Parallel()
	n, w := startWard(t, nodetest.Options{Settings: map[string]string{"drain_timeout": "10m"}})
	address := listen(t, n, "adt", "", "")
	busy, idle := dial(t, address), dial(t, address)
	idle.send(admit("1", "First"))
	idle.expect("MSA|AA|1")
	names := append([]string{"Slow"}, numbered(200)...) // more than one read returns
	busy.send(append(unacknowledged(names...), admit("2", "Repeated by its sender"))...)
	<-w.entered

	n.Apply(channelYAML("adt", address, ", idle_timeout: 2h", ""))
	idle.expectClosed()
	late, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatalf("the port is closed during a change: %v", err)
	}
	newPeer(t, late).send(unacknowledged("Late")...)
	_ = late.Close()
	close(w.release)
	busy.expectClosed()
	// Either version of the channel can accept the late connection, so its message has no fixed position.
	testkit.Eventually(t, "the late message is processed", func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		i := slices.Index(w.admitted, "Late@127.0.0.1")
		if i >= 0 {
			w.admitted = slices.Delete(w.admitted, i, i+1)
		}
		return i >= 0
	})
	w.await(t, append([]string{"First"}, names...)...)
	unresolvedMessages(t, n, 0)
}

func TestStopStoresWhatItCannotProcess(t *testing.T) {
	t.Parallel()
	o := nodetest.Options{Dir: testkit.DataDir(t), Settings: map[string]string{"drain_timeout": "1s"}}
	n, w := startWard(t, o)
	p := dial(t, listen(t, n, "adt", "", ""))
	p.send(unacknowledged("Slow", "Second", "Third")...)
	<-w.entered
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}

	n, w = startWard(t, o)
	close(w.release)
	stored := unresolvedMessages(t, n, 3)["channel_stopped"]
	slices.SortFunc(stored, func(a, b messageapi.Message) int { return cmp.Compare(a.Source, b.Source) })
	for _, m := range stored {
		resend(t, n, m, "done")
	}
	w.await(t, "Second", "Slow", "Third")
}

// The replies of the service fail, because the sender has left without reading them.
func TestSenderThatLeavesLosesNothing(t *testing.T) {
	t.Parallel()
	n, w := startWard(t, nodetest.Options{})
	p := dial(t, listen(t, n, "adt", "", ""))
	p.send(unacknowledged("Slow", "Query", "Query", "Query", "Last")...)
	<-w.entered
	_ = p.Close()
	close(w.release)
	w.await(t, "Slow", "Last")
}

// A sender that never reads does not notice that the channel has closed its side.
func TestStopDoesNotWaitForASenderThatContinues(t *testing.T) {
	t.Parallel()
	n, w := startWard(t, nodetest.Options{Settings: map[string]string{"drain_timeout": "10m"}})
	address := listen(t, n, "adt", "", "")
	p := dial(t, address)
	p.send(unacknowledged("First")...)
	w.await(t, "First")
	n.Apply(channelYAML("adt", address, "", "body: hl7, service: ward, enabled: false"))
	testkit.Eventually(t, "the connection is reset", func() bool {
		_, err := io.WriteString(p, unacknowledged("Next")[0])
		return err != nil
	})
}
