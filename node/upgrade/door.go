package upgrade

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb/backoff"
)

// farewell is how long clients are told to come on new connections before the idle ones
// are closed. Who has said nothing for so long is not about to.
const farewell = 5 * time.Second

// Door is the port of a node's clients. It outlives the rest of the node that makes room:
// the next one takes connections from the same socket.
type Door struct {
	net.Listener
	last   atomic.Bool   // answers are the last ones of their connections
	closed chan struct{} // by Close
	once   sync.Once
}

// NewDoor returns the door at a listener.
func NewDoor(l net.Listener) *Door { return &Door{Listener: l, closed: make(chan struct{})} }

// Accept implements net.Listener. When somebody else takes the connections it waits for
// Close: who serves those that were taken before may not do so after an error.
func (d *Door) Accept() (net.Conn, error) {
	c, err := d.Listener.Accept()
	if err != nil && d.last.Load() {
		<-d.closed
	}
	return c, err
}

// Close implements net.Listener.
func (d *Door) Close() error {
	d.once.Do(func() { close(d.closed) })
	err := d.Listener.Close()
	if !d.last.Load() { // else it is closed already
		return err
	}
	return nil
}

// Handler answers what comes through the door by next.
func (d *Door) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if d.last.Load() {
			w.Header().Set("Connection", "close") // HTTP/2 makes GOAWAY of it
		}
		next.ServeHTTP(w, r)
	})
}

// Serve has serve take connections. It returns with it, or when ctx ends: then serve goes
// on until what it serves is shut down.
func (d *Door) Serve(ctx context.Context, serve func(net.Listener) error) error {
	ended := make(chan error, 1)
	go func() { ended <- serve(d) }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		return nil
	}
}

// part takes no more connections, and has clients come on new ones.
func (d *Door) part() {
	d.last.Store(true)
	_ = d.Listener.Close() // the socket stays open: somebody else has it
}

// Rest is what is left of a node that has made room: it answers clients until another one does.
type Rest struct {
	Door *Door
	// Forward passes held and new requests to the node that has taken over, until release is called.
	Forward func() (release func())
	End     func() error // ends what clients have begun, within its time, and then all
}

// leave has the clients of a rest go to who serves now, and ends it behind them.
func (p *Process) leave(ctx context.Context) {
	p.mu.Lock()
	rest := p.rest
	p.rest = nil
	p.mu.Unlock()
	if rest == nil {
		return
	}
	rest.Door.part()
	release := rest.Forward()
	p.ending.Go(func() {
		defer release()
		backoff.Sleep(ctx, farewell)
		if err := rest.End(); err != nil {
			p.log.Warn("previous node instance did not shut down cleanly", "error", err)
		}
	})
}
