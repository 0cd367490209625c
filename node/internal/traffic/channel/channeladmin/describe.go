package channeladmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/traffic/openapi"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

func (h Handlers) describeChannels(c *endpoint.Call, in channelapi.DescribeChannelsInput) (wire.Raw, error) {
	snap, err := c.Readable()
	if err != nil {
		return wire.Raw{}, err
	}
	o := openapi.Options{Server: in.Server, Title: in.Title}
	for _, name := range in.Channel {
		o.Channels = append(o.Channels, odb.CleanName(name))
	}
	doc, err := openapi.Generate(snap, h.Services.List(), o)
	if err != nil {
		return wire.Raw{}, err
	}
	return wire.Raw{ContentType: "application/json", Body: doc}, nil
}
