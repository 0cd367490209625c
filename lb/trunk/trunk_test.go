package trunk

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/nettest"

	"signalbox.internal/build/testkit"
)

// connect returns a dialer whose peer calls serve for each stream. made counts the connections.
func connect(t testing.TB, serve func(net.Conn)) (d *Dialer, made *atomic.Int64) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	t.Cleanup(func() {
		_ = ln.Close()
		all.Wait()
	})
	all.Go(func() {
		for {
			nc, err := ln.Accept()
			if err != nil {
				return
			}
			all.Go(func() { _ = Serve(nc, serve) })
		}
	})
	made = new(atomic.Int64)
	return &Dialer{Connect: func(ctx context.Context) (net.Conn, error) {
		made.Add(1)
		return new(net.Dialer).DialContext(ctx, "tcp", ln.Addr().String())
	}}, made
}

func dial(t testing.TB, d *Dialer) net.Conn {
	t.Helper()
	c, err := d.Dial(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func echo(c net.Conn) {
	_, _ = io.Copy(c, c)
	_ = c.Close()
}

// A stream obeys the net.Conn contract.
func TestStreamIsConn(t *testing.T) {
	t.Parallel()
	nettest.TestConn(t, func() (c1, c2 net.Conn, stop func(), err error) {
		taken := make(chan net.Conn, 1)
		d, _ := connect(t, func(c net.Conn) { taken <- c })
		if c1, err = d.Dial(t.Context()); err != nil {
			return nil, nil, nil, err
		}
		c2 = <-taken
		return c1, c2, func() { _, _ = c1.Close(), c2.Close() }, nil
	})
}

// Many concurrent streams on one connection each get back what they sent.
func TestManyStreams(t *testing.T) {
	t.Parallel()
	d, made := connect(t, echo)
	var streams []net.Conn
	for range 50 { // before any traffic: a stalled exchange would make Dial open another connection
		streams = append(streams, dial(t, d))
	}
	var all sync.WaitGroup
	for i, c := range streams {
		all.Go(func() {
			defer c.Close()
			want := bytes.Repeat([]byte{byte(i), 'a', 'b'}, 1+i*i*100) // up to 3 windows
			go func() {
				_, _ = c.Write(want)
				_ = c.(interface{ CloseWrite() error }).CloseWrite()
			}()
			if got, err := io.ReadAll(c); err != nil || !bytes.Equal(got, want) {
				t.Errorf("stream %d got %d bytes back and %v, want the %d that it sent", i, len(got), err, len(want))
			}
		})
	}
	all.Wait()
	if n := made.Load(); n != 1 {
		t.Errorf("%d connections were made, want 1", n)
	}
}

// A stream that is not read blocks only its own writer, which can be interrupted.
func TestSlowReader(t *testing.T) {
	t.Parallel()
	d, _ := connect(t, func(c net.Conn) {
		first := make([]byte, 1)
		if _, err := io.ReadFull(c, first); err == nil && first[0] == 'e' {
			echo(c)
		}
	})
	stuck := dial(t, d)
	defer stuck.Close()
	wrote := make(chan error, 1)
	go func() {
		_, err := stuck.Write(make([]byte, 10*initialWindow))
		wrote <- err
	}()
	other := dial(t, d)
	defer other.Close()
	said := make([]byte, 5)
	for range 100 {
		_, _ = other.Write([]byte("ehello")[:len(said)])
		other.Write([]byte("o"))
		if _, err := io.ReadFull(other, said); err != nil {
			t.Fatalf("beside a stream that is stuck: %v", err)
		}
	}
	select {
	case err := <-wrote:
		t.Fatalf("more than a window went to who reads nothing: %v", err)
	default:
	}
	_ = stuck.Close()
	if err := <-wrote; !errors.Is(err, net.ErrClosed) {
		t.Errorf("the write ended with %v, want %v", err, net.ErrClosed)
	}
}

// Data written before Close arrives, even if the trunk closes with the stream.
func TestDataWrittenBeforeCloseArrives(t *testing.T) {
	t.Parallel()
	heard := make(chan string, 1)
	d, made := connect(t, func(c net.Conn) {
		b, err := io.ReadAll(c)
		heard <- string(b)
		if err != nil {
			t.Error(err)
		}
	})
	for range 2 {
		c := dial(t, d)
		_, _ = io.WriteString(c, "farewell")
		_ = c.Close()
		if got := <-heard; got != "farewell" {
			t.Errorf("the far side heard %q", got)
		}
	}
	if n := made.Load(); n != 2 {
		t.Errorf("%d connections were made, want one for each", n)
	}
}

// When the connection breaks, no stream mistakes that for EOF.
func TestBrokenTrunk(t *testing.T) {
	t.Parallel()
	near, far := net.Pipe()
	d := Dialer{Connect: func(context.Context) (net.Conn, error) { return near, nil }}
	c := dial(t, &d)
	go func() {
		_, _ = io.ReadFull(far, make([]byte, headerSize)) // a failed frameOpen would end the stream before its data
		_, _ = far.Write(append(appendHeader(nil, frameData, 1, 2), "ab"...))
		_ = far.Close()
	}()
	got, err := io.ReadAll(c)
	if err == nil || string(got) != "ab" {
		t.Errorf("got %q and the error %v, want ab and one", got, err)
	}
	if _, err := c.Write([]byte("x")); err == nil {
		t.Error("a stream of a broken trunk takes what is written")
	}
	if c.(*stream).Silent() {
		t.Error("a stream of a broken trunk may be used again")
	}
}

// A peer that stays silent during an exchange may be dead, so the next Dial opens a new
// connection.
func TestStaleTrunk(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		made := 0
		d := Dialer{Connect: func(context.Context) (net.Conn, error) {
			made++
			near, far := net.Pipe()
			if made > 1 { // the first peer does not read either
				go func() { _, _ = io.Copy(io.Discard, far) }()
			}
			return near, nil
		}}
		idle, asks := dial(t, &d), dial(t, &d)
		time.Sleep(time.Minute)
		if !idle.(*stream).Silent() {
			t.Error("an idle stream cannot be used")
		}
		_, _ = asks.Write([]byte("?"))
		time.Sleep(maxSilence + 1)
		_ = asks.Close()
		if idle.(*stream).Silent() {
			t.Error("a stream of a trunk that may be dead is used again")
		}
		next := dial(t, &d)
		if made != 2 {
			t.Errorf("%d connections were made, want a second one", made)
		}
		_ = idle.Close()
		_ = next.Close()
	})
}

// Concurrent callers share one dial and its error, but canceling one caller does not fail the
// others.
func TestConcurrentDials(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		refused, tries := errors.New("refused"), 0
		d := Dialer{Connect: func(ctx context.Context) (net.Conn, error) {
			tries++
			select {
			case <-ctx.Done():
				return nil, ctx.Err()
			case <-time.After(time.Second):
				return nil, refused
			}
		}}
		ctx, cancel := context.WithCancel(t.Context())
		go func() { _, _ = d.Dial(ctx) }()
		synctest.Wait()
		var all sync.WaitGroup
		for range 5 {
			all.Go(func() {
				if _, err := d.Dial(t.Context()); !errors.Is(err, refused) {
					t.Errorf("got %v, want %v", err, refused)
				}
			})
		}
		synctest.Wait()
		cancel()
		all.Wait()
		if tries != 2 {
			t.Errorf("%d attempts, want 2", tries)
		}
	})
}
