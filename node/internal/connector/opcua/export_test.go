package opcua

import (
	"context"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

// Renewing is a connector with an operation that renews a session's security token twice.
type Renewing struct{ Connector }

func (r Renewing) Operations() map[string]connector.Operation {
	operations := r.Connector.Operations()
	operations["opcua.renew"] = connector.Do("opcua.renew", effect.Reads, "", func(ctx context.Context, l *link, _ *service.Call, a *readArgs) (tokens []uint32, err error) {
		_, err = l.once(ctx, func(s *session) (err error) {
			for i := 0; i < 2 && err == nil; i++ {
				s.channel.renewAt = time.Time{}
				_, err = s.read(valueOf(a.nodes[0].id))
				tokens = append(tokens, s.channel.token)
			}
			return err
		})
		return tokens, err
	})
	return operations
}
