package odb

import (
	"net/netip"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var ldapAnonymous = message.Template{Code: "ldap_anonymous", Text: "is required with a password; omit both for anonymous access"}

// LDAPConnection holds the settings of an outgoing connection of type ldap.
type LDAPConnection struct {
	BaseDN           string   `json:"base_dn" title:"Base DN" help:"Where searches start unless they specify a base." example:"dc=example,dc=com" class:"site"`
	FallbackHosts    []string `json:"fallback_hosts" title:"Fallback hosts" help:"Servers that are tried in order, on the same port, if the host cannot be reached." advanced:"true" class:"site"`
	PageSize         int      `json:"page_size" title:"Page size" help:"Number of entries requested at a time. It must not exceed the server's limit." default:"500" min:"1" max:"10000" advanced:"true" class:"portable"`
	MaxEntries       int      `json:"max_entries" title:"Max entries" help:"A search that finds more entries fails; results are never silently truncated." default:"10000" min:"1" max:"1000000" advanced:"true" class:"portable"`
	MaxResult        Size     `json:"max_result" title:"Max result size" help:"A search fails if the server sends more data." default:"16MiB" advanced:"true" class:"portable"`
	BinaryAttributes []string `json:"binary_attributes" title:"Binary attributes" help:"Attributes that are always returned as binary data, in addition to well-known ones such as objectGUID, objectSid and jpegPhoto." advanced:"true" class:"portable"`
	MaxOpen          int      `json:"max_open" title:"Max connections" help:"Maximum number of concurrent operations per node, each on its own connection." default:"10" min:"1" max:"1000" advanced:"true" class:"portable"`
}

func (s *OutgoingSpec) validateLDAP(f *Faults) {
	s.validateServer(f, true)
	for i, host := range s.LDAP.FallbackHosts {
		if _, err := netip.ParseAddr(host); err != nil && (host == "" || strings.ContainsAny(host, ":/@ \t\r\n")) {
			f.Report("/ldap/fallback_hosts/"+strconv.Itoa(i), invalid.Host.New().Extended(" or port"))
		}
	}
	if s.LDAP.BaseDN != "" && !strings.Contains(s.LDAP.BaseDN, "=") {
		f.Report("/ldap/base_dn", invalid.Syntax.New("subject", "a distinguished name", "example", "dc=example,dc=com"))
	}
	if s.LDAP.MaxResult < 64<<10 {
		f.Report("/ldap/max_result", invalid.AtLeast.New("min", "64KiB"))
	}
	if s.Username == "" && !s.Password.IsZero() {
		f.Report("/username", ldapAnonymous.New())
	}
}
