package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/connectionapi"
)

// These constants are documented in package [api].
const (
	FileWaiting     = api.FileWaiting
	FileNeedsMarker = api.FileNeedsMarker
	FileProcessing  = api.FileProcessing
	FileFailed      = api.FileFailed
)

// ChannelFile is an alias for [api.ChannelFile].
type ChannelFile = api.ChannelFile

// FileList is an alias for [api.FileList].
type FileList = api.FileList

// ChannelFiles is an alias for [api.ChannelFiles].
type ChannelFiles = api.ChannelFiles

// LastMessages is an alias for [api.LastMessages].
type LastMessages = api.LastMessages

// TestConnection is an alias for [api.TestConnection].
type TestConnection = api.TestConnection

// ConnectionTest is an alias for [api.ConnectionTest].
type ConnectionTest = api.ConnectionTest

// Verification is an alias for [api.Verification].
type Verification = api.Verification

// VerificationCheck is an alias for [api.VerificationCheck].
type VerificationCheck = api.VerificationCheck

// ChannelFiles lists the unfinished files of a file channel whose names contain search. A limit
// of 0 means 100 files per list.
func (c *Client) ChannelFiles(ctx context.Context, channel, search string, limit int) (ChannelFiles, error) {
	return Call(ctx, c, channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: channel, Q: search, Limit: wire.Limit(limit)})
}

// LastMessages returns when each channel last received a message.
func (c *Client) LastMessages(ctx context.Context) (LastMessages, error) {
	return Call(ctx, c, channelapi.LastMessages, wire.None{})
}

// VerifyConnection checks types, time zones and transactions on the server of an SQL connection.
// A failed check is a result, not an error.
func (c *Client) VerifyConnection(ctx context.Context, name string) (Verification, error) {
	return Call(ctx, c, connectionapi.VerifyConnection, wire.Name{Name: name})
}

// TestConnection opens and pings an outgoing connection without saving it.
func (c *Client) TestConnection(ctx context.Context, in TestConnection) (ConnectionTest, error) {
	return Call(ctx, c, connectionapi.TestConnection, wire.Body[TestConnection]{Body: in})
}
