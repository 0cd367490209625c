package channeladmin

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

func (h Handlers) listChannelFiles(c *endpoint.Call, in channelapi.ListChannelFilesInput) (base.ChannelFiles, error) {
	snap, err := c.Readable()
	if err != nil {
		return base.ChannelFiles{}, err
	}
	name := odb.CleanName(in.Name)
	switch spec, ok := odb.Find[*odb.ChannelSpec](snap, "channel", name); {
	case !ok:
		return base.ChannelFiles{}, odb.Errorf(odb.NotFound, "list files", "channel/"+name, "the channel does not exist; signalbox list channel shows all channels")
	case spec.Transport != "file":
		return base.ChannelFiles{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only file channels have files; the transport of %s is %s", name, spec.Transport)
	case !spec.Enabled:
		return base.ChannelFiles{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "channel %s is disabled; enable it to list its files", name)
	}
	files := h.Channels.Files(c.Context(), connector.FileQuery{Channel: name, Search: in.Q, Limit: int(in.Limit)})
	h.addCauses(c.Context(), name, files.Failed.Items)
	return files, nil
}

// addCauses replaces the errors of failed files with those of their messages. A file's own record
// omits the internals of the service, because the sender can read it.
func (h Handlers) addCauses(ctx context.Context, channel string, failed []base.ChannelFile) {
	const maxLookups = 10 // for files that are older than the newest unresolved messages
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	causes := map[string]string{}
	load := func(q messageapi.MessageQuery) {
		found, _ := h.Messages.List(ctx, q, content.Permission{}) // without it, the record's error remains
		for _, m := range found.Items {
			causes[m.CID] = m.Error
		}
	}
	if len(failed) > maxLookups {
		load(messageapi.MessageQuery{Channel: channel, Unresolved: true, Limit: wire.Limit(min(2*len(failed), 1000))})
	}
	lookups := 0
	for i, f := range failed {
		if _, known := causes[f.CID]; !known && f.CID != "" && lookups < maxLookups {
			lookups++
			load(messageapi.MessageQuery{Channel: channel, CID: f.CID, Limit: 1})
		}
		failed[i].Error = cmp.Or(causes[f.CID], f.Error)
	}
}
