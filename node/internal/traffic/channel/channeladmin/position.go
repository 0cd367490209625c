package channeladmin

import (
	"context"
	"errors"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// Positions stores the decisions on the positions of channels.
type Positions interface {
	DecidePositionReset(ctx context.Context, channel odb.Definition, id, decision string) error
}

func (h Handlers) resumeConsumer(c *endpoint.Call, in wire.NameAndBody[channelapi.PositionDecision]) (none wire.None, err error) {
	const op = "resume"
	_, channel, err := c.Find("channel", in.Name)
	if err != nil {
		return none, err
	}
	switch in.Body.From {
	case connector.ResumeFromSaved:
	case connector.ResumeFromStart: // all nodes must give the rows the same new message IDs
		if err := h.RequireUpgraded(c.Context(), "reading from the start"); err != nil {
			return none, err
		}
	default:
		return none, odb.Errorf(odb.Invalid, op, "channel/"+channel.Name, "from must be start or saved, got %.40q", in.Body.From)
	}
	err = h.Positions.DecidePositionReset(c.Context(), channel, in.Body.ID, in.Body.From)
	if errors.Is(err, consumer.ErrResetNotOpen) {
		return none, odb.Errorf(odb.Conflict, op, "channel/"+channel.Name, "it does not wait for a decision with this ID; another operator may have been first, see signalbox todo")
	}
	if err == nil {
		c.Audit("channel resumed", "channel", channel.Name, "from", in.Body.From)
	}
	return none, err
}
