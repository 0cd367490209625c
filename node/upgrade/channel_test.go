//go:build unix

package upgrade_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/odb/backoff"
)

// A sender that reconnects and repeats an unacknowledged message is never refused.
func TestTCPChannelDuringUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	b, address := start(t), testkit.Address(t)
	b.Apply(fmt.Sprintf("kind: channel\nname: lines\nspec: {transport: tcp, tcp: {listen: %q, framing: line}, body: text, service: signalbox.echo}", address))
	var acknowledged atomic.Int64
	converse := func(ctx context.Context) error {
		c, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		defer c.Close()
		_ = c.SetDeadline(time.Now().Add(testkit.Patience))
		for in := bufio.NewScanner(c); backoff.Sleep(ctx, 10*time.Millisecond); acknowledged.Add(1) {
			want := fmt.Sprint(acknowledged.Load())
			if _, err := fmt.Fprintln(c, want); err != nil || !in.Scan() {
				break
			}
			if !strings.Contains(in.Text(), `"input":"`+want+`"`) {
				return fmt.Errorf("got %s, want the input %q", in.Text(), want)
			}
		}
		return nil
	}
	over, end := context.WithCancel(t.Context())
	end()
	testkit.Succeeds(t, func() error { return converse(over) })

	ctx, stop := context.WithCancel(t.Context())
	var sender sync.WaitGroup
	defer sender.Wait()
	defer stop()
	sender.Go(func() {
		for ctx.Err() == nil {
			if err := converse(ctx); err != nil {
				t.Error(err)
				return
			}
		}
	})
	progress := func() {
		before := acknowledged.Load()
		testkit.Eventually(t, "messages are acknowledged", func() bool { return acknowledged.Load() > before+3 || t.Failed() })
	}
	progress()
	if code, said := b.upgrade(b.program(`case "$*" in version*|*--try*) exec "$REAL" "$@";; esac; exit 3`)); code != 1 {
		t.Fatalf("a binary that exits: exit code %d: %s", code, said)
	}
	progress()
	b.mustUpgrade()
	progress()
}

// Senders that expect no reply lose nothing, on a synchronous and on an asynchronous channel.
func TestUnacknowledgedTCPDuringUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	b := startBy(t, "up --odb replicated")
	b.Deploy("state", stateServices)
	b.Apply(stateChannels)
	ctx, stop := context.WithCancel(t.Context())
	var senders sync.WaitGroup
	defer senders.Wait()
	defer stop()
	var sent atomic.Int64
	addresses := []string{testkit.Address(t), testkit.Address(t)}
	apply := func(idle string) {
		for i, address := range addresses {
			b.Apply(fmt.Sprintf("kind: channel\nname: lines%d\nspec: {transport: tcp, tcp: {listen: %q, framing: line, idle_timeout: %s}, body: json, service: state.record, async: %t}",
				i, address, idle, i == 1))
		}
	}
	apply("1h")
	for _, address := range addresses {
		testkit.Succeeds(t, func() error { return sendBurst(ctx, address, &sent, 1) })
		senders.Go(func() {
			for backoff.Sleep(ctx, 100*time.Millisecond) {
				if err := sendBurst(ctx, address, &sent, 20); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	progress := func() {
		before := sent.Load()
		testkit.Eventually(t, "messages are sent", func() bool { return sent.Load() > before+200 || t.Failed() })
	}
	progress()
	b.mustUpgrade()
	progress()
	apply("2h")
	progress()
	stop()
	senders.Wait()
	var ids []string
	for id := range sent.Load() {
		ids = append(ids, strconv.FormatInt(id+1, 10))
	}
	testkit.Succeeds(t, func() error {
		got, err := nodetest.TryDo(t.Context(), http.MethodPost, b.Traffic+"/totals", "["+strings.Join(ids, ",")+"]", "Content-Type", "application/json")
		if err == nil && got.Body != "[0,0]" {
			err = fmt.Errorf("the second number in %s is how many of %d messages are missing", got.Body, len(ids))
		}
		return err
	})
}

// sendBurst writes the next numbers on a new connection, and closes it without reading.
func sendBurst(ctx context.Context, address string, sent *atomic.Int64, count int) error {
	c, err := new(net.Dialer).DialContext(context.WithoutCancel(ctx), "tcp", address)
	if err != nil {
		return err
	}
	defer c.Close()
	var lines strings.Builder
	for range count {
		fmt.Fprintln(&lines, sent.Add(1))
	}
	_, err = io.WriteString(c, lines.String())
	return err
}
