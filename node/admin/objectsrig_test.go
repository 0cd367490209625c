package admin_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// echoObjects returns its arguments in its results.
type echoObjects struct{ EchoObjectsInterfaces }

func (echoObjects) Files(_ context.Context, q connector.FileQuery) client.ChannelFiles {
	return client.ChannelFiles{Waiting: client.FileList{Items: []client.ChannelFile{{Name: q.Channel + "/" + q.Search}}, Total: q.Limit}}
}

func (echoObjects) LastMessages(context.Context) client.LastMessages { return client.LastMessages{} }

func (echoObjects) Test(_ context.Context, name string, spec *odb.OutgoingSpec) client.ConnectionTest {
	return client.ConnectionTest{Note: name + " " + spec.Type}
}

func (echoObjects) Verify(_ context.Context, name string) client.Verification {
	return client.Verification{Name: name, Checks: []client.VerificationCheck{}}
}

func (echoObjects) Target(spec *odb.OutgoingSpec) string { return spec.Host }

// noDevices cannot reach any device.
type noDevices struct{ NoDevicesInterfaces }

var errNoDevices = errors.New("the node is unreachable")

func (noDevices) ReadRegisters(context.Context, string, client.RegisterQuery) (client.RegisterValues, error) {
	return client.RegisterValues{}, errNoDevices
}

func (noDevices) SerialPorts(context.Context, string) ([]string, error) { return nil, errNoDevices }

func (noDevices) Browse(context.Context, string, int64, client.BrowseRequest) (client.BrowseResult, error) {
	return client.BrowseResult{}, errNoDevices
}

// objectCalls calls the routes behind the pages of channels and connections.
func objectCalls(t *testing.T, c *client.Client) {
	t.Helper()
	const folder = `{"type":"folder"}`
	create(t, c, "outgoing", "inbox", folder)
	create(t, c, "channel", "files", `{"transport":"file","connection":"inbox","service":"demo.echo"}`)
	if got := must2(c.ChannelFiles(t.Context(), "files", "a b", 7))(t).Waiting; got.Total != 7 || got.Items[0].Name != "files/a b" {
		t.Errorf("the waiting files are %+v", got)
	}
	_, notOPCUA := c.Browse(t.Context(), "inbox", client.BrowseRequest{})
	problemOf(t, notOPCUA, http.StatusBadRequest)
	_, badName := c.GenerateClientCertificate(t.Context(), strings.Repeat("x", 300))
	problemOf(t, badName, http.StatusUnprocessableEntity)
	must2(c.LastMessages(t.Context()))(t)
	_, noWSDL := c.DescribeWSDL(t.Context(), client.DescribeWSDLRequest{})
	problemOf(t, noWSDL, http.StatusUnprocessableEntity)
	if got := must2(c.TestConnection(t.Context(), client.TestConnection{Name: "new", Spec: json.RawMessage(folder)}))(t); got.Note != "new folder" {
		t.Errorf("the test is %+v", got)
	}
	_, missing := c.VerifyConnection(t.Context(), "missing")
	problemOf(t, missing, http.StatusNotFound)
}
