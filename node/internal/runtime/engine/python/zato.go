package python

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
	"signalbox.internal/odb/yamltree"
)

// maxAsync limits the asynchronous calls of one package that are waiting or running.
const maxAsync = 1000

// zatoProfile returns the zato field of signalbox.yaml, or "" if it is not set.
func zatoProfile(src engine.Source) (string, error) {
	const name = "signalbox.yaml"
	text, _ := textfile.Decode(src.Files[name])                                      //nolint:errcheck // deployment has validated the file
	tree, _ := yamltree.Read(textfile.Lines(text), yamltree.Options{Extended: true}) //nolint:errcheck // as above
	file, _ := tree.(map[string]any)
	if file["zato"] == nil {
		return "", nil
	}
	switch profile := yamltree.Text(file["zato"]); profile {
	case "3", "3.0":
		return "3.0", nil
	case "3.2", "4.1":
		return profile, nil
	}
	return "", engine.NewBuildError(src.Name, engine.Message{File: name, Text: "zato must be 3.0, 3.2 or 4.1; use 3.0 for code written for Zato 2.0"})
}

// request returns the body of a call frame. For a service that parses its own input, a line with
// the HTTP request precedes the input, which saves the service an operation in every call.
func (s *deployed) request(c *service.Call) []byte {
	if !s.checked.Unparsed {
		return c.Input
	}
	head := map[string]any{}
	if c.HTTP != nil {
		head["http"], head["unparsed"] = engine.HTTPInfo(c.HTTP), c.HTTP.Unparsed
	}
	if snap := s.module.engine.snapshot.Load(); snap != nil && c.Message != nil {
		if channel, ok := odb.Find[*odb.ChannelSpec](snap, "channel", c.Message.Source); ok && len(channel.Zato) > 0 {
			head["delivery"] = channel.Zato
		}
	}
	if version := s.module.userConfig().version; version != "" {
		head["config"] = version
	}
	line, _ := json.Marshal(head) //nolint:errcheck // it holds only strings and booleans
	return append(append(line, '\n'), c.Input...)
}

// invokeAsync starts a root call without waiting for it, and returns its correlation ID.
// The call is lost if the node stops.
func (m *module) invokeAsync(c *service.Call, args []byte) ([]byte, error) {
	var a struct {
		Service string          `json:"service"`
		Input   json.RawMessage `json:"input"`
	}
	if err := service.DecodeArgs("call.async", args, &a); err != nil {
		return nil, err
	}
	cid := trace.NewCID()
	run, err := c.Detach(cid, a.Service, a.Input)
	if err != nil {
		return nil, err
	}
	size := int64(len(args))/(64<<10) + 1 // a large input counts as several calls
	if m.async.Add(size) > maxAsync {
		m.async.Add(-size)
		return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "the package %s has reached its limit of %d asynchronous calls", m.name, maxAsync)
	}
	go func() { // ends at the service's deadline at the latest
		defer m.async.Add(-size)
		run(context.Background()) //nolint:contextcheck // it must outlive the caller and not inherit its thread
	}()
	return json.Marshal(cid)
}
