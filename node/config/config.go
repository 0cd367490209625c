package config

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode/utf8"
)

// FileName is the name of the settings file in a node's folder.
const FileName = "node.toml"

// FilesFolder is the folder in a node's folder whose files definitions may always use.
const FilesFolder = "files"

// Config is a node's own settings, checked and ready for use: paths are
// absolute, numbers and times lie within their bounds.
type Config struct {
	Dir string // the node's folder, absolute

	Name    string // of the node, unique in its cluster
	Cluster string // name of the cluster that this node founds
	Roles   string // see RoleList

	Traffic        string // address of the traffic port; port 0 picks a free one
	TrafficTLSCert string // PEM file; empty: the traffic port speaks plain HTTP
	TrafficTLSKey  string // PEM file; set exactly when TrafficTLSCert is
	// TrafficTLSFolder has more such pairs; empty: there are none.
	TrafficTLSFolder string
	ProxyProtocol    string // see Proxies
	Control          string // address of the control port, always TLS

	Gossip string // address of the gossip port, UDP and TCP
	// GossipFree says that a free port may take the place of Gossip's: nobody set it.
	GossipFree      bool
	FloatingAddress string // see Floating
	Advertise       string // IP address or DNS name at which other nodes reach this one; empty: detected
	Network         string // "wired", "radio" or "bench"
	GossipUDP       bool   // false: gossip by TCP alone
	Announce        bool   // on the local network

	ODB string // DSN as odb.ParseDSN reads it; with sqlite: the path is absolute. It may have a password

	LogLevel  string // "debug", "info", "warn" or "error"
	LogFormat string // "text" or "json"

	SignInLifetime    time.Duration // how long the desktop app stays signed in
	DrainTimeout      time.Duration // longest wait for requests in flight when the node stops
	MaxHeader         int64         // bytes of a request's header; more is refused with 431
	ReadHeaderTimeout time.Duration // longest time for a client to send a request's header
	IdleTimeout       time.Duration // how long the traffic port keeps a connection without a request
	BodyTimeout       time.Duration // longest pause of a client within a request's body
	AnswerTimeout     time.Duration // longest time for a client to take 64 KiB of an answer
	HalfClose         bool          // a client that sends no more may still wait for its answer

	ServiceTimeout  time.Duration // of services that name none
	ServiceMemory   int64         // bytes that one virtual machine of a service may use
	ServiceVMs      int           // calls that one package runs at a time, each in a virtual machine; 0: limited by memory
	ServiceVMsTotal int           // calls that all packages run at a time; at least ServiceVMs, or 0: limited by memory

	SpoolSize int64 // bytes that the blobs of all running calls may use together

	Python        string // path or name of the interpreter; empty disables Python
	PythonMemory  int64  // bytes that one worker may use
	PythonThreads int    // concurrent calls per package
	PythonEnv     string // names of the environment variables that workers receive, separated by commas
	PythonPaths   string // directories that workers may write to, separated by commas

	DataFolder string // of the SQLite files that services use, absolute
	FileRoots  string // folders beside DIR/files that definitions may use, absolute, separated by commas

	DeployFolder bool          // watch DIR/deploy and deploy what changes there
	DeployEvery  time.Duration // how often DIR/deploy is looked at

	AlertInterval time.Duration // between evaluations of alerts

	UpgradeKeys string // see ParseUpgradeKeys; empty: the key of this release, if it has one

	// Warning says that a setting is ignored, and where it is set; empty: none is.
	Warning string

	roots     string // FileRoots as loaded, separated by NUL, because Dir can contain commas
	overrides string // see encodeOverrides
}

// Origin tells the value of one setting and where it came from.
type Origin struct {
	Key   string `json:"key"`
	Value string `json:"value"`          // as it would be written; credentials are hidden
	From  string `json:"from"`           // "default", "file", "environment" or "flag"
	Where string `json:"where"`          // the line of the file, the variable or the flag; for a default why it is this
	Env   string `json:"env"`            // the environment variable that sets it
	Help  string `json:"help,omitempty"` // what it does
}

// Load reads the settings of the node in dir. A flag wins over the environment,
// that over DIR/node.toml, that over the default; a missing file is an empty one
// and an empty variable is none. env looks a variable up, flags holds the text of
// the flags that were given, by key. The error joins every fault: each names the
// line, variable or flag, what is wrong and what would be right.
func Load(dir string, env func(string) (string, bool), flags map[string]string) (Config, []Origin, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return Config{}, nil, fmt.Errorf("resolve directory %s: %w", dir, err)
	}
	entries, faults := readFile(filepath.Join(abs, FileName))
	l := loader{cfg: Config{Dir: abs}, file: entries, env: env, flags: flags, faults: faults}
	var origins []Origin
	for _, s := range settings() {
		o := l.load(s)
		if s.key == "gossip" {
			l.cfg.GossipFree = o.From == "default"
		}
		origins = append(origins, o)
	}
	l.ignoreRetired()
	l.finish()
	if err := errors.Join(l.faults...); err != nil {
		return Config{}, nil, err
	}
	for i, s := range settings() {
		origins[i].Value = hideCredentials(s.field(&l.cfg).String())
	}
	l.cfg.overrides = encodeOverrides(origins)
	return l.cfg, origins, nil
}

type loader struct {
	cfg    Config
	file   map[string]entry
	env    func(string) (string, bool)
	flags  map[string]string
	faults []error
	wrong  map[string]bool // keys with a fault, on which nothing else is built
}

// load sets one setting from the strongest place that has it. Values of weaker
// places are checked too, so that a fault does not wait for its turn.
func (l *loader) load(s setting) Origin {
	o := Origin{Key: s.key, From: "default", Where: s.reason, Env: s.env(), Help: s.help}
	field := s.field(&l.cfg)
	l.try(s, o.Where, field.set(s.fallback()))
	if e, ok := l.file[s.key]; ok {
		text, err := tomlText(field, e.value)
		if err == nil {
			err = field.set(text)
		}
		o.From, o.Where = "file", e.where
		l.try(s, e.where+": "+s.key, err)
	}
	if l.env != nil {
		if text, ok := l.env(s.env()); ok && text != "" {
			o.From, o.Where = "environment", s.env()
			l.try(s, s.env(), setTyped(field, text))
		}
	}
	if text, ok := l.flags[s.key]; ok {
		o.From, o.Where = "flag", "--"+s.flag
		if s.flag == "" { // set by a remote setup or a backup
			o.Where = s.key
		}
		l.try(s, o.Where, setTyped(field, text))
	}
	return o
}

// setTyped sets a value that somebody typed in a terminal or in a unit.
func setTyped(v value, text string) error {
	if !utf8.ValidString(text) {
		return errors.New("is not valid UTF-8; set your terminal or script to UTF-8")
	}
	return v.set(text)
}

func (l *loader) try(s setting, where string, err error) {
	if err == nil {
		return
	}
	if l.wrong == nil {
		l.wrong = map[string]bool{}
	}
	l.wrong[s.key] = true
	l.faults = append(l.faults, fmt.Errorf("%s %w", where, err))
}

// finish checks what concerns more than one setting and makes paths absolute.
func (l *loader) finish() {
	c := &l.cfg
	if (c.TrafficTLSCert == "") != (c.TrafficTLSKey == "") && !l.wrong["traffic_tls_cert"] && !l.wrong["traffic_tls_key"] {
		l.faults = append(l.faults, errors.New("traffic_tls_cert and traffic_tls_key must be set together"))
	}
	if c.Traffic == c.Control && !strings.HasSuffix(c.Traffic, ":0") && !l.wrong["traffic"] && !l.wrong["control"] {
		l.faults = append(l.faults, fmt.Errorf("traffic and control have the same address %s; give each its own port", c.Traffic))
	}
	if floating, _ := c.Floating(); c.Advertise != "" && c.Advertise == floating.Addr().String() {
		l.faults = append(l.faults, fmt.Errorf("advertise is %s, the same as floating_address; other nodes need an address that always belongs to this host", c.Advertise))
	}
	if c.GossipFree {
		c.Gossip = gossipBeside(c.Control, c.Advertise, c.Gossip)
	}
	if c.ServiceVMsTotal > 0 && c.ServiceVMsTotal < c.ServiceVMs && !l.wrong["service_vms"] && !l.wrong["service_vms_total"] {
		l.faults = append(l.faults, fmt.Errorf("service_vms (%d) must not exceed service_vms_total (%d)", c.ServiceVMs, c.ServiceVMsTotal))
	}
	c.TrafficTLSCert, c.TrafficTLSKey = c.path(c.TrafficTLSCert), c.path(c.TrafficTLSKey)
	c.TrafficTLSFolder = c.path(c.TrafficTLSFolder)
	c.DataFolder = c.path(c.DataFolder)
	l.fileRoots()
	if file, ok := strings.CutPrefix(c.ODB, "sqlite:"); ok {
		c.ODB = "sqlite:" + c.path(file)
	}
}

// gossipBeside returns the gossip address of somebody who chose only that of the control
// port: who wants free ports wants three of them, and who keeps the control port to this
// box keeps gossip there too, unless others are told another way in.
func gossipBeside(control, advertise, usual string) string {
	if host, ok := strings.CutSuffix(control, ":0"); ok {
		return host + ":0"
	}
	host, _, err := net.SplitHostPort(control)
	if err == nil && advertise == "" && isLoopback(host) {
		return net.JoinHostPort(host, strings.TrimPrefix(usual, ":"))
	}
	return usual
}

// isLoopback says whether only this box reaches host.
func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// path makes a path absolute: a relative one starts in the node's folder.
func (c *Config) path(p string) string {
	if p == "" || filepath.IsAbs(p) {
		return p
	}
	return filepath.Join(c.Dir, p)
}

// Exists reports whether dir holds a settings file.
func Exists(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, FileName))
	return err == nil
}
