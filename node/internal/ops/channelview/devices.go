package channelview

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"strings"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/connector/modbus"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/deviceapi"
)

const (
	registersPath   = "/channels/registers"
	serialPortsPath = "/channels/serial-ports"
)

type registerRequest struct {
	Connection string                  `json:"connection"`
	Query      deviceapi.RegisterQuery `json:"query"`
}

// ReadRegisters returns what a channel on the node q.Node would read.
func (v View) ReadRegisters(ctx context.Context, connection string, q deviceapi.RegisterQuery) (deviceapi.RegisterValues, error) {
	return onNode(ctx, nodeRoute{v.Nodes, q.Node, registersPath}, registerRequest{connection, q}, v.ownRegisters)
}

// SerialPorts lists the serial ports of a node's host.
func (v View) SerialPorts(ctx context.Context, node string) ([]string, error) {
	return onNode(ctx, nodeRoute{v.Nodes, node, serialPortsPath}, struct{}{}, ownSerialPorts)
}

func ownSerialPorts(context.Context, struct{}) ([]string, error) { return modbus.SerialPorts() }

// nodeRoute is a peer route on a named node.
type nodeRoute struct {
	nodes      *peer.Nodes
	name, path string
}

// onNode calls own if the route is on this node, and otherwise the route, which serves own.
func onNode[In, Out any](ctx context.Context, to nodeRoute, in In, own func(context.Context, In) (Out, error)) (out Out, err error) {
	node, found := to.nodes.View(to.name)
	switch {
	case !found:
		return out, errors.New("the cluster has no such node; list them with signalbox nodes")
	case node.Local:
		return own(ctx, in)
	}
	err = to.nodes.Ask(ctx, node, to.path, in, &out)
	if refusal, ok := errors.AsType[*peer.Refusal](err); ok {
		return out, errors.New(refusal.Reason)
	}
	return out, err
}

var (
	byteOrders = []string{"abcd", "cdab", "badc", "dcba"}
	wideNumber = regexp.MustCompile(`^(\w+:\d+:[a-z]+(?:32|64))(?::\w+)?$`)
)

func (v View) ownRegisters(ctx context.Context, in registerRequest) (deviceapi.RegisterValues, error) {
	out := deviceapi.RegisterValues{Node: in.Query.Node}
	var specs []string
	for _, r := range in.Query.Registers {
		specs = append(specs, r.Register)
		if m := wideNumber.FindStringSubmatch(r.Register); m != nil {
			for _, order := range byteOrders { // overlapping registers share one request
				specs = append(specs, m[1]+":"+order)
			}
		}
	}
	live, err := v.Connections.ReadRegisters(ctx, in.Connection, in.Query.Unit, specs)
	if err != nil {
		return out, errors.New(service.AsError(err).Message)
	}
	for _, r := range in.Query.Registers {
		value := convert(r, live[0])
		live = live[1:]
		if wideNumber.MatchString(r.Register) {
			value.Orders = map[string]any{}
			for i, order := range byteOrders {
				if other := convert(r, live[i]); other.Error == "" {
					value.Orders[order] = other.Value
				}
			}
			live = live[len(byteOrders):]
		}
		out.Items = append(out.Items, value)
	}
	return out, nil
}

func convert(r deviceapi.Register, live modbus.LiveValue) deviceapi.RegisterValue {
	out := deviceapi.RegisterValue{Name: r.Name, Words: live.Words, Raw: live.Value}
	var value any
	markers, err := readings.ParseMarkers(strings.Fields(r.Missing))
	if err == nil {
		value, out.Error, err = live.WithoutMarkers(markers)
	}
	if err == nil {
		rules := readings.Values{r.Name: {Scale: cmp.Or(r.Scale, 1), Offset: r.Offset}}
		out.Value, err = rules.Convert(r.Name, value)
	}
	out.NoValue = err == nil && out.Error != ""
	if err != nil {
		out.Error = err.Error()
	}
	return out
}
