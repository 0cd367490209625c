package openapi

import (
	"fmt"
	"net/url"
	"strings"
)

// serverURL returns the first absolute server URL, with the defaults of its variables.
func (g *generator) serverURL(of node) string {
	servers := of.get("servers")
	for _, i := range g.keys(servers) {
		server := servers.get(i)
		template := server.get("url").text()
		g.work += len(template)
		if len(template) > maxKey {
			continue
		}
		address := placeholderPattern.ReplaceAllStringFunc(template, func(name string) string {
			if value := server.get("variables").get(name[1 : len(name)-1]).get("default"); value.value != nil && textSize(value.value) < maxKey {
				return fmt.Sprint(value.value)
			}
			return name
		})
		if isBaseURL(address) {
			return address
		}
	}
	return ""
}

// isBaseURL reports whether an address is an absolute HTTP URL without credentials or placeholders.
func isBaseURL(address string) bool {
	u, err := url.Parse(address)
	if err != nil || address != plain(address) || strings.ContainsAny(address, "{}# ") {
		return false
	}
	return (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && u.User == nil
}

// authentication says which security definition matches each of the first 20 security schemes.
func (g *generator) authentication() []string {
	hints := []string{}
	schemes := g.root.get("components").get("securitySchemes")
	names := g.keys(schemes)
	for _, name := range names[:min(len(names), 20)] {
		at, _ := g.resolve(schemes.get(name))
		text := func(key string) string { return plain(at.get(key).text()) }
		hint := "not supported by a security definition; set the connection's headers instead"
		switch kind := strings.ToLower(text("type") + " " + text("scheme") + text("in")); {
		case kind == "http basic":
			hint = "a security definition with type=basic"
		case kind == "http bearer":
			hint = "a security definition with type=apikey, header=Authorization and prefix=Bearer"
		case kind == "apikey header":
			hint = "a security definition with type=apikey and header=" + text("name")
		case kind == "apikey query":
			hint = "the connection's query parameter " + text("name") + ", with the prefix secret: on its value"
		case text("type") == "oauth2" || text("type") == "openIdConnect":
			hint = "a security definition with type=oauth2"
		case text("type") == "mutualTLS":
			hint = "a client certificate in the connection's tls settings"
		}
		hints = append(hints, plain(name+": "+hint))
	}
	return hints
}
