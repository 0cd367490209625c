package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
)

// WitnessAsk is an alias for [api.WitnessAsk].
type WitnessAsk = api.WitnessAsk

// WitnessAnswer is an alias for [api.WitnessAnswer].
type WitnessAnswer = api.WitnessAnswer

// Witness asks to take part as a witness, or for another certificate.
func (c *Client) Witness(ctx context.Context, in WitnessAsk) (WitnessAnswer, error) {
	return Call(ctx, c, joinapi.JoinAsWitness, wire.Body[WitnessAsk]{Body: in})
}

// RemoveWitness takes a witness, by name or id, out of the group that keeps the ODB.
func (c *Client) RemoveWitness(ctx context.Context, name string) error {
	return noResult(Call(ctx, c, joinapi.RemoveWitness, wire.Name{Name: name}))
}
