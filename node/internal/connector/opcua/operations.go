package opcua

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/service"
)

const (
	readOp  = "opcua.read"
	writeOp = "opcua.write"
)

type readArgs struct {
	connector.On
	Nodes []string `json:"nodes" required:"true" help:"Up to 1,000 node IDs, such as nsu=urn:plant;s=Level."`

	nodes []node
}

// Read implements [connector.Reader].
func (a *readArgs) Read(operation string) error {
	if len(a.Nodes) == 0 || len(a.Nodes) > maxNodes {
		return connector.WrongArgs(operation, a.Connection, fmt.Errorf("nodes must have 1 to %d items, got %d", maxNodes, len(a.Nodes)))
	}
	for i, text := range a.Nodes {
		n, err := parseNode(text)
		if err != nil {
			return connector.WrongArgs(operation, a.Connection, fmt.Errorf("nodes[%d] %w", i, err))
		}
		a.nodes = append(a.nodes, n)
	}
	return nil
}

type readResult struct {
	Readings []reading `json:"readings" help:"One for each node, in the same order. A node that cannot be read has the quality bad."`
}

func read(ctx context.Context, l *link, _ *service.Call, a *readArgs) (out readResult, err error) {
	err = l.query(ctx, func(s *session) error {
		ids, err := s.resolve(a.nodes...)
		if err != nil {
			return err
		}
		items := make([]*ua.ReadValueID, len(ids))
		for i, id := range ids {
			items[i] = valueOf(id)
		}
		values, err := s.read(items...)
		if err != nil {
			return err
		}
		for i, v := range values {
			out.Readings = append(out.Readings, newReading(a.nodes[i], v, time.Now()))
		}
		return nil
	})
	return out, err
}

type writeArgs struct {
	connector.On
	Node  string          `json:"node" required:"true" help:"The node ID."`
	Value json.RawMessage `json:"value" required:"true" help:"The value, or a list for an array."`
	Type  string          `json:"type" enum:"boolean,sbyte,byte,int16,uint16,int32,uint32,int64,uint64,float,double,string,datetime,bytestring" help:"The value's type; by default, that of the variable's current value."`

	node node
}

// Read implements [connector.Reader].
func (a *writeArgs) Read(operation string) (err error) {
	if a.node, err = parseNode(a.Node); err != nil {
		return connector.WrongArgs(operation, a.Connection, fmt.Errorf("node %w", err))
	}
	if a.Value == nil {
		return connector.WrongArgs(operation, a.Connection, errors.New("value is required"))
	}
	return nil
}

// Describe implements [connector.Described].
func (a *writeArgs) Describe(connector.Link) string { return a.Node }

type writeResult struct{}

func write(ctx context.Context, l *link, c *service.Call, a *writeArgs) (writeResult, error) {
	if !l.Writable {
		return writeResult{}, connector.ReadOnly(writeOp, a.Connection, "opcua.writable")
	}
	value, err := a.variant(ctx, l)
	if err != nil {
		return writeResult{}, err
	}
	w := readings.Write{Call: c, Connection: a.Connection, Text: string(a.Value)}
	return writeResult{}, w.Do(ctx, a.Node, a.Value, func() error { return a.send(ctx, l, value, &w) })
}

func (a *writeArgs) send(ctx context.Context, l *link, value *ua.Variant, w *readings.Write) error {
	_, err := l.once(ctx, func(s *session) error {
		ids, err := s.resolve(a.node)
		if err == nil {
			err = w.Begin(ctx)
		}
		if err != nil {
			return err
		}
		r, err := expect[*ua.WriteResponse](s.call(&ua.WriteRequest{NodesToWrite: []*ua.WriteValue{
			{NodeID: ids[0], AttributeID: ua.AttributeIDValue, Value: &ua.DataValue{EncodingMask: ua.DataValueValue, Value: value}},
		}}))
		if err == nil {
			err = checkCount(len(r.Results), 1)
		}
		if err == nil && qualityOf(r.Results[0]) != qualityGood {
			err = fault(r.Results[0])
		}
		return err
	})
	f, rejected := errors.AsType[fault](err)
	return w.End(err, rejected && f.unexecuted())
}

// variant converts the value to its type. It reads the variable even if the type is given, so
// that a session that has ended is replaced before the write.
func (a *writeArgs) variant(ctx context.Context, l *link) (*ua.Variant, error) {
	var current []*ua.DataValue
	err := l.query(ctx, func(s *session) error {
		ids, err := s.resolve(a.node)
		if err == nil {
			current, err = s.read(valueOf(ids[0]))
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	typeName, status := a.Type, current[0].Status
	if status == ua.StatusBadNodeIDUnknown || status == ua.StatusBadNodeIDInvalid {
		return nil, l.rejected(fault(status))
	}
	if i := int(current[0].Value.Type()) - 1; typeName == "" && i >= 0 && i < len(writableTypes) {
		typeName = writableTypes[i].name
	}
	if typeName == "" {
		return nil, connector.WrongArgs(writeOp, a.Connection, fmt.Errorf("type is required, because the variable has no value of a writable type; its status is %s", statusName(status)))
	}
	value, err := toVariant(a.Value, typeName)
	if err != nil {
		return nil, connector.WrongArgs(writeOp, a.Connection, err)
	}
	return value, nil
}

// unexecuted reports that a write with this status has certainly had no effect.
func (f fault) unexecuted() bool {
	return f.endsSession() || slices.Contains([]ua.StatusCode{
		ua.StatusBadNodeIDUnknown, ua.StatusBadNodeIDInvalid, ua.StatusBadNotWritable, ua.StatusBadUserAccessDenied,
		ua.StatusBadTypeMismatch, ua.StatusBadOutOfRange, ua.StatusBadWriteNotSupported,
		ua.StatusBadTooManyOperations, ua.StatusBadRequestTooLarge,
	}, ua.StatusCode(f))
}
