package client

import (
	"context"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// Integrations decodes the list of integrations into out. [Client.OpenAPI] describes the JSON of these routes.
func (c *Client) Integrations(ctx context.Context, out any) error {
	return callInto(ctx, c, integrationapi.ListIntegrations, wire.None{}, out)
}

// Integration decodes the state, last run and counts of an integration into out.
func (c *Client) Integration(ctx context.Context, name string, out any) error {
	return callInto(ctx, c, integrationapi.ShowIntegration, wire.Name{Name: name}, out)
}

// PauseIntegration pauses the channels and jobs of an integration.
func (c *Client) PauseIntegration(ctx context.Context, name string) error {
	return noResult(Call(ctx, c, integrationapi.PauseIntegration, wire.Name{Name: name}))
}

// ResumeIntegration resumes the channels and jobs of an integration.
func (c *Client) ResumeIntegration(ctx context.Context, name string) error {
	return noResult(Call(ctx, c, integrationapi.ResumeIntegration, wire.Name{Name: name}))
}

// RunIntegration starts the job of an integration or polls its source, and does not wait for the result.
func (c *Client) RunIntegration(ctx context.Context, name string) error {
	return noResult(Call(ctx, c, integrationapi.RunIntegration, wire.Name{Name: name}))
}

// DeleteIntegration deletes an integration in one revision.
func (c *Client) DeleteIntegration(ctx context.Context, name string, in, out any) error {
	op := wire.Op[wire.NameAndBody[any], any](integrationapi.DeleteIntegration)
	return callInto(ctx, c, op, wire.NameAndBody[any]{Name: name, Body: in}, out)
}

// StarterCode generates the first version of a package.
func (c *Client) StarterCode(ctx context.Context, in, out any) error {
	op := wire.Op[wire.Body[any], any](integrationapi.StarterCode)
	return callInto(ctx, c, op, wire.Body[any]{Body: in}, out)
}

// callInto is [Call] for methods whose signatures cannot name the types of node/wire, which are not
// stable. It decodes the response into out, unless that is nil.
func callInto[In, Out any](ctx context.Context, c *Client, op wire.Op[In, Out], in In, out any) error {
	req, err := requestFor(op, in)
	if err != nil {
		return err
	}
	return c.call(ctx, req, out)
}
