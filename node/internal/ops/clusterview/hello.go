package clusterview

import (
	"context"
	"os"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// odbUp is what a node says of an ODB that answers.
const odbUp = "up"

// hello is what a node answers to the question how it is.
type hello struct {
	ID          string         `json:"id"`
	Name        string         `json:"name"`
	PID         int            `json:"pid"`
	Version     string         `json:"version"`
	Revision    int64          `json:"revision"`
	Ready       bool           `json:"ready"`
	InFlight    int64          `json:"in_flight"`
	Problems    []odb.Problem  `json:"problems"`
	Links       []cluster.Link `json:"links"`
	Hears       []string       `json:"hears"`       // ids of the nodes that its gossip hears now
	GossipKeys  []string       `json:"gossip_keys"` // ids, that of the one in use first
	ODB         string         `json:"odb"`         // "up", or why it is not
	Started     time.Time      `json:"started"`     // its process
	Supervised  bool           `json:"supervised"`
	Certificate time.Time      `json:"certificate"` // its end
	Scheme      string         `json:"scheme"`      // that its traffic port speaks

	ProxyProtocol string            `json:"proxy_protocol,omitempty"`
	Floating      *nodeapi.Floating `json:"floating,omitempty"`

	Files []channelapi.FileProgress `json:"files,omitempty"`

	Resources *nodeapi.NodeResources `json:"resources,omitempty"`
	Work      *base.RunningWork      `json:"work,omitempty"`
}

// hello tells how this node is.
func (c *Cluster) hello() hello {
	self, now := c.cfg.Self, c.cfg.Condition()
	h := hello{
		ID: self.ID, Name: self.Name, PID: os.Getpid(), Version: self.Version, Revision: now.Revision,
		Ready: now.Ready, InFlight: now.InFlight, Problems: now.Problems, Links: c.cfg.Roster.Links(),
		GossipKeys: c.cfg.GossipKeys.IDs(), ODB: odbUp, Started: self.Started.UTC(), Supervised: self.Supervised, ProxyProtocol: self.ProxyProtocol,
	}
	h.Scheme, _, _ = strings.Cut(self.Traffic, "://")
	if control := c.cfg.Control(); control != nil {
		h.Certificate = control.Leaf.NotAfter.UTC()
	}
	for _, v := range c.cfg.Nodes.Views() {
		if v.Gossips && !v.Local {
			h.Hears = append(h.Hears, v.ID)
		}
	}
	if now.ODB != nil {
		h.ODB = now.ODB.Error()
	}
	h.Floating, h.Files = c.floating(), now.Files
	h.Resources = c.resources()
	h.Work = now.Work
	return h
}

// floating is the floating address as this node knows it; nil: there is none.
func (c *Cluster) floating() *nodeapi.Floating {
	if c.cfg.Floating == nil {
		return nil
	}
	return c.cfg.Floating()
}

// hellos asks every node how it is.
func (c *Cluster) hellos(ctx context.Context) []peer.Reply[hello] {
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	return c.askHello(ctx, c.hello)
}

// askHello asks every node until ctx ends, and corrects the state of those that do not respond.
func (c *Cluster) askHello(ctx context.Context, own func() hello) []peer.Reply[hello] {
	all := peer.AskAll(ctx, c.cfg.Nodes, "/hello", nil, func(context.Context) (hello, error) { return own(), nil })
	for i, r := range all {
		all[i].Node = c.silent.correct(r.Node, r.Err)
	}
	return all
}
