package tunnel

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/node/internal/platform/sshpin"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/textlimit"
)

const (
	loginTimeout   = 30 * time.Second
	bindEvery      = 3 * time.Second
	keepAliveEvery = 15 * time.Second
	// silenceTimeout applies to any data, because on a congested link the reply to a keep-alive is late.
	silenceTimeout = 45 * time.Second
	maxRetryDelay  = 30 * time.Second
	// lingerTime lets the response to a change of the tunnel pass through the previous connection.
	lingerTime = 5 * time.Second
	maxReason  = 600
	// maxRejections is the number of binds in a row that may fail without a holder before the node logs
	// in again. A relay applies corrected settings and key options only to new logins.
	maxRejections = 12
)

type phase int

const (
	connecting phase = iota
	standby          // another node holds the port
	bound
	failed
)

type state struct {
	phase  phase
	reason string // for connecting and failed
}

// forwardRequest is the payload of tcpip-forward and cancel-tcpip-forward (RFC 4254, section 7.1).
type forwardRequest struct {
	Address string
	Port    uint32
}

// link is this node's connection to the relay of one version of a tunnel.
type link struct {
	settings
	name    string
	manager *Manager
	log     *slog.Logger
	retired chan struct{} // closed when the definition has changed
	state   atomic.Pointer[state]
	clients clientCount
}

func newLink(m *Manager, name string, s settings) *link {
	l := &link{settings: s, name: name, manager: m, retired: make(chan struct{}), log: m.cfg.Log.With("component", kind, "tunnel", name, "relay", s.address)}
	l.state.Store(&state{connecting, "not yet connected to the relay " + s.address})
	return l
}

// set records the state, and logs changes of its phase.
func (l *link) set(ctx context.Context, p phase, reason string) {
	reason = textlimit.Bytes(reason, maxReason) // it can quote the relay
	if l.state.Swap(&state{p, reason}).phase == p {
		return
	}
	switch p {
	case bound:
		l.log.InfoContext(ctx, "relay port bound", "port", l.bind.Port)
	case standby:
		l.log.InfoContext(ctx, "another node holds the relay port; standing by", "port", l.bind.Port)
	case failed:
		l.log.WarnContext(ctx, "tunnel is down", "error", reason)
	case connecting:
	}
}

// run reconnects until ctx is done, the link is retired or the listener is closed.
func (l *link) run(ctx context.Context) {
	var delay time.Duration
	for {
		start := time.Now()
		err := l.session(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		l.set(ctx, failed, err.Error())
		if time.Since(start) > maxRetryDelay {
			delay = 0
		}
		delay = backoff.Policy{First: time.Second, Max: maxRetryDelay}.Next(delay)
		if !l.wait(ctx, time.After(delay)) {
			return
		}
	}
}

// wait reports whether the link is still wanted when due delivers.
func (l *link) wait(ctx context.Context, due <-chan time.Time) bool {
	select {
	case <-due:
		return true
	case <-ctx.Done():
	case <-l.retired:
	case <-l.manager.listener.closed:
	}
	return false
}

// session runs one SSH connection. It returns nil if the link is no longer wanted.
func (l *link) session(parent context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancelCause(parent)
	defer cancel(nil)
	client, err := l.login(ctx)
	if err != nil {
		return err
	}
	running.Go(func() { cancel(client.Wait()) })
	channels := client.HandleChannelOpen("forwarded-tcpip")
	running.Go(func() {
		for channel := range channels {
			running.Go(func() { l.forward(ctx, channel, client.RemoteAddr()) })
		}
	})
	running.Go(func() {
		for backoff.Sleep(ctx, keepAliveEvery) {
			_, _, _ = client.SendRequest("keepalive@openssh.com", true, nil) // a failure also ends Wait
		}
	})
	acquired, err := l.acquire(ctx, client)
	if err != nil {
		return err
	}
	if acquired {
		l.wait(ctx, nil)
		_, _, _ = client.SendRequest("cancel-tcpip-forward", false, ssh.Marshal(l.bind)) // closing releases the port too
		l.state.Store(&state{connecting, "the port on the relay was released"})
		select {
		case <-ctx.Done():
		case <-l.retired:
			backoff.Sleep(ctx, lingerTime)
		}
	}
	if ctx.Err() == nil {
		return nil
	}
	return fmt.Errorf("lost the connection to the relay %s: %w", l.address, context.Cause(ctx))
}

// acquire retries the bind until it succeeds. It returns false if the session is over, and an error
// after maxRejections.
func (l *link) acquire(ctx context.Context, client *ssh.Client) (bool, error) {
	for rejections := 0; ; {
		granted, _, err := client.SendRequest("tcpip-forward", true, ssh.Marshal(l.bind))
		switch {
		case err != nil: // Wait reports why
		case granted:
			l.set(ctx, bound, "")
			return true, nil
		case l.manager.isHeld(ctx, l.name):
			rejections = 0
			l.set(ctx, standby, "")
		case rejections == 0: // the holder may have just acquired or released the port
			rejections++
		default:
			rejected := fmt.Errorf("the relay %s refuses to listen on port %d of %s, and no reachable node holds it; "+
				"check permitlisten, AllowTcpForwarding and ClientAliveInterval there, and that nothing else uses the port", l.address, l.bind.Port, l.bind.Address)
			if rejections++; rejections == maxRejections {
				return false, rejected
			}
			l.set(ctx, failed, rejected.Error())
		}
		if !l.wait(ctx, time.After(bindEvery)) {
			return false, nil
		}
	}
}

// login connects and authenticates. The end of ctx closes the connection.
func (l *link) login(ctx context.Context) (*ssh.Client, error) {
	signer, err := ParseKey(l.key)
	if err != nil {
		return nil, err
	}
	algorithms := ssh.SupportedAlgorithms()
	config := ssh.ClientConfig{
		User: l.user, Auth: []ssh.AuthMethod{ssh.PublicKeys(signer)}, HostKeyAlgorithms: sshpin.Algorithms(algorithms.HostKeys, ssh.KeyAlgoED25519),
		Config: ssh.Config{KeyExchanges: algorithms.KeyExchanges, Ciphers: algorithms.Ciphers, MACs: algorithms.MACs},
	}
	ctx, abort := context.WithCancel(ctx)
	defer time.AfterFunc(loginTimeout, abort).Stop()
	dialer := net.Dialer{Control: netguard.Control(l.allow)}
	client, hostKey, err := sshpin.Connect(func() (net.Conn, error) {
		conn, err := dialer.DialContext(ctx, "tcp", l.address)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = conn.Close() })
		return watchedConn{conn}, nil
	}, config, l.fingerprints)
	_, mismatch := errors.AsType[*sshpin.MismatchError](err)
	switch {
	case err == nil:
		return client, nil
	case mismatch:
		return nil, fmt.Errorf("connect to the relay %s: %w; verify the fingerprint on the relay, then add it to host_key", l.address, err)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("connect to the relay %s: no response within %s; check host, port and the site's firewall", l.address, loginTimeout)
	case hostKey != nil:
		return nil, fmt.Errorf("log in to the relay %s as %s: %w; check that the account's authorized_keys has the key %s",
			l.address, l.user, err, ssh.FingerprintSHA256(signer.PublicKey()))
	}
	return nil, fmt.Errorf("connect to the relay %s: %w", l.address, err)
}

// watchedConn fails when the relay is silent for silenceTimeout.
type watchedConn struct{ net.Conn }

// Read implements [net.Conn].
func (c watchedConn) Read(p []byte) (int, error) {
	if err := c.SetReadDeadline(time.Now().Add(silenceTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}
