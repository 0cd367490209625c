//go:build unix

package upgrade_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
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
