package mqtt

import (
	"context"
	"net"
	"time"

	"github.com/eclipse/paho.golang/paho/log"

	"signalbox.internal/node/internal/connector/common/progress"
)

const (
	// noLimit replaces the libraries' own time limits, which a slow transfer would exceed.
	noLimit = 24 * time.Hour
	// largePayload is the size from which a message can delay others on a slow link.
	largePayload = 64 << 10
)

// keepAlive pings the broker until the connection ends. The libraries give up when a ping waits behind a
// large message; this fails the connection only if no data has moved either.
func (w *wire) keepAlive(interval time.Duration) {
	probe := progress.NewProbe(w.Conn, progress.Unlimited)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	var pong chan struct{} // of the previous ping
	for {
		select {
		case <-w.alive.Done():
			return
		case <-tick.C:
		}
		if moved := probe.Moved(); pong != nil && pong == *w.pong.Load() && !moved {
			w.fail(errAbandoned)
			return
		}
		pong = *w.pong.Load()
		go func() { _ = w.ping(w.alive) }() // its write can wait for longer than the interval
	}
}

// noPinger disables the keep-alive of the MQTT 5 library.
type noPinger struct{}

func (noPinger) Run(context.Context, net.Conn, uint16) error { return nil }
func (noPinger) PacketSent()                                 {}
func (noPinger) PacketReceived()                             {}
func (noPinger) PingResp()                                   {}
func (noPinger) SetDebug(log.Logger)                         {}

// awaitTurn lets a large message have the connection to itself until it is confirmed. Others wait here, because
// the MQTT 3.1.1 library limits how long they wait in its queue. Every holder returns when the wire fails.
func (s *session) awaitTurn(m *message) (release func()) {
	if len(m.payload) >= largePayload {
		s.transfer.Lock()
		return s.transfer.Unlock
	}
	s.transfer.RLock()
	return s.transfer.RUnlock
}

// transferring reports whether a large message is being published.
func (s *session) transferring() bool {
	if !s.transfer.TryRLock() {
		return true
	}
	s.transfer.RUnlock()
	return false
}
