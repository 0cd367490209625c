// Package channelview combines what all nodes know about channels: their unfinished files, the
// time of their last message and the devices that they can read. It changes nothing.
package channelview

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/channelapi"
)

const (
	lastPath  = "/channels/last-messages"
	filesPath = "/channels/files"
)

// View queries the nodes. It is safe for concurrent use.
type View struct {
	Nodes       *peer.Nodes
	HTTP        *channel.Manager
	Consumers   *consumer.Manager
	Connections *outgoing.Manager
}

// Handle adds the routes that other nodes call.
func (v View) Handle(mux *http.ServeMux) {
	mux.Handle("GET "+lastPath, peer.Tell(v.ownLastMessages))
	mux.Handle("POST "+filesPath, peer.Take(v.ownFiles))
	mux.Handle("POST "+registersPath, peer.Take(v.ownRegisters))
	mux.Handle("POST "+serialPortsPath, peer.Take(ownSerialPorts))
}

// LastMessages returns when each channel last received a message, on any responding node.
func (v View) LastMessages(ctx context.Context) channelapi.LastMessages {
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	own := func(ctx context.Context) (map[string]time.Time, error) { return v.ownLastMessages(ctx), nil }
	replies := peer.AskAll(ctx, v.Nodes, lastPath, nil, own)
	out := channelapi.LastMessages{Channels: map[string]time.Time{}, Coverage: api.Coverage{Of: len(replies), Missing: []string{}}}
	for _, r := range replies {
		if r.Err != nil {
			out.Coverage.Missing = append(out.Coverage.Missing, r.Node.Name)
			continue
		}
		out.Coverage.Nodes++
		for name, at := range r.Answer {
			keepLatest(out.Channels, name, at)
		}
	}
	return out
}

func (v View) ownLastMessages(context.Context) map[string]time.Time {
	last := v.HTTP.LastRequests()
	for _, s := range v.Consumers.Status() {
		keepLatest(last, s.Channel, s.LastMessage)
	}
	return last
}

func keepLatest(last map[string]time.Time, name string, at time.Time) {
	if at.After(last[name]) {
		last[name] = at
	}
}
