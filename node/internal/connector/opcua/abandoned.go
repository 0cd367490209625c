package opcua

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/gopcua/opcua/ua"
)

// maxCleanup limits how long closing abandoned sessions delays a login.
const maxCleanup = 5 * time.Second

// abandonedSessions are sessions that lost their socket, but still count toward the server's limit.
type abandonedSessions struct {
	mu   sync.Mutex
	list []abandonedSession
}

type abandonedSession struct {
	*session
	expires time.Time // at the server
}

func (a *abandonedSessions) add(s abandonedSession) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.list = append(a.list, s)
}

// pop removes and returns an unexpired session that matches.
func (a *abandonedSessions) pop(match func(*session) bool) (s abandonedSession, found bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.list = slices.DeleteFunc(a.list, func(old abandonedSession) bool { return time.Now().After(old.expires) })
	i := slices.IndexFunc(a.list, func(old abandonedSession) bool { return match(old.session) })
	if i >= 0 {
		s = a.list[i]
		a.list = slices.Delete(a.list, i, i+1)
	}
	return s, i >= 0
}

// unambiguous reports that activating the session's token cannot take over another client's
// session. A restarted server can reuse a numeric token, and then only a signature prevents that.
func (s *session) unambiguous() bool {
	return s.channel.key != nil || s.token.Type() == ua.NodeIDTypeGUID || s.token.Type() == ua.NodeIDTypeByteString
}

// sameServerRun reports that the server has not restarted between the two sessions.
func (s *session) sameServerRun(other *session) bool {
	return s.serverStart.Unix() > 0 && s.serverStart.Equal(other.serverStart)
}

// closeAbandoned deletes the matching sessions at the server. Each gets one attempt on a working
// channel of its own, because some servers close the channel with the session.
func (l *link) closeAbandoned(ctx context.Context, match func(*session) bool) {
	ctx, cancel := context.WithTimeout(ctx, min(maxCleanup, l.spec.Timeout.Std()/3))
	defer cancel()
	for old, found := l.abandoned.pop(match); found; old, found = l.abandoned.pop(match) {
		reached := false
		err := l.dial(ctx, old.channel.security, func(c *channel) error {
			reached = true
			s := &session{channel: c, token: old.token, created: old.created}
			err := l.activate(s)
			if err == nil {
				s.Close()
			}
			return err
		})
		if !reached {
			l.abandoned.add(old)
			return
		}
		if err != nil {
			l.host.Log().Debug("cannot close an abandoned session", "error", err)
		}
	}
}
