package odb

import (
	"strconv"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

// BalancerSpec says how the traffic port of every node admits requests, and which node
// answers them. A cluster has at most one; without it the defaults hold.
type BalancerSpec struct {
	MaxInFlight    int      `json:"max_in_flight" title:"Max concurrent requests" help:"Requests over this limit wait for up to queue_for, then receive 503. Counted per node." default:"2048" min:"1" max:"1000000" class:"site"`
	QueueFor       Duration `json:"queue_for" title:"Queue timeout" help:"How long a request over max_in_flight may wait in the queue." default:"1s" class:"site"`
	MaxPerSource   int      `json:"max_per_source" title:"Max concurrent requests per client" help:"Limit per client address (per /64 network for IPv6). Requests over it receive 429; 0 means no limit. Counted per node." min:"0" max:"1000000" class:"site"`
	TrustedProxies []string `json:"trusted_proxies" title:"Trusted proxies" help:"Addresses whose X-Forwarded-For header is trusted. The header is removed from all other requests." example:"10.0.0.5" class:"site"`
	HTTPSOnly      bool     `json:"https_only" title:"HTTPS only" help:"Reject plain HTTP on the traffic port while the port has a certificate. External load balancers must then use HTTPS for their health checks too." class:"site"`
	Policy         string   `json:"policy" title:"Policy" help:"How a node is chosen for each request, taking node weights into account. round_robin: each node in turn; least_requests: the less busy of two random nodes; random: a random node; address, header, cookie: the same node for the same client address or value, unless that node is overloaded; sticky: the client's previous node, recorded in a signed cookie." enum:"round_robin,least_requests,random,address,header,cookie,sticky" default:"round_robin" class:"site"`
	PolicyKey      string   `json:"policy_key" title:"Header or cookie" help:"Name of the header or cookie whose value selects the node. Requests without it are routed by client address." when:"policy=header,cookie" required:"true" example:"X-Customer" class:"site"`
	LocalFirst     bool     `json:"local_first" title:"Local first" help:"Handle a request on the node that received it while that node has a free CPU core, which saves a network hop. Each request in progress counts as one core, and forwarding counts as another. When no core is free, or this is off, the policy decides." when:"policy=round_robin,least_requests,random" default:"true" class:"site"`
	CheckEvery     Duration `json:"check_every" title:"Health check interval" help:"How often each node checks the health of the others. Two consecutive failures take a node out of rotation, and two successes bring it back." default:"400ms" class:"site"`
	CheckTimeout   Duration `json:"check_timeout" title:"Health check timeout" help:"How long a node may take to respond to a health check. A node that fails silently receives no new requests after this timeout plus check_every." default:"500ms" class:"site"`
	AccessLog      string   `json:"access_log" title:"Access log" help:"Which requests the receiving node logs. failed: requests that the load balancer rejected, that were interrupted or retried on another node, that returned a 5xx status, or whose response took a second or more to start, up to ten per second (a channel's 4xx response does not count as failed); all: every request; none: no requests. Omitted requests are counted." enum:"failed,all,none" default:"failed" class:"site"`
	AccessLogOneIn int      `json:"access_log_one_in" title:"Sample one in" help:"Log one in this many successful requests." when:"access_log=all" default:"1" min:"1" max:"1000000" class:"site"`
	Description    string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"site"`

	bindings
}

// The shortest and the longest time between two checks, and for one.
const (
	leastCheck = Duration(50 * time.Millisecond)
	mostCheck  = Duration(time.Minute)
)

// Validate checks what tags cannot: addresses, names of headers and cookies, and times.
func (s *BalancerSpec) Validate() Faults {
	var f Faults
	for i, a := range s.TrustedProxies {
		if _, err := ParsePrefix(a); err != nil {
			f.Report("/trusted_proxies/"+strconv.Itoa(i), message.Of(err))
		}
	}
	checkPolicyKey(&f, s.PolicyKey)
	checkPause(&f, "/check_every", s.CheckEvery)
	checkPause(&f, "/check_timeout", s.CheckTimeout)
	return f
}

func checkPause(f *Faults, field string, d Duration) {
	if d < leastCheck || d > mostCheck {
		f.Report(field, invalid.OutOfRange.New("value", d.String(), "min", leastCheck.String(), "max", mostCheck.String()))
	}
}

// Claims allows one balancer a cluster.
func (s *BalancerSpec) Claims() []string { return []string{"is the one balancer"} }

// BalancingRules say what is special about a channel's requests for the balancer.
type BalancingRules struct {
	Policy    string `json:"policy" title:"Policy" help:"How a node is chosen for each request. balancer: use the policy of the balancer definition, whose help describes the other values." enum:"balancer,round_robin,least_requests,random,address,header,cookie,sticky" default:"balancer" class:"portable"`
	PolicyKey string `json:"policy_key" title:"Header or cookie" help:"Name of the header or cookie whose value selects the node. Requests without it are routed by client address." when:"policy=header,cookie" required:"true" example:"X-Customer" class:"portable"`
	Priority  string `json:"priority" title:"Priority" help:"Higher-priority requests leave the queue first; lower-priority requests are rejected first when the queue is full." enum:"low,normal,high" default:"normal" class:"portable"`
	Repeat    bool   `json:"repeat" title:"Retry with idempotency key" help:"Declares that the service processes each Idempotency-Key only once. If a node fails, a request with that header is retried on another node regardless of its method. Otherwise only GET, HEAD, OPTIONS, PUT and DELETE requests are retried." class:"portable"`
}

// Validate checks the name of the header or cookie.
func (s *BalancingRules) Validate() Faults {
	var f Faults
	checkPolicyKey(&f, s.PolicyKey)
	return f
}

// checkPolicyKey refuses what can be the name of neither a header nor a cookie.
func checkPolicyKey(f *Faults, name string) {
	if name != "" && !validHeader(name, "") {
		f.Report("/policy_key", invalid.Syntax.New("subject", "a header or cookie name", "example", "X-Customer").Extended(", got %q", name))
	}
}
