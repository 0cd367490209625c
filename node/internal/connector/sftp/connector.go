// Package sftp is the connector for SFTP servers. Its operations and its channels are those of
// node/internal/connector/file.
package sftp

import (
	"context"
	"sync"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Connector opens connections of type sftp.
type Connector struct {
	Spool *service.Spool // stores downloads; nil means the system's temporary directory
}

// Type implements [connector.Connector].
func (Connector) Type() string { return "sftp" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "file" }

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation { return file.Operations() }

// Open implements [connector.Connector].
func (c Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	origin := "sftp://" + spec.Username + "@" + connector.Address(spec, 22, 22) + "/" + spec.SFTP.Folder
	return &link{spec: spec, host: h, downloads: file.Downloads{Spool: c.Spool, Origin: origin}}, nil
}

// link shares one SSH connection among all operations, and replaces it when it is lost.
type link struct {
	spec *odb.OutgoingSpec
	host connector.Host

	downloads file.Downloads

	keyType string // of the last accepted host key; only the one running login uses it
	methods passwordMethods

	mu      sync.Mutex
	current *session
	readers int // open files, which keep the connection open after Close
	closed  bool
}

// session returns the open connection. Concurrent callers share one login.
func (l *link) session(ctx context.Context) (*session, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	l.mu.Lock()
	if l.current == nil || l.current.over() {
		l.current = l.connect(ctx)
	}
	s := l.current
	l.mu.Unlock()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-s.ready:
	}
	if s.loginErr != nil {
		return nil, connector.Unavailable(l.host.Name(), false, s.loginErr)
	}
	return s, nil
}

// do runs an operation on the open connection; see [session.run].
func (l *link) do(ctx context.Context, op func(*session) error) error {
	s, err := l.session(ctx)
	if err != nil {
		return err
	}
	return s.run(ctx, new(remote.Progress), func() error { return op(s) })
}

// Ping implements [connector.Link].
func (l *link) Ping(ctx context.Context) error {
	_, err := l.Stat(ctx, ".")
	return err
}

// Transferring implements [file.Transferring].
func (l *link) Transferring() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.current != nil && l.current.life.Err() == nil && l.current.transfers.Recent()
}

// Downloads implements [file.Remote].
func (l *link) Downloads() *file.Downloads { return &l.downloads }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	return file.Receive(ctx, l, l.host.Node(), channel)
}

// SingleConsumer implements [connector.Singleton].
func (*link) SingleConsumer(channel *odb.ChannelSpec) bool { return file.ReadOnly(channel) }

// Close implements [connector.Link].
func (l *link) Close() error {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.addReaders(0)
	return nil
}

func (l *link) addReaders(delta int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.readers += delta; l.closed && l.readers == 0 && l.current != nil {
		l.current.end(errClosed)
	}
}
