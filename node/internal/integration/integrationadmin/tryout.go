package integrationadmin

import (
	"errors"
	"net/http"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/editor"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

func (h Handlers) showIntegrationSample(c *endpoint.Call, in wire.Name) (integrationapi.SampleFile, error) {
	found, _, err := h.deployedIntegration(c, in.Name)
	if err != nil || len(found.Channels) == 0 {
		return integrationapi.SampleFile{}, err
	}
	return editor.SampleFile(found.Model, found.Channels[0].S.File.Pattern), nil
}

func (h Handlers) listIntegrationRows(c *endpoint.Call, in integrationapi.RowsInput) (integrationapi.Rows, error) {
	if err := c.MayReadContent(); err != nil {
		return integrationapi.Rows{}, err
	}
	found, _, err := h.deployedIntegration(c, in.Name)
	if err != nil {
		return integrationapi.Rows{}, err
	}
	rows, err := withEditor(h, c, found.Name, nil, func(e editor.Editor) (integrationapi.Rows, error) {
		return e.Rows(c.Context(), c.Content(), found.Model, in)
	})
	if failure, ok := errors.AsType[*service.Error](err); ok {
		return rows, endpoint.Reject(http.StatusBadGateway, failure.Code, "%s", h.Env.Mask(failure.Message))
	}
	return rows, err
}
