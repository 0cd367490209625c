package odb

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// Replicated is the DSN of an ODB that the nodes keep themselves.
const Replicated = "replicated"

// DSN says where an ODB is: "sqlite:FILE", [Replicated], or
// "postgres://USER:PASSWORD@HOST:PORT/DATABASE?OPTION=VALUE", or the same with
// "mysql", or with "oracle" and a service. It never shows its password unless
// Password is read.
type DSN struct {
	Kind     string   // "sqlite", "replicated", "postgres", "mysql" or "oracle"
	File     string   // of sqlite, as written
	Group    string   // of replicated: which group of replicas; empty: the first one of the nodes
	User     string   // of a server
	Password string   // of a server; a secret
	Hosts    []string // of a server, "host:port" each; more than one only of postgres and oracle
	Database string   // of a server; the service of oracle
	Options  map[string]string
}

// dsnOptions are the options that a DSN may have, by kind.
var dsnOptions = map[string][]string{
	"postgres": {"connect_timeout", "pool", "sslcert", "sslkey", "sslmode", "sslrootcert", "target_session_attrs"},
	"mysql":    {"connect_timeout", "pool", "tls", "tls_ca"},
	"oracle":   {"connect_timeout", "pool", "tls", "tls_ca"},
}

var dsnPorts = map[string]string{"postgres": "5432", "mysql": "3306", "oracle": "1521"}

// dsnForms ends what is said about a wrong DSN.
const dsnForms = "expected sqlite:FILE, replicated, postgres:// or mysql:// followed by USER:PASSWORD@HOST:PORT/DATABASE, or oracle://USER:PASSWORD@HOST:PORT/SERVICE"

// ParseDSN reads a DSN. Its errors repeat nothing that may be a password.
func ParseDSN(text string) (DSN, error) {
	kind, rest, ok := strings.Cut(text, ":")
	switch {
	case kind == Replicated:
		if ok && !isGroup(rest) {
			return DSN{}, errors.New("names a replica group that no ODB was copied to; use replicated on its own")
		}
		return DSN{Kind: kind, Group: rest}, nil
	case !ok || strings.ContainsRune(text, 0):
		return DSN{}, errors.New("has an invalid format; " + dsnForms)
	case kind == "sqlite" && rest == "":
		return DSN{}, errors.New("names no file; expected sqlite:FILE, such as sqlite:odb.sqlite")
	case kind == "sqlite":
		return DSN{Kind: kind, File: rest}, nil
	case kind == "postgresql":
		kind = "postgres"
	case dsnOptions[kind] == nil:
		return DSN{}, errors.New("names a database type that this version does not support; " + dsnForms)
	}
	address, ok := strings.CutPrefix(rest, "//")
	if !ok {
		return DSN{}, errors.New("names no server; " + dsnForms)
	}
	d := DSN{Kind: kind}
	// Not by url.Parse, which knows only one host and quotes what it refuses.
	address, query, _ := strings.Cut(address, "?")
	authority, database, _ := strings.Cut(address, "/")
	if err := d.server(authority, database); err != nil {
		return DSN{}, err
	}
	return d, d.options(query)
}

// isGroup reports whether a text can be the name of a group: it is part of a folder's name.
func isGroup(text string) bool {
	return text != "" && len(text) <= 32 && strings.Trim(text, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

func (d *DSN) server(authority, database string) error {
	var err error
	hosts := authority
	if at := strings.LastIndexByte(authority, '@'); at >= 0 {
		user, password, _ := strings.Cut(authority[:at], ":")
		hosts = authority[at+1:]
		if d.User, err = url.PathUnescape(user); err == nil {
			d.Password, err = url.PathUnescape(password)
		}
		if err != nil {
			return errors.New("has a percent sign in the user name or password that is not followed by two hexadecimal digits; encode it as %25")
		}
	}
	if d.Database, err = url.PathUnescape(database); err != nil || database == "" || strings.ContainsAny(database, "/@") {
		return errors.New("must name exactly one database after the host; in a password, encode / as %2F and @ as %40; " + dsnForms)
	}
	if d.User == "" {
		return errors.New("names no user; " + dsnForms)
	}
	for host := range strings.SplitSeq(hosts, ",") {
		address, ok := dsnHost(host, dsnPorts[d.Kind])
		if !ok {
			return errors.New("has an address that is not HOST or HOST:PORT; in a password, encode / as %2F and @ as %40")
		}
		d.Hosts = append(d.Hosts, address)
	}
	if d.Kind == "mysql" && len(d.Hosts) > 1 {
		return fmt.Errorf("names %d hosts; %s supports only one", len(d.Hosts), d.Kind)
	}
	return nil
}

// dsnHost completes a host's address by the usual port.
func dsnHost(text, usual string) (string, bool) {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		host, port, err = net.SplitHostPort(text + ":" + usual)
	}
	n, perr := strconv.ParseUint(port, 10, 16)
	hasPort := perr == nil && n != 0
	hasHost := host != "" && !strings.ContainsAny(host, "'\\ %")
	if err != nil || !hasPort || !hasHost {
		return "", false
	}
	return net.JoinHostPort(host, port), true
}

// leastDSNNumber has the options that are numbers.
var leastDSNNumber = map[string]int{"pool": 4, "connect_timeout": 1}

func isWithin(text string, least, most int) bool {
	n, err := strconv.Atoi(text)
	return err == nil && n >= least && n <= most
}

func (d *DSN) options(query string) error {
	values, err := url.ParseQuery(query)
	if err != nil {
		return errors.New("has malformed options; expected NAME=VALUE&NAME=VALUE")
	}
	for name, all := range values {
		if !slices.Contains(dsnOptions[d.Kind], name) || len(all) != 1 || all[0] == "" {
			return fmt.Errorf("has an unknown, repeated or empty option; valid options are %s", strings.Join(dsnOptions[d.Kind], ", "))
		}
		if least, isNumber := leastDSNNumber[name]; isNumber && !isWithin(all[0], least, 1000) {
			return fmt.Errorf("has an invalid value for option %s; pool must be 4 to 1000 connections, and connect_timeout 1 to 1000 seconds", name)
		}
		if d.Options == nil {
			d.Options = map[string]string{}
		}
		d.Options[name] = all[0]
	}
	return nil
}

// Where names the file, or the hosts and the database, without credentials.
func (d DSN) Where() string {
	switch d.Kind {
	case "sqlite":
		return d.File
	case Replicated:
		return "the nodes themselves"
	}
	return strings.Join(d.Hosts, ",") + "/" + d.Database
}

// String writes the DSN with its password hidden.
func (d DSN) String() string {
	switch {
	case d.Kind == "sqlite":
		return "sqlite:" + d.File
	case d.Kind == Replicated && d.Group != "":
		return Replicated + ":" + d.Group
	case d.Kind == Replicated:
		return Replicated
	}
	user := url.PathEscape(d.User)
	if d.Password != "" {
		user += ":•••"
	}
	text := d.Kind + "://" + user + "@" + strings.Join(d.Hosts, ",") + "/" + url.PathEscape(d.Database)
	options := url.Values{}
	for name, value := range d.Options {
		options.Set(name, value)
	}
	if len(options) > 0 {
		text += "?" + options.Encode()
	}
	return text
}

// GoString is String, so that no format shows the password.
func (d DSN) GoString() string { return d.String() }

// Format writes String whatever the verb.
func (d DSN) Format(s fmt.State, _ rune) { _, _ = s.Write([]byte(d.String())) }
