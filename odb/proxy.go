package odb

import (
	"net/url"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	proxyURLMissing     = message.Template{Code: "proxy_url_missing", Text: "is required with the other proxy settings"}
	proxyURLSyntax      = message.Template{Code: "proxy_url_syntax", Text: "must be a URL without a path, such as http://proxy.acme.example:3128"}
	proxyURLCredentials = message.Template{Code: "proxy_url_credentials", Text: "must not contain credentials; set proxy.username and proxy.password"}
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
			f.Report("/url", proxyURLMissing.New())
		}
	case err != nil || !isHTTPURL(u) || strings.Trim(u.Path, "/")+u.RawQuery != "":
		f.Report("/url", proxyURLSyntax.New())
	case u.User != nil:
		f.Report("/url", proxyURLCredentials.New())
	case r.Username == "" && !r.Password.IsZero():
		f.Report("/username", invalid.RequiredWithPassword.New())
	}
	return f
}

func isHTTPURL(u *url.URL) bool {
	return (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != ""
}
