package send

import (
	"context"
	"errors"
	"io/fs"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

const filePath = "/channels/send-file"

// upload is a file for a node that consumes its channel.
type upload struct {
	Channel string `json:"channel"`
	Name    string `json:"name"`
	Content []byte `json:"content"`
}

// uploaded is that node's result.
type uploaded struct {
	Problem *api.Problem `json:"problem,omitempty"`
}

// Handle adds the route that other nodes call.
func (s Sender) Handle(mux *http.ServeMux) {
	mux.Handle("POST "+filePath, peer.TakeUpTo(wire.InputBody, s.acceptUpload))
}

func (s Sender) acceptUpload(ctx context.Context, in upload) (uploaded, error) {
	err := s.writeFile(ctx, in)
	if problem, ok := errors.AsType[*api.Problem](err); ok {
		return uploaded{problem}, nil
	}
	return uploaded{}, err
}

// sendFile writes on a node that consumes the channel, because a folder may exist on that node only.
func (s Sender) sendFile(ctx context.Context, channel odb.Named[*odb.ChannelSpec], in Request) (channelapi.SentMessage, error) {
	out := channelapi.SentMessage{File: in.File, Node: consumerOf(s.Consumers(ctx), channel.Name, s.Node)}
	one := upload{Channel: channel.Name, Name: in.File, Content: in.Content}
	switch out.Node {
	case "":
		return out, endpoint.Reject(http.StatusConflict, api.CodeConflict, "no responding node consumes channel %s; check its state and its setting nodes", channel.Name)
	case s.Node:
		return out, s.writeFile(ctx, one)
	}
	return out, s.forward(ctx, out.Node, one)
}

// consumerOf prefers a node on which the channel is up, and then self. It returns "" if all are on standby.
func consumerOf(all channelapi.Consumers, channel, self string) (node string) {
	ranks, best := map[string]int{channelapi.ChannelUp: 6, channelapi.ChannelPaused: 4, channelapi.ChannelDown: 2}, 0
	for _, summary := range all.Channels {
		if summary.Channel != channel {
			continue
		}
		for _, status := range summary.Nodes {
			rank := ranks[status.State]
			if rank > 0 && status.Node == self {
				rank++
			}
			if rank > best {
				node, best = status.Node, rank
			}
		}
	}
	return node
}

func (s Sender) forward(ctx context.Context, node string, in upload) error {
	view, _ := s.Nodes.View(node)
	var out uploaded
	switch err := s.Nodes.Ask(ctx, view, filePath, in, &out); {
	case err != nil:
		return endpoint.Reject(http.StatusBadGateway, api.CodeUnavailable, "node %s did not confirm the file; check the channel's messages before you send it again: %v", node, err)
	case out.Problem != nil:
		return out.Problem
	}
	return nil
}

func (s Sender) writeFile(ctx context.Context, in upload) error {
	channel, err := s.activeChannel(in.Channel)
	if err != nil {
		return err
	}
	if err := file.CheckInputName(channel.S.File, in.Name); err != nil {
		return endpoint.Reject(http.StatusUnprocessableEntity, channelapi.CodeFileName, "%v", err)
	}
	system, release, err := s.Files(channel.S.Connection)
	if err == nil {
		defer release()
		err = file.Deposit(ctx, system, channel.S.File, in.Name, in.Content)
	}
	switch {
	case errors.Is(err, fs.ErrExist):
		return endpoint.Reject(http.StatusConflict, channelapi.CodeFileExists, "the folder already has a file named %s; wait until the channel has moved it, or use another name", in.Name)
	case err != nil:
		return endpoint.Reject(http.StatusBadGateway, api.CodeUnavailable, "write %s to the connection %s: %v", in.Name, channel.S.Connection, err)
	}
	return nil
}
