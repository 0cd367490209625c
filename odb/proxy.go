package odb

import (
	"net/url"
	"strings"
)

// ProxyRules name the HTTP proxy of a connection.
type ProxyRules struct {
	URL       string `json:"url" title:"Proxy URL" help:"Address of the HTTP proxy. If empty, the connection is direct; proxy environment variables are ignored. The address guard checks both the proxy and the target." example:"http://proxy.acme.example:3128" class:"site"`
	Username  string `json:"username" title:"Proxy user" help:"User name for Basic authentication at the proxy." class:"site"`
	Password  Secret `json:"password" title:"Proxy password" help:"The proxy user's password." class:"site"`
	RemoteDNS bool   `json:"remote_dns" title:"Proxy resolves names" help:"Also accept a target whose name only the proxy can resolve. The address guard cannot check such a target." class:"site"`
}

// Validate implements [Spec].
func (r *ProxyRules) Validate() Faults {
	var f Faults
	u, err := url.Parse(r.URL)
	switch {
	case r.URL == "":
		if r.Username != "" || !r.Password.IsZero() || r.RemoteDNS {
			f.Add("/url", "is required with the other proxy settings")
		}
	case err != nil || !isHTTPURL(u) || strings.Trim(u.Path, "/")+u.RawQuery != "":
		f.Add("/url", "must be a URL without a path, such as http://proxy.acme.example:3128")
	case u.User != nil:
		f.Add("/url", "must not contain credentials; set proxy.username and proxy.password")
	case r.Username == "" && !r.Password.IsZero():
		f.Add("/username", "is required with a password")
	}
	return f
}

func isHTTPURL(u *url.URL) bool {
	return (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != ""
}
