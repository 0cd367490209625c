package admin_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

// echoObjects returns its arguments in its results.
type echoObjects struct{ EchoObjectsInterfaces }

func (echoObjects) Files(_ context.Context, q connector.FileQuery) base.ChannelFiles {
	return base.ChannelFiles{Waiting: base.FileList{Items: []base.ChannelFile{{Name: q.Channel + "/" + q.Search}}, Total: q.Limit}}
}

func (echoObjects) LastMessages(context.Context) channelapi.LastMessages {
	return channelapi.LastMessages{}
}

func (echoObjects) Test(_ context.Context, name string, spec *odb.OutgoingSpec) connectionapi.ConnectionTest {
	return connectionapi.ConnectionTest{Note: name + " " + spec.Type}
}

func (echoObjects) Verify(_ context.Context, name string) connectionapi.Verification {
	return connectionapi.Verification{Name: name, Checks: []connectionapi.VerificationCheck{}}
}

func (echoObjects) Target(spec *odb.OutgoingSpec) string { return spec.Host }

// noDevices cannot reach any device.
type noDevices struct{ NoDevicesInterfaces }

var errNoDevices = errors.New("the node is unreachable")

func (noDevices) ReadRegisters(context.Context, string, deviceapi.RegisterQuery) (deviceapi.RegisterValues, error) {
	return deviceapi.RegisterValues{}, errNoDevices
}

func (noDevices) SerialPorts(context.Context, string) ([]string, error) { return nil, errNoDevices }

func (noDevices) Browse(context.Context, string, int64, base.BrowseRequest) (base.BrowseResult, error) {
	return base.BrowseResult{}, errNoDevices
}

// objectCalls calls the routes behind the pages of channels and connections.
func objectCalls(t *testing.T, c *client.Client) {
	t.Helper()
	const folder = `{"type":"folder"}`
	create(t, c, "outgoing", "inbox", folder)
	create(t, c, "channel", "files", `{"transport":"file","connection":"inbox","service":"demo.echo"}`)
	if got := must2(c.Call(t.Context(), channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: "files", Q: "a b", Limit: 7}))(t).Waiting; got.Total != 7 || got.Items[0].Name != "files/a b" {
		t.Errorf("the waiting files are %+v", got)
	}
	_, notOPCUA := c.Call(t.Context(), deviceapi.BrowseConnection, wire.WithNameAndBody("inbox", base.BrowseRequest{}))
	problemOf(t, notOPCUA, http.StatusBadRequest)
	_, badName := c.Call(t.Context(), deviceapi.GenerateClientCertificate, wire.Name{Name: strings.Repeat("x", 300)})
	problemOf(t, badName, http.StatusUnprocessableEntity)
	must2(c.Call(t.Context(), channelapi.GetLastMessages, wire.None{}))(t)
	_, noWSDL := c.Call(t.Context(), generatorapi.DescribeWSDL, wire.WithBody(generatorapi.DescribeWSDLRequest{}))
	problemOf(t, noWSDL, http.StatusUnprocessableEntity)
	if got := must2(c.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Name: "new", Spec: json.RawMessage(folder)})))(t); got.Note != "new folder" {
		t.Errorf("the test is %+v", got)
	}
	_, missing := c.Call(t.Context(), connectionapi.VerifyConnection, wire.Name{Name: "missing"})
	problemOf(t, missing, http.StatusNotFound)
}
