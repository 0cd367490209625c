package odb

import (
	"strconv"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	redisNoAddress       = message.Template{Code: "redis_no_address", Text: "the server's address is required"}
	redisOneAddress      = message.Template{Code: "redis_one_address", Text: "has {count} addresses; only the types sentinel and cluster accept more than one"}
	redisClusterDatabase = message.Template{Code: "redis_cluster_database", Text: "must be 0 for Redis Cluster"}
)

// RedisSpec says which Redis server holds what changes fast: figures, and the state of
// services. A cluster has at most one; without it the nodes keep that themselves.
type RedisSpec struct {
	Type             string   `json:"type" title:"Type" help:"Deployment type. server: a standalone server, or one that fails over behind a fixed address; sentinel: a primary managed by Redis Sentinel; cluster: a Redis Cluster." enum:"server,sentinel,cluster" default:"server" class:"site"`
	Addresses        []string `json:"addresses" title:"Addresses" help:"Host and port of the server. For Sentinel or Cluster, list as many nodes as possible; at least one must be reachable. The default port is 6379, or 26379 for Sentinel." example:"10.0.0.5:6379" class:"site"`
	Master           string   `json:"master" title:"Master" help:"Master name configured in Sentinel." when:"type=sentinel" required:"true" example:"mymaster" class:"site"`
	User             string   `json:"user" title:"User" help:"ACL user name. If empty, the default user is used." class:"site"`
	Password         Secret   `json:"password" title:"Password" help:"Password of the ACL user." class:"site"`
	SentinelUser     string   `json:"sentinel_user" title:"Sentinel user" help:"User name for Sentinel, if it requires authentication." when:"type=sentinel" class:"site"`
	SentinelPassword Secret   `json:"sentinel_password" title:"Sentinel password" help:"Password of the Sentinel user." when:"type=sentinel" class:"site"`
	Database         int      `json:"database" title:"Database" help:"Database number. Redis Cluster supports only 0." default:"0" min:"0" max:"1000000" class:"site"`
	Encryption       string   `json:"encryption" title:"Encryption" help:"Whether connections to the server and to Sentinel use TLS." enum:"none,tls" default:"none" class:"site"`
	TLS              TLSRules `json:"tls" title:"TLS" help:"Server verification and client certificate settings." when:"encryption=tls"`
	ConnectTimeout   Duration `json:"connect_timeout" title:"Connect timeout" help:"Time limit for opening a connection." default:"1s" class:"site"`
	Description      string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"site"`

	bindings
}

// leastConnect is the shortest time to connect in.
const leastConnect = Duration(100 * time.Millisecond)

// Hosts returns the addresses, each with its port.
func (s *RedisSpec) Hosts() []string {
	all := make([]string, len(s.Addresses))
	for i, a := range s.Addresses {
		all[i], _ = dsnHost(a, s.usualPort())
	}
	return all
}

func (s *RedisSpec) usualPort() string {
	if s.Type == "sentinel" {
		return "26379"
	}
	return "6379"
}

func (s *RedisSpec) tidy() { s.TLS.tidy() }

// Validate checks what tags cannot: addresses, and what goes together.
func (s *RedisSpec) Validate() Faults {
	var f Faults
	if len(s.Addresses) == 0 {
		f.Report("/addresses", redisNoAddress.New())
	}
	for i, a := range s.Addresses {
		if _, ok := dsnHost(a, s.usualPort()); !ok {
			f.Report("/addresses/"+strconv.Itoa(i), invalid.Syntax.New("subject", "a host and port", "example", "10.0.0.5:6379").Extended(", got %q", a))
		}
	}
	if s.Type == "server" && len(s.Addresses) > 1 {
		f.Report("/addresses", redisOneAddress.New("count", strconv.Itoa(len(s.Addresses))))
	}
	if s.Type == "cluster" && s.Database != 0 {
		f.Report("/database", redisClusterDatabase.New().Extended(", got %d", s.Database))
	}
	if s.User != "" && s.Password.IsZero() {
		f.Report("/password", invalid.RequiredWhen.New("other", "user"))
	}
	s.TLS.rejectMode(&f, "the field encryption decides whether TLS is used")
	if (s.TLS.Cert == "") != s.TLS.Key.IsZero() {
		f.Report("/tls/key", invalid.ClientKeyPair.New())
	}
	if s.ConnectTimeout < leastConnect {
		f.Add("/connect_timeout", "%s is too short; must be at least %s", s.ConnectTimeout, leastConnect)
	}
	return f
}

// Claims allows one server a cluster.
func (s *RedisSpec) Claims() []string { return []string{"is the one Redis"} }
