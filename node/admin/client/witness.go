package client

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
)

// WitnessAsk is an alias for [api.WitnessAsk].
type WitnessAsk = api.WitnessAsk

// WitnessAnswer is an alias for [api.WitnessAnswer].
type WitnessAnswer = api.WitnessAnswer

// Witness asks to take part as a witness, or for another certificate.
func (c *Client) Witness(ctx context.Context, in WitnessAsk) (WitnessAnswer, error) {
	var out WitnessAnswer
	err := c.post(ctx, path("join", "witness"), in, &out)
	return out, err
}

// RemoveWitness takes a witness, by name or id, out of the group that keeps the ODB.
func (c *Client) RemoveWitness(ctx context.Context, name string) error {
	return c.call(ctx, request{method: http.MethodDelete, path: path("odb", "witnesses", name)}, nil)
}
