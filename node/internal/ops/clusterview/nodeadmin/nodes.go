// Package nodeadmin handles the admin operations for nodes, their certificates and the load balancer.
package nodeadmin

import (
	"context"
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// Nodes inspects and changes the cluster's nodes. A name can also be an ID.
type Nodes interface {
	Topology(ctx context.Context) nodeapi.Topology
	Certificates(ctx context.Context) nodeapi.Certificates
	// Node returns a node's own report.
	Node(ctx context.Context, name string) (nodeapi.NodeDetail, error)
	// Rotate sets a node's rotation state, and returns once every reachable node has read it.
	Rotate(ctx context.Context, name string, r odb.Rotation) (nodeapi.Node, error)
	// Weigh sets a node's share of the requests.
	Weigh(ctx context.Context, name string, weight int) (nodeapi.Node, error)
	// Remove evicts a node permanently.
	Remove(ctx context.Context, name string) error
	// Restart shuts a node down gracefully and returns its previous state. It returns a Conflict if
	// no supervisor would start the node again.
	Restart(ctx context.Context, name string) (nodeapi.Node, error)
}

// Buffers records the readings that are lost with a node.
type Buffers interface {
	RecordBuffers(ctx context.Context, leases odb.Leases, node string) (lost []string, err error)
}

// Handlers has what the operations need.
type Handlers struct {
	Nodes    Nodes
	Balancer Balancer
	Buffers  Buffers
	Sealer   Sealer
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(nodeapi.GetTopology, h.topology),
		endpoint.Handle(nodeapi.GetNode, h.getNode),
		endpoint.Handle(nodeapi.SetRotationOp, h.setRotation),
		endpoint.Handle(nodeapi.SetWeightOp, h.setWeight),
		endpoint.Handle(nodeapi.RemoveNode, h.removeNode),
		endpoint.Handle(nodeapi.RestartNode, h.restartNode),
		endpoint.Handle(nodeapi.ListCertificates, h.listCertificates),
		endpoint.Handle(nodeapi.DescribeCertificates, describeCertificates),
		endpoint.Handle(nodeapi.ReadCertificateFiles, h.readCertificateFiles),
		endpoint.Handle(nodeapi.GetBalancer, h.balancer),
		endpoint.Handle(nodeapi.RunningRequests, h.running),
		endpoint.Handle(nodeapi.FailedRequests, h.failed),
	}
}

func (h Handlers) topology(c *endpoint.Call, _ wire.None) (nodeapi.Topology, error) {
	return h.Nodes.Topology(c.Context()), nil
}

func (h Handlers) getNode(c *endpoint.Call, in wire.Name) (nodeapi.NodeDetail, error) {
	return h.Nodes.Node(c.Context(), in.Name)
}

func (h Handlers) setRotation(c *endpoint.Call, in wire.NameAndBody[nodeapi.SetRotation]) (nodeapi.Node, error) {
	rotation := in.Body.Rotation
	var faults odb.Faults
	if !rotation.Valid() {
		faults.Add("/rotation", "invalid rotation %.40q; expected online, draining or maintenance", rotation)
	}
	if err := faults.Err("set rotation", in.Name); err != nil {
		return nodeapi.Node{}, err
	}
	n, err := h.Nodes.Rotate(c.Context(), in.Name, rotation)
	if err != nil {
		return nodeapi.Node{}, err
	}
	c.About("node", n.Name)
	c.Audit("rotation set", "rotation", string(rotation))
	return n, nil
}

func (h Handlers) setWeight(c *endpoint.Call, in wire.NameAndBody[nodeapi.SetWeight]) (nodeapi.Node, error) {
	weight := in.Body.Weight
	var faults odb.Faults
	if weight == nil {
		faults.Add("/weight", "is required and must be 0 to %d; the default weight is %d", odb.MaxWeight, odb.UsualWeight)
	}
	if err := faults.Err("set weight", in.Name); err != nil {
		return nodeapi.Node{}, err
	}
	n, err := h.Nodes.Weigh(c.Context(), in.Name, *weight)
	if err != nil {
		return nodeapi.Node{}, err
	}
	c.About("node", n.Name)
	c.Audit("weight set", "weight", *weight)
	return n, nil
}

func (h Handlers) removeNode(c *endpoint.Call, in wire.Name) (wire.None, error) {
	lost := h.recordBuffers(c, in.Name)
	if err := h.Nodes.Remove(c.Context(), in.Name); err != nil {
		return wire.None{}, err
	}
	c.About("node", in.Name)
	c.Audit("node removed", lost...)
	return wire.None{}, nil
}

// recordBuffers records the readings that the removal of a node loses, and returns them as attributes for
// the audit log. It never prevents the removal, because the host may be dead or stolen.
func (h Handlers) recordBuffers(c *endpoint.Call, node string) (attrs []any) {
	lost, err := h.Buffers.RecordBuffers(c.Context(), c.Env.Store, node)
	if len(lost) > 0 {
		attrs = append(attrs, "readings", strings.Join(lost, "; "))
	}
	if err != nil {
		attrs = append(attrs, "error", err.Error())
	}
	return attrs
}

func (h Handlers) restartNode(c *endpoint.Call, in wire.Name) (nodeapi.Node, error) {
	n, err := h.Nodes.Restart(c.Context(), in.Name)
	if err != nil {
		return nodeapi.Node{}, err
	}
	c.About("node", n.Name)
	c.Audit("node restarts")
	return n, nil
}

func (h Handlers) listCertificates(c *endpoint.Call, _ wire.None) (nodeapi.Certificates, error) {
	out := h.Nodes.Certificates(c.Context())
	if out.Nodes == nil {
		out.Nodes = []nodeapi.NodeCertificate{}
	}
	return out, nil
}
