// Package channelapi declares the admin operations for the state of channels.
package channelapi

import (
	"net/http"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// DescribeChannelsInput is the input of [DescribeChannels].
type DescribeChannelsInput struct {
	Channel []string `query:"channel" help:"include only this channel; may be repeated"`
	Server  string   `query:"server" help:"base URL at which clients reach the channels"`
	Title   string   `query:"title" help:"title of the document"`
}

// DescribeChannels is GET /channels/openapi.json.
var DescribeChannels = wire.Op[DescribeChannelsInput, wire.Raw]{
	ID:      "describeChannels",
	Method:  http.MethodGet,
	Path:    "/channels/openapi.json",
	Role:    odb.Viewer,
	Media:   "application/json",
	Summary: "Get an OpenAPI 3.1 document for the enabled HTTP channels.",
}

// ListConsumers is GET /consumers.
var ListConsumers = wire.Op[wire.None, Consumers]{
	ID:      "listConsumers",
	Method:  http.MethodGet,
	Path:    "/consumers",
	Role:    odb.Viewer,
	Summary: "List the channels that consume messages, with their state, messages in flight and backlog, for the cluster and for each responding node.",
}

// ListChannelFilesInput is the input of [ListChannelFiles].
type ListChannelFilesInput struct {
	Name  string     `path:"name"`
	Q     string     `query:"q" help:"case-insensitive substring of the file name"`
	Limit wire.Limit `query:"limit" help:"maximum number of files in each list; default 100, at most 1000"`
}

// ListChannelFiles is GET /channels/{name}/files.
var ListChannelFiles = wire.Op[ListChannelFilesInput, base.ChannelFiles]{
	ID:      "listChannelFiles",
	Method:  http.MethodGet,
	Path:    "/channels/{name}/files",
	Role:    odb.Support,
	Summary: "List the waiting, processing and failed files of a file channel, on all nodes.",
}

// GetLastMessages is GET /channels/last-messages.
var GetLastMessages = wire.Op[wire.None, LastMessages]{
	ID:      "lastMessages",
	Method:  http.MethodGet,
	Path:    "/channels/last-messages",
	Role:    odb.Viewer,
	Summary: "Get the time of each channel's most recent message since its nodes started.",
}
