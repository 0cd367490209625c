package config

import (
	"os"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Setting describes one key of DIR/node.toml.
type Setting struct {
	Key     string // in the file
	Env     string // environment variable that sets it
	Flag    string // command line flag without dashes; empty: it has none
	Default string // as it would be written
	Help    string // what it does and when to change it
}

// Settings lists every key in the order of the template.
func Settings() []Setting {
	all := settings()
	out := make([]Setting, len(all))
	for i, s := range all {
		out[i] = Setting{Key: s.key, Env: s.env(), Flag: s.flag, Default: s.fallback(), Help: s.help}
	}
	return out
}

type setting struct {
	key, flag string
	def       string
	reason    string        // why the default is what it is, when it depends on the box
	derive    func() string // makes the default when it depends on the box
	help      string
	shared    bool // what services and clients meet, on whatever box the cluster runs
	field     func(*Config) value
}

func (s setting) env() string { return "SIGNALBOX_" + strings.ToUpper(s.key) }

func (s setting) fallback() string {
	if s.derive != nil {
		return s.derive()
	}
	return s.def
}

func settings() []setting {
	return slices.Concat(identity(), ports(), network(), requests(), limits())
}

func identity() []setting {
	return []setting{
		{
			key: "name", flag: "node", derive: hostName, reason: "host name",
			help:  "Name of this node. It must be unique in the cluster.",
			field: func(c *Config) value { return textValue{&c.Name, checkName} },
		},
		{
			key: "cluster", flag: "cluster", def: "signalbox",
			help:  "Name of the cluster that this node founds, as people see it.",
			field: func(c *Config) value { return textValue{&c.Cluster, checkName} },
		},
		{
			key: "roles", flag: "roles", def: "server,scheduler",
			help:  "What this node does for the cluster, separated by commas. server: it answers requests and does the runs of jobs. scheduler: it may lead the scheduler, which one node at a time does. Without server it hands all requests on to other nodes.",
			field: func(c *Config) value { return textValue{&c.Roles, checkRoles} },
		},
		{
			key: "odb", flag: "odb", def: "sqlite:odb.sqlite",
			help:  "Where the operational database is: sqlite: and a file (a relative path starts in the node's folder), or replicated: the nodes keep it themselves, without a database server, or postgres:// or mysql:// with USER:PASSWORD@HOST:PORT/DATABASE, or oracle:// with USER:PASSWORD@HOST:PORT/SERVICE.",
			field: func(c *Config) value { return textValue{&c.ODB, checkODB} },
		},
		{
			key: "log_level", flag: "log-level", def: "info",
			help:  "How much is logged: debug, info, warn or error.",
			field: func(c *Config) value { return textValue{&c.LogLevel, oneOf("debug", "info", "warn", "error")} },
		},
		{
			key: "log_format", flag: "log-format", def: "text",
			help:  "How it is logged: text for people, json for log collectors.",
			field: func(c *Config) value { return textValue{&c.LogFormat, oneOf("text", "json")} },
		},
	}
}

func ports() []setting {
	return []setting{
		{
			key: "traffic", flag: "traffic", def: ":11223",
			help:  "Address of the traffic port, where clients call channels. Port 0 picks a free one.",
			field: func(c *Config) value { return textValue{&c.Traffic, checkAddress} },
		},
		{
			key: "traffic_tls_cert", help: "PEM file with the certificate (and its chain) of the traffic port, read again when it changes. Without any certificate the port speaks plain HTTP.",
			field: func(c *Config) value { return textValue{&c.TrafficTLSCert, anyText} },
		},
		{
			key: "traffic_tls_key", help: "PEM file with the key of traffic_tls_cert; it may be the same file.",
			field: func(c *Config) value { return textValue{&c.TrafficTLSKey, anyText} },
		},
		{
			key: "traffic_tls_folder", help: "Folder with more certificates and their keys, PEM files of any names in it or in folders of it, such as /etc/letsencrypt/live. Each client gets that of the host it asks for.",
			field: func(c *Config) value { return textValue{&c.TrafficTLSFolder, anyText} },
		},
		{
			key:   "proxy_protocol",
			help:  "Addresses or networks of balancers, separated by commas, that begin each connection to the traffic port with a header of the PROXY protocol (v1 or v2), which tells the client's address. They must, and nobody else may.",
			field: func(c *Config) value { return textValue{&c.ProxyProtocol, checkProxies} },
		},
		{
			key: "control", flag: "control", def: ":8183",
			help:  "Address of the control port: the admin API, always TLS. Port 0 picks a free one.",
			field: func(c *Config) value { return textValue{&c.Control, checkAddress} },
		},
	}
}

// network is how the node is found in the networks that it is in.
func network() []setting {
	return []setting{
		{
			key: "gossip", flag: "gossip", def: ":7946",
			help:  "Address of the gossip port (UDP and TCP), by which nodes hear of each other. Port 0 picks a free one, and so does the node when it is not set and the usual port is taken. Not set, it keeps to loopback when control does.",
			field: func(c *Config) value { return textValue{&c.Gossip, checkAddress} },
		},
		{
			key: "advertise", flag: "advertise",
			help:  "Address (without a port) by which other nodes reach this one. Empty: the first address of the box.",
			field: func(c *Config) value { return textValue{&c.Advertise, checkIP} },
		},
		{
			key:   "floating_address",
			help:  "Address with its network, such as 10.0.0.100/24, that one ready node of the cluster has at a time, so that clients need to know no other. Set the same on every node; an interface may follow (10.0.0.100/24 eth0), else it is the one in that network. Only on Linux; the service needs more rights for it, which signalbox config rights gives.",
			field: func(c *Config) value { return textValue{&c.FloatingAddress, checkFloating} },
		},
		{
			key: "network", def: "wired", shared: true,
			help:  "What lies between the nodes: wired, radio (slow or lossy links, VPN), or bench (one box, tests).",
			field: func(c *Config) value { return textValue{&c.Network, oneOf("wired", "radio", "bench")} },
		},
		{
			key: "gossip_udp", def: "true",
			help:  "Gossip by UDP as well. Set it to false where UDP is not allowed: then all goes by TCP, and a dead node is noticed a little later.",
			field: func(c *Config) value { return boolValue{&c.GossipUDP} },
		},
		{
			key: "encrypt_requests", def: "true",
			help:  "Encrypt the requests that nodes hand on to each other. Set it to false on every node where you trust the network between them: it spares processor time. Between two nodes that differ they are encrypted.",
			field: func(c *Config) value { return boolValue{&c.EncryptRequests} },
		},
		{
			key: "announce", def: "true",
			help:  "Announce the node on the local network (UDP port 7947), so that signalbox join --discover finds the cluster. A node whose control port only its own box reaches announces nothing, whatever is set.",
			field: func(c *Config) value { return boolValue{&c.Announce} },
		},
	}
}

// requests are the bounds of what clients send.
func requests() []setting {
	return []setting{
		{
			key: "max_header", def: "64KiB", shared: true,
			help:  "Largest header of a request; a larger one is refused with 431.",
			field: func(c *Config) value { return sizeValue{&c.MaxHeader, 4 << 10, 16 << 20} },
		},
		{
			key: "read_header_timeout", def: "10s", shared: true,
			help:  "Longest time that a client may take to send a request's header.",
			field: func(c *Config) value { return durationValue{&c.ReadHeaderTimeout, 100 * time.Millisecond, time.Hour} },
		},
		{
			key: "idle_timeout", def: "11m", shared: true,
			help:  "How long the traffic port keeps a connection that is not used; longer than the balancer before it does (Google's: 10m), or that one answers 502 now and then.",
			field: func(c *Config) value { return durationValue{&c.IdleTimeout, time.Second, 24 * time.Hour} },
		},
		{
			key: "body_timeout", def: "30s", shared: true,
			help:  "How long a client may pause while it sends a request's body; then the request fails.",
			field: func(c *Config) value { return durationValue{&c.BodyTimeout, time.Second, 24 * time.Hour} },
		},
		{
			key: "answer_timeout", def: "1m", shared: true,
			help:  "How long a client may take for 64 KiB of an answer before its connection ends.",
			field: func(c *Config) value { return durationValue{&c.AnswerTimeout, time.Second, 24 * time.Hour} },
		},
		{
			key: "half_close", def: "false", shared: true,
			help:  "Whether a client that closes its sending side after a GET, HEAD or OPTIONS request still gets the response. Otherwise the request is canceled. Other methods always run to their end.",
			field: func(c *Config) value { return boolValue{&c.HalfClose} },
		},
		{
			key: "drain_timeout", def: "30s", shared: true,
			help:  "How long a node that stops waits for the requests in flight.",
			field: func(c *Config) value { return durationValue{&c.DrainTimeout, 0, time.Hour} },
		},
	}
}

func limits() []setting {
	return []setting{
		{
			key: "service_timeout", def: "30s", shared: true,
			help:  "Longest time of a call to a service that names no time of its own.",
			field: func(c *Config) value { return durationValue{&c.ServiceTimeout, time.Millisecond, 24 * time.Hour} },
		},
		{
			key: "service_memory", def: "32MiB", shared: true,
			help:  "Memory that one virtual machine of a deployed service may use; a call that needs more is stopped. An input may have half of it at most.",
			field: func(c *Config) value { return sizeValue{&c.ServiceMemory, 4 << 20, 4 << 30} },
		},
		{
			key: "service_vms", def: "64", shared: true,
			help:  "Calls that one deployed package runs at a time, each in a virtual machine; more wait.",
			field: func(c *Config) value { return intValue{&c.ServiceVMs, 1, 100_000} },
		},
		{
			key: "service_vms_total", def: "256", shared: true,
			help:  "Calls that all deployed packages run at a time; more wait, and so they do when the box has no memory for so many. At least service_vms.",
			field: func(c *Config) value { return intValue{&c.ServiceVMsTotal, 1, 100_000} },
		},
		{
			key: "data_folder", def: "data",
			help:  "Folder of the SQLite files that services use by name (a relative path starts in the node's folder). Nodes of one box may share it.",
			field: func(c *Config) value { return textValue{&c.DataFolder, checkPath} },
		},
		{
			key:   "file_roots",
			help:  "Folders on this box whose files outgoing connections of type folder may use, and all below them, separated by commas. DIR/files is always one of them.",
			field: func(c *Config) value { return textValue{&c.FileRoots, anyText} },
		},
		{
			key: "deploy_folder", def: "true",
			help:  "Watch the folder deploy in the node's folder and deploy every package that changes there.",
			field: func(c *Config) value { return boolValue{&c.DeployFolder} },
		},
		{
			key: "deploy_every", def: "1s",
			help:  "How often the folder deploy is looked at.",
			field: func(c *Config) value { return durationValue{&c.DeployEvery, 50 * time.Millisecond, time.Hour} },
		},
	}
}

// hostName makes a node's name from the first label of the box's host name.
func hostName() string {
	host, err := os.Hostname()
	if err != nil {
		return "node"
	}
	host, _, _ = strings.Cut(strings.ToLower(host), ".")
	name := strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII || !isNameRune(r) {
			return -1
		}
		return r
	}, host)
	if checkName(name) != nil {
		return "node"
	}
	return name
}

// Shown returns all settings of c by key, without the credentials in them.
func (c *Config) Shown() map[string]string {
	out := map[string]string{}
	for _, s := range settings() {
		out[s.key] = hideCredentials(s.field(c).String())
	}
	return out
}

// Shared returns the settings of c that are not at their default and that belong
// to the cluster rather than to the box: limits and times that its services and
// clients meet. A backup takes them along. The cluster's name is not among them.
func (c *Config) Shared() map[string]string {
	out := map[string]string{}
	for _, s := range settings() {
		var standard Config
		usual := s.field(&standard)
		if !s.shared || usual.set(s.fallback()) != nil {
			continue
		}
		if text := s.field(c).String(); text != usual.String() {
			out[s.key] = text
		}
	}
	return out
}

// IsShared reports whether the setting of that key is one of those of [Config.Shared].
func IsShared(key string) bool {
	return slices.ContainsFunc(settings(), func(s setting) bool { return s.key == key && s.shared })
}
