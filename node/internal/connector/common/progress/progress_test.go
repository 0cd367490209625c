package progress

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// receive reads size bytes each second, as often as it is told to, and then stalls.
func receive(conn net.Conn, size, times int) {
	for range times {
		<-time.After(time.Second) // on the simulated clock
		_, _ = io.CopyN(io.Discard, conn, int64(size))
	}
}

func TestTimeoutEndsAfterTheLastProgress(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		near, far := net.Pipe()
		s, start := &socket{Conn: near}, time.Now()
		defer s.Close()
		ctx, timeout := Start(t.Context(), 8*time.Second, os.ErrDeadlineExceeded)
		defer timeout.Stop()
		timeout.Observe(NewProbe(s, 0))
		go receive(far, pieceSize, 60)
		go func() { _, _ = s.Write(make([]byte, 100*pieceSize)) }()
		<-ctx.Done()
		if took := time.Since(start); took < 68*time.Second || took > 69*time.Second || !errors.Is(context.Cause(ctx), os.ErrDeadlineExceeded) {
			t.Errorf("it ended after %s with %v, want 8s after the minute of progress", took, context.Cause(ctx))
		}
	})
}

func TestOtherTrafficDoesNotHideAStalledCall(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		near, far := net.Pipe()
		s, start := &socket{Conn: near}, time.Now()
		defer s.Close()
		ctx, timeout := Start(t.Context(), 8*time.Second, os.ErrDeadlineExceeded)
		defer timeout.Stop()
		timeout.Observe(NewProbe(s, 0))
		go func() { _, _ = io.Copy(far, far) }()
		go func() { _, _ = io.Copy(io.Discard, s) }()
		for ctx.Err() == nil && time.Since(start) < time.Minute {
			_, _ = s.Write(make([]byte, 2*minReceived))
			<-time.After(333 * time.Millisecond)
		}
		if took := time.Since(start); took > 9*time.Second {
			t.Errorf("it ended after %s, want 8s", took)
		}
	})
}

func TestDeadlines(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pieces    int  // that the other side reads
		interrupt bool // after 10 s
		want      time.Duration
		wantErr   error
	}{
		"slow":        {pieces: 20, want: 20 * time.Second},
		"stalled":     {pieces: 5, want: 10500 * time.Millisecond, wantErr: os.ErrDeadlineExceeded},
		"interrupted": {pieces: 20, interrupt: true, want: 10 * time.Second, wantErr: os.ErrDeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				near, far := net.Pipe()
				s, start := &socket{Conn: near}, time.Now()
				if tc.interrupt {
					time.AfterFunc(10*time.Second, func() { _ = s.SetDeadline(time.Now()) })
				}
				done := make(chan struct{})
				go func() {
					defer close(done)
					receive(far, pieceSize, tc.pieces)
				}()
				_ = s.SetWriteDeadline(start.Add(3500 * time.Millisecond))
				if _, err := s.Write(make([]byte, 20*pieceSize)); !errors.Is(err, tc.wantErr) || time.Since(start) != tc.want {
					t.Errorf("got %v after %s, want %v after %s", err, time.Since(start), tc.wantErr, tc.want)
				}
				_ = s.Close()
				<-done
			})
		})
	}
}
