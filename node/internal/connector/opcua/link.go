package opcua

import (
	"context"
	"errors"
	"net"

	"github.com/gopcua/opcua/id"
	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/odb"
)

const defaultPort = 4840

// link is the sessions with one server that services and pings share.
type link struct {
	*connectionSettings
	spec      *odb.OutgoingSpec
	host      connector.Host
	address   string
	sessions  *pool.Pool[*session]
	abandoned abandonedSessions
}

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	l := &link{connectionSettings: connector.SettingsOf[connectionSettings](spec.Settings), spec: spec, host: h, address: connector.Address(spec, defaultPort, defaultPort)}
	l.sessions = pool.New(h.Name(), l.MaxOpen, spec.Timeout.Std(), func(ctx context.Context) (*session, error) { return l.connect(ctx, sessionTimeout) })
	return l, nil
}

func (l *link) url() string { return "opc.tcp://" + l.address + l.Path }

// Ping implements [connector.Link].
func (l *link) Ping(ctx context.Context) error {
	return l.query(ctx, func(s *session) error {
		_, err := s.read(valueOf(ua.NewNumericNodeID(0, id.Server_ServerStatus_State)))
		return err
	})
}

// Close implements [connector.Link].
func (l *link) Close() error {
	l.sessions.Prune(0)
	ctx, cancel := context.WithTimeout(context.Background(), closeWait)
	defer cancel()
	l.closeAbandoned(ctx, (*session).unambiguous)
	return nil
}

// query runs requests without side effects. It retries once if a session that was used before is
// gone, for example because the server has restarted.
func (l *link) query(ctx context.Context, run func(*session) error) error {
	stale, err := l.once(ctx, run)
	if stale {
		_, err = l.once(ctx, run)
	}
	return err
}

// once runs requests in a session. stale reports that a reused session has ended.
func (l *link) once(ctx context.Context, run func(*session) error) (stale bool, err error) {
	err = l.sessions.Transfer(ctx, func(s *session, timeout *progress.Timeout) (bool, error) {
		timeout.Observe(progress.NewProbe(s.channel.socket, progress.Unlimited))
		reused := s.used
		s.used = true
		err := run(s)
		if f, ok := errors.AsType[fault](err); ok && !f.endsSession() {
			return true, l.rejected(f)
		}
		stale = reused && err != nil && !errors.Is(err, net.ErrClosed) // a timeout closes the socket
		return err == nil, err
	})
	return stale, err
}

func (l *link) rejected(f fault) error {
	seen := connector.Rejected(l.host.Name(), f)
	seen.Err.Details = map[string]any{"connection": l.host.Name(), "sent": true, "status": f.Error()}
	return seen
}

func (f fault) endsSession() bool {
	status := ua.StatusCode(f)
	return status == ua.StatusBadSessionIDInvalid || status == ua.StatusBadSessionClosed ||
		status == ua.StatusBadSessionNotActivated || status == ua.StatusBadSecureChannelIDInvalid
}
