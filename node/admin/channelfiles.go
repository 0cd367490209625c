package admin

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) channelFileRoutes() []route {
	return []route{
		{
			method: http.MethodGet, path: "/channels/{name}/files", role: odb.Support, id: "listChannelFiles", answer: api.ChannelFiles{}, handle: a.channelFiles,
			summary: "List the waiting, processing and failed files of a file channel, on all nodes.",
			query: []param{
				{"q", "string", "case-insensitive substring of the file name", false},
				{"limit", "integer", "maximum number of files in each list; default 100, at most 1000", false},
			},
		},
		{
			method: http.MethodGet, path: "/channels/last-messages", role: odb.Viewer, id: "lastMessages", answer: api.LastMessages{}, handle: a.lastMessages,
			summary: "Get the time of each channel's most recent message since its nodes started.",
		},
	}
}

func (a *API) channelFiles(c *endpoint.Call) (any, error) {
	limit, err := pageLimit(c)
	if err != nil {
		return nil, err
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	name := odb.CleanName(c.Param("name"))
	switch spec, ok := odb.Find[*odb.ChannelSpec](snap, "channel", name); {
	case !ok:
		return nil, odb.Errorf(odb.NotFound, "list files", "channel/"+name, "the channel does not exist; signalbox list channel shows all channels")
	case spec.Transport != "file":
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only file channels have files; the transport of %s is %s", name, spec.Transport)
	case !spec.Enabled:
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "channel %s is disabled; enable it to list its files", name)
	}
	files := a.cfg.Channels.Files(c.Context(), connector.FileQuery{Channel: name, Search: c.URL.Query().Get("q"), Limit: limit})
	a.addCauses(c.Context(), name, files.Failed.Items)
	return files, nil
}

// addCauses replaces the errors of failed files with those of their messages. A file's own record
// omits the internals of the service, because the sender can read it.
func (a *API) addCauses(ctx context.Context, channel string, failed []api.ChannelFile) {
	const maxLookups = 10 // for files that are older than the newest unresolved messages
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	causes := map[string]string{}
	load := func(q api.MessageQuery) {
		found, _ := a.cfg.Messages.List(ctx, q, false) // without it, the record's error remains
		for _, m := range found.Items {
			causes[m.CID] = m.Error
		}
	}
	if len(failed) > maxLookups {
		load(api.MessageQuery{Channel: channel, Unresolved: true, Limit: min(2*len(failed), 1000)})
	}
	lookups := 0
	for i, f := range failed {
		if _, known := causes[f.CID]; !known && f.CID != "" && lookups < maxLookups {
			lookups++
			load(api.MessageQuery{Channel: channel, CID: f.CID, Limit: 1})
		}
		failed[i].Error = cmp.Or(causes[f.CID], f.Error)
	}
}

func (a *API) lastMessages(c *endpoint.Call) (any, error) {
	return a.cfg.Channels.LastMessages(c.Context()), nil
}
