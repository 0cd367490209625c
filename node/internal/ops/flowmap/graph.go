package flowmap

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/flowapi"
	"signalbox.internal/odb"
)

// The kinds of elements.
const (
	kindChannel    = "channel"
	kindJob        = "job"
	kindService    = "service"
	kindTopic      = "topic"
	kindConnection = "outgoing"
)

// targetKinds has the kind of element at the end of each edge that starts at a service.
var targetKinds = map[link]string{serviceCall: kindService, connectionCall: kindConnection, publication: kindTopic}

type ref struct{ kind, name string }

func (r ref) String() string { return r.kind + "/" + r.name }

type graph struct {
	snap    *odb.Snapshot
	traffic map[key]flowapi.FlowTraffic
	nodes   map[ref]*flowapi.FlowNode
	edges   map[[2]ref]*flowapi.FlowEdge
}

// build returns the sorted elements and edges. snap is nil before the first configuration.
func build(snap *odb.Snapshot, services Services, traffic map[key]flowapi.FlowTraffic, backlogs map[string]int64) ([]flowapi.FlowNode, []flowapi.FlowEdge) {
	g := graph{snap: snap, traffic: traffic, nodes: map[ref]*flowapi.FlowNode{}, edges: map[[2]ref]*flowapi.FlowEdge{}}
	if snap != nil {
		running := services.List()
		g.addTargets(running)
		g.addChannels(backlogs)
		g.addJobs()
		for _, s := range running {
			uses, known := services.Uses(s.Name)
			g.addCode(s, uses, known)
		}
		g.addObserved()
	}
	nodes, edges := make([]flowapi.FlowNode, 0, len(g.nodes)), make([]flowapi.FlowEdge, 0, len(g.edges))
	for _, n := range g.nodes {
		nodes = append(nodes, *n)
	}
	for _, e := range g.edges {
		edges = append(edges, *e)
	}
	slices.SortFunc(nodes, func(a, b flowapi.FlowNode) int {
		return cmp.Or(strings.Compare(a.Kind, b.Kind), strings.Compare(a.Name, b.Name))
	})
	slices.SortFunc(edges, func(a, b flowapi.FlowEdge) int {
		return cmp.Or(strings.Compare(a.From, b.From), strings.Compare(a.To, b.To))
	})
	return nodes, edges
}

func (g *graph) define(n flowapi.FlowNode) ref {
	r := ref{n.Kind, n.Name}
	g.nodes[r] = &n
	return r
}

// connect adds an edge, and marks an end that was not defined before as undefined.
func (g *graph) connect(from, to ref, origin string, traffic flowapi.FlowTraffic) *flowapi.FlowEdge {
	for _, r := range []ref{from, to} {
		if g.nodes[r] == nil {
			g.define(flowapi.FlowNode{Kind: r.kind, Name: r.name, Undefined: true})
		}
	}
	target := g.nodes[to]
	if to.kind != kindChannel {
		target.FlowTraffic = sum(target.FlowTraffic, traffic)
	}
	e := &flowapi.FlowEdge{From: from.String(), To: to.String(), Origin: origin, FlowTraffic: traffic}
	g.edges[[2]ref{from, to}] = e
	return e
}

// addTargets defines the connections and services. Compiled services need no definition, and a
// defined service may not be running.
func (g *graph) addTargets(running []service.Info) {
	for _, c := range odb.Each[*odb.OutgoingSpec](g.snap) {
		g.define(flowapi.FlowNode{Kind: kindConnection, Name: c.Name, Type: c.S.Type, Disabled: !c.S.Enabled})
	}
	builtIn := service.Builtin().Package()
	add := func(name, engine, pkg, hash string, disabled bool) {
		g.define(flowapi.FlowNode{
			Kind: kindService, Name: name, Type: engine, Detail: pkg, Disabled: disabled, BuiltIn: pkg == builtIn && hash == "",
			FlowTraffic: g.traffic[key{Link: directCall, To: name}],
		})
	}
	for _, s := range odb.Each[*odb.ServiceSpec](g.snap) {
		add(s.Name, s.S.Engine, s.S.Package, s.S.Hash, !s.S.Enabled)
	}
	for _, s := range running {
		add(s.Name, s.Engine, s.Package, s.Hash, s.Settings.Disabled)
	}
}

func (g *graph) addChannels(backlogs map[string]int64) {
	for _, c := range odb.Each[*odb.ChannelSpec](g.snap) {
		n := flowapi.FlowNode{Kind: kindChannel, Name: c.Name, Type: c.S.Transport, Disabled: !c.S.Enabled, FlowTraffic: g.traffic[key{Link: channelCall, From: c.Name}]}
		source := ref{kindConnection, c.S.Connection}
		switch c.S.Transport {
		case odb.TransportHTTP:
			n.Detail = c.S.Method + " " + c.S.Path
		case odb.TransportTopic:
			source = g.define(flowapi.FlowNode{Kind: kindTopic, Name: c.S.Topic.Name})
		}
		channel := g.define(n)
		if c.S.Body == odb.BodyMCP {
			for _, name := range c.S.Services() {
				g.connect(channel, ref{kindService, name}, flowapi.FlowFromDefinition, g.traffic[key{channelCall, c.Name, name}])
			}
			continue
		}
		queue := g.connect(channel, ref{kindService, c.S.Service}, flowapi.FlowFromDefinition, n.FlowTraffic)
		if source.name != "" {
			queue = g.connect(source, channel, flowapi.FlowFromDefinition, g.traffic[key{Link: delivery, From: c.Name}])
		}
		if waiting, ok := backlogs[c.Name]; ok {
			queue.Backlog = &waiting
		}
	}
}

func (g *graph) addJobs() {
	for _, j := range odb.Each[*odb.JobSpec](g.snap) {
		traffic := g.traffic[key{Link: jobCall, From: j.Name}]
		job := g.define(flowapi.FlowNode{Kind: kindJob, Name: j.Name, Detail: cmp.Or(j.S.Cron, j.S.Interval, j.S.At), Disabled: !j.S.Enabled, FlowTraffic: traffic})
		g.connect(job, ref{kindService, j.S.Service}, flowapi.FlowFromDefinition, traffic)
	}
}

func (g *graph) addCode(s service.Info, uses []service.Use, known bool) {
	from := ref{kindService, s.Name}
	n := g.nodes[from]
	n.Dynamic, n.Workflow = !known && !n.BuiltIn, s.Workflow != nil
	for _, u := range outgoing.Resolve(g.snap, s.Spec, uses) {
		link := linkOf(u.Kind)
		to := ref{targetKinds[link], u.Name}
		switch {
		case slices.Contains([]string{"cache", "dictionary", "security", odb.KindVariable, odb.KindSecret}, u.Kind):
		case u.Name == "":
			n.Dynamic = true
		case g.edges[[2]ref{from, to}] == nil:
			e := g.connect(from, to, flowapi.FlowFromCode, g.traffic[key{link, s.Name, u.Name}])
			e.File, e.Line = u.File, u.Line
		}
	}
}

// addObserved adds the edges that only traffic reveals. An idle one is omitted if its target no
// longer exists or its service has changed since the last call.
func (g *graph) addObserved() {
	for k, traffic := range g.traffic {
		from, to := ref{kindService, k.From}, ref{targetKinds[k.Link], k.To}
		if to.kind == "" || !g.defined(from) || g.edges[[2]ref{from, to}] != nil {
			continue
		}
		caller, _ := g.snap.Get(kindService, k.From)
		if traffic.Count > 0 || g.defined(to) && traffic.LastCall.After(caller.Updated) {
			g.connect(from, to, flowapi.FlowFromTraffic, traffic)
		}
	}
}

func (g *graph) defined(r ref) bool { return g.nodes[r] != nil && !g.nodes[r].Undefined }
