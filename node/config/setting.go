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
	return slices.Concat(identity(), ports(), network(), requests(), limits(), python())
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
			help:  "Display name of the cluster that this node creates.",
			field: func(c *Config) value { return textValue{&c.Cluster, checkName} },
		},
		{
			key: "roles", flag: "roles", def: "server,scheduler",
			help:  "Comma-separated roles of this node. server: handles requests and runs jobs. scheduler: can be elected scheduler leader (one node leads at a time). A node without the server role forwards all requests to other nodes.",
			field: func(c *Config) value { return textValue{&c.Roles, checkRoles} },
		},
		{
			key: "odb", flag: "odb", def: "sqlite:odb.sqlite",
			help:  "Location of the operational database (ODB). Use sqlite:FILE (a relative path is resolved against the data directory), replicated (stored on the nodes, with no database server), postgres:// or mysql:// followed by USER:PASSWORD@HOST:PORT/DATABASE, or oracle://USER:PASSWORD@HOST:PORT/SERVICE.",
			field: func(c *Config) value { return textValue{&c.ODB, checkODB} },
		},
		{
			key:   "upgrade_keys",
			help:  "Comma-separated minisign public keys whose signatures this node accepts for remote upgrades. If empty, the node trusts the key that its release was signed with, if any. none disables remote upgrades.",
			field: func(c *Config) value { return textValue{&c.UpgradeKeys, checkUpgradeKeys} },
		},
		{
			key: "log_level", flag: "log-level", def: "info",
			help:  "Minimum log level: debug, info, warn or error.",
			field: func(c *Config) value { return textValue{&c.LogLevel, oneOf("debug", "info", "warn", "error")} },
		},
		{
			key: "log_format", flag: "log-format", def: "text",
			help:  "Log format: text (human-readable) or json (for log collectors).",
			field: func(c *Config) value { return textValue{&c.LogFormat, oneOf("text", "json")} },
		},
	}
}

func ports() []setting {
	return []setting{
		{
			key: "traffic", flag: "traffic", def: ":11223",
			help:  "Listen address of the traffic port, where clients call channels. Port 0 selects a free port.",
			field: func(c *Config) value { return textValue{&c.Traffic, checkAddress} },
		},
		{
			key: "traffic_tls_cert", help: "PEM file with the certificate chain for the traffic port. It is reloaded when it changes. If no certificate is configured, the port serves plain HTTP.",
			field: func(c *Config) value { return textValue{&c.TrafficTLSCert, anyText} },
		},
		{
			key: "traffic_tls_key", help: "PEM file with the private key for traffic_tls_cert. Both settings can name the same file.",
			field: func(c *Config) value { return textValue{&c.TrafficTLSKey, anyText} },
		},
		{
			key: "traffic_tls_folder", help: "Directory of additional certificates and keys, such as /etc/letsencrypt/live. PEM files in it and its subdirectories can have any name. The certificate is selected by the host name that the client requests (SNI).",
			field: func(c *Config) value { return textValue{&c.TrafficTLSFolder, anyText} },
		},
		{
			key:   "proxy_protocol",
			help:  "Comma-separated addresses or networks of load balancers that send a PROXY protocol header (v1 or v2) with the client's address. Connections to the traffic port from these addresses must start with the header; other connections must not.",
			field: func(c *Config) value { return textValue{&c.ProxyProtocol, checkProxies} },
		},
		{
			key: "control", flag: "control", def: ":8183",
			help:  "Listen address of the control port, which serves the admin API over TLS. Port 0 selects a free port.",
			field: func(c *Config) value { return textValue{&c.Control, checkAddress} },
		},
	}
}

// network is how the node is found in the networks that it is in.
func network() []setting {
	return []setting{
		{
			key: "gossip", flag: "gossip", def: ":7946",
			help:  "Listen address of the gossip port (UDP and TCP), which nodes use to track each other. Port 0 selects a free port. If unset, the node uses a free port when the default one is in use, and listens only on loopback if control does.",
			field: func(c *Config) value { return textValue{&c.Gossip, checkAddress} },
		},
		{
			key: "advertise", flag: "advertise",
			help:  "IP address or DNS name (without a port) at which other nodes reach this node. A name is resolved for each connection, so the address may change between starts. If empty, the host's first address is used.",
			field: func(c *Config) value { return textValue{&c.Advertise, checkHost} },
		},
		{
			key:   "floating_address",
			help:  "Virtual IP address with prefix length, such as 10.0.0.100/24. One ready node holds it at a time, so clients need only this address. Set the same value on every node. An interface name may follow (10.0.0.100/24 eth0); the default is the interface in that network. Linux only. The service needs additional capabilities, which signalbox config rights grants.",
			field: func(c *Config) value { return textValue{&c.FloatingAddress, checkFloating} },
		},
		{
			key: "network", def: "wired", shared: true,
			help:  "Type of network between the nodes: wired, radio (slow or lossy links, VPNs) or bench (a single host, for tests).",
			field: func(c *Config) value { return textValue{&c.Network, oneOf("wired", "radio", "bench")} },
		},
		{
			key: "gossip_udp", def: "true",
			help:  "Use UDP for gossip in addition to TCP. Set to false if UDP is blocked; gossip then uses only TCP and detects a failed node slightly later.",
			field: func(c *Config) value { return boolValue{&c.GossipUDP} },
		},
		{
			key: "announce", def: "true",
			help:  "Announce the node on the local network (UDP port 7947) so that signalbox join --discover can find the cluster. A node whose control port is reachable only from its own host never announces itself.",
			field: func(c *Config) value { return boolValue{&c.Announce} },
		},
	}
}

// requests are the bounds of what clients send.
func requests() []setting {
	return []setting{
		{
			key: "max_header", def: "64KiB", shared: true,
			help:  "Maximum size of the request headers. Larger headers are rejected with status 431.",
			field: func(c *Config) value { return sizeValue{&c.MaxHeader, 4 << 10, 16 << 20} },
		},
		{
			key: "read_header_timeout", def: "10s", shared: true,
			help:  "Maximum time for a client to send the request headers.",
			field: func(c *Config) value { return durationValue{&c.ReadHeaderTimeout, 100 * time.Millisecond, time.Hour} },
		},
		{
			key: "idle_timeout", def: "11m", shared: true,
			help:  "How long the traffic port keeps an idle connection open. Set it higher than the idle timeout of any load balancer in front (10m for Google's), or the load balancer will occasionally return 502.",
			field: func(c *Config) value { return durationValue{&c.IdleTimeout, time.Second, 24 * time.Hour} },
		},
		{
			key: "body_timeout", def: "30s", shared: true,
			help:  "Maximum pause while a client sends a request body. After a longer pause, the request fails.",
			field: func(c *Config) value { return durationValue{&c.BodyTimeout, time.Second, 24 * time.Hour} },
		},
		{
			key: "answer_timeout", def: "1m", shared: true,
			help:  "Maximum time for a client to read each 64 KiB of a response. Slower connections are closed.",
			field: func(c *Config) value { return durationValue{&c.AnswerTimeout, time.Second, 24 * time.Hour} },
		},
		{
			key: "half_close", def: "false", shared: true,
			help:  "Send the response even if the client half-closes the connection after a GET, HEAD or OPTIONS request. If false, such a request is canceled. Other methods always run to completion.",
			field: func(c *Config) value { return boolValue{&c.HalfClose} },
		},
		{
			key: "drain_timeout", def: "30s", shared: true,
			help:  "How long a node waits for in-flight requests during shutdown.",
			field: func(c *Config) value { return durationValue{&c.DrainTimeout, 0, time.Hour} },
		},
	}
}

func limits() []setting {
	return []setting{
		{
			key: "sign_in_lifetime", def: "720h", shared: true,
			help:  "How long the desktop app stays signed in before it asks for the password again, from 1h to 365d. Use the same value on all nodes.",
			field: func(c *Config) value { return durationValue{&c.SignInLifetime, time.Hour, 365 * 24 * time.Hour} },
		},
		{
			key: "service_timeout", def: "30s", shared: true,
			help:  "Timeout for calls to services that do not set their own.",
			field: func(c *Config) value { return durationValue{&c.ServiceTimeout, time.Millisecond, 24 * time.Hour} },
		},
		{
			key: "service_memory", def: "32MiB", shared: true,
			help:  "Memory limit for each virtual machine of a deployed service, and for what an integration computes from one record. A call that exceeds it is stopped. The input of a call is limited to half of this size.",
			field: func(c *Config) value { return sizeValue{&c.ServiceMemory, 4 << 20, 4 << 30} },
		},
		{
			key: "service_vms", def: "0", shared: true,
			help:  "Maximum number of concurrent calls per deployed package. Each call runs in its own virtual machine; additional calls wait. With 0, only the available memory limits them.",
			field: func(c *Config) value { return intValue{&c.ServiceVMs, 0, 100_000} },
		},
		{
			key: "service_vms_total", def: "0", shared: true,
			help:  "Maximum number of concurrent calls across all deployed packages. Calls wait when this limit is reached or the host has too little memory for more. With 0, only memory limits them; otherwise it must be at least service_vms.",
			field: func(c *Config) value { return intValue{&c.ServiceVMsTotal, 0, 100_000} },
		},
		{
			key: "spool_size", def: "10GiB",
			help:  "Limit on the total size of the blobs of all running calls, such as uploads and downloads. Large blobs are stored in data/spool until their call ends. Beyond this limit, new blobs fail with spool_full.",
			field: func(c *Config) value { return sizeValue{&c.SpoolSize, 1 << 20, 1 << 50} },
		},
		{
			key: "data_folder", def: "data",
			help:  "Directory of the SQLite files that services use by name. A relative path is resolved against the data directory. Nodes on the same host can share it.",
			field: func(c *Config) value { return textValue{&c.DataFolder, checkPath} },
		},
		{
			key:   "file_roots",
			help:  "Comma-separated directories on this host that outgoing connections of type folder can access, including their subdirectories. DIR/files is always allowed.",
			field: func(c *Config) value { return textValue{&c.FileRoots, anyText} },
		},
		{
			key: "deploy_folder", def: "true",
			help:  "Watch the deploy folder in the data directory and deploy each package that changes.",
			field: func(c *Config) value { return boolValue{&c.DeployFolder} },
		},
		{
			key: "deploy_every", def: "1s",
			help:  "How often the deploy folder is checked for changes.",
			field: func(c *Config) value { return durationValue{&c.DeployEvery, 50 * time.Millisecond, time.Hour} },
		},
		{
			key: "alert_interval", def: "2s", shared: true,
			help:  "How often alerts are evaluated. An alert resolves when its condition has been absent for two intervals.",
			field: func(c *Config) value { return durationValue{&c.AlertInterval, 50 * time.Millisecond, 5 * time.Second} },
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
