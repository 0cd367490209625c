package admin

import (
	"net/http"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/traffic/openapi"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

func (a *API) channelAPIRoutes() []route {
	return []route{{
		method: http.MethodGet, path: "/channels/openapi.json", role: odb.Viewer, id: "describeChannels", media: "application/json", handle: a.describeChannels,
		summary: "Get an OpenAPI 3.1 document for the enabled HTTP channels.",
		query: []param{
			{"channel", "array", "include only this channel; may be repeated", false},
			{"server", "string", "base URL at which clients reach the channels", false},
			{"title", "string", "title of the document", false},
		},
	}}
}

func (a *API) describeChannels(c *endpoint.Call) (any, error) {
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	query := c.URL.Query()
	o := openapi.Options{Server: query.Get("server"), Title: query.Get("title")}
	for _, name := range query["channel"] {
		o.Channels = append(o.Channels, odb.CleanName(name))
	}
	doc, err := openapi.Generate(snap, a.cfg.Services.List(), o)
	if err != nil {
		return nil, err
	}
	return wire.Raw{ContentType: "application/json", Body: doc}, nil
}
