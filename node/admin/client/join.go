package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
)

// JoinAsk is an alias for [api.JoinAsk].
type JoinAsk = api.JoinAsk

// JoinCommit is an alias for [api.JoinCommit].
type JoinCommit = api.JoinCommit

// JoinSalt is an alias for [api.JoinSalt].
type JoinSalt = api.JoinSalt

// JoinAnswer is an alias for [api.JoinAnswer].
type JoinAnswer = api.JoinAnswer

// JoinBundle is an alias for [api.JoinBundle].
type JoinBundle = api.JoinBundle

// CreateJoinToken is an alias for [api.CreateJoinToken].
type CreateJoinToken = api.CreateJoinToken

// NewJoinToken is an alias for [api.NewJoinToken].
type NewJoinToken = api.NewJoinToken

// DecideJoin is an alias for [api.DecideJoin].
type DecideJoin = api.DecideJoin

// CommitToJoin sends a commitment and returns the cluster's part of the code.
func (c *Client) CommitToJoin(ctx context.Context, in JoinCommit) (JoinSalt, error) {
	return Call(ctx, c, joinapi.CommitToJoin, wire.Body[JoinCommit]{Body: in})
}

// Join asks to become a node, or how far that is.
func (c *Client) Join(ctx context.Context, in JoinAsk) (JoinAnswer, error) {
	req, err := requestFor(joinapi.Join, wire.Body[JoinAsk]{Body: in})
	if err != nil {
		return JoinAnswer{}, err
	}
	req.header.Set(api.HeaderSupportsPause, "true")
	var out JoinAnswer
	err = c.call(ctx, req, &out)
	return out, err
}

// CreateJoinToken makes a join token.
func (c *Client) CreateJoinToken(ctx context.Context, in CreateJoinToken) (NewJoinToken, error) {
	return Call(ctx, c, joinapi.CreateJoinToken, wire.Body[CreateJoinToken]{Body: in})
}

// JoinTokens lists join tokens.
func (c *Client) JoinTokens(ctx context.Context) ([]odb.JoinToken, error) {
	return items(Call(ctx, c, joinapi.ListJoinTokens, wire.None{}))
}

// DeleteJoinToken revokes a join token.
func (c *Client) DeleteJoinToken(ctx context.Context, id string) error {
	return noResult(Call(ctx, c, joinapi.DeleteJoinToken, wire.ID{ID: id}))
}

// WaitingBox is an alias for [api.WaitingBox].
type WaitingBox = api.WaitingBox

// JoinRequests lists the boxes that asked to join.
func (c *Client) JoinRequests(ctx context.Context) ([]WaitingBox, error) {
	return items(Call(ctx, c, joinapi.ListJoinRequests, wire.None{}))
}

// DecideJoin approves or refuses a box that waits.
func (c *Client) DecideJoin(ctx context.Context, id string, in DecideJoin) error {
	return noResult(Call(ctx, c, joinapi.DecideJoin, joinapi.DecideJoinInput{ID: id, Body: in}))
}
