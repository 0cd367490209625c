package inventory

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/service"
)

// Operations returns integration.notations, which lists the columns whose notation the calling package checks.
// Code that an earlier release generated does not contain that list. Edited code gets none, because it may no longer
// match its model. sources is first called when the node runs.
func Operations(sources func() Sources) map[string]service.Operation {
	return map[string]service.Operation{
		"integration.notations": func(ctx context.Context, c *service.Call, _ json.RawMessage) (any, error) {
			source, err := sources().Source(ctx, c.Version())
			if err != nil {
				return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot read the integration's package: %v", err)
			}
			p := packageOf(source.Files)
			if p == nil || p.Invalid != nil || p.Edited || p.Outdated {
				return []notation.Column{}, nil
			}
			return generate.Notations(p.Model), nil
		},
	}
}
