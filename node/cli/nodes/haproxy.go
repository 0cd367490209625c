package nodes

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"text/template"

	"github.com/spf13/cobra"

	"signalbox.internal/lb"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// haproxy is what a configuration of HAProxy is written from.
type haproxy struct {
	Bind, Crt, CA string
	Ping          string
	User          string // USER or USER:GROUP; empty: HAProxy does not drop privileges
	ServerName    string // expected in the nodes' certificates; empty: taken from Certificates
	Proxy         bool   // send the PROXY protocol
	Certificates  []nodeapi.NodeCertificate
	Warn          func(format string, args ...any) // nil: no warnings
	Servers       []haproxyServer
}

const haproxyHelp = `Prints an HAProxy configuration that distributes requests across all nodes. The
nodes balance load themselves, so you need this only if you already run HAProxy
or want a single address in front of the cluster.

Requires HAProxy 2.6 or later. HAProxy 2.4 also works, but needs --ca FILE for
nodes that use TLS. HAProxy verifies each node's certificate against the name
that the node currently serves.

HAProxy health-checks every node, so drained nodes receive no requests.
Regenerate the configuration after adding or removing a node, or when the names
in a certificate change.

If the nodes have proxy_protocol set, HAProxy sends the PROXY protocol, and that
setting must list HAProxy's address. Otherwise, add its address to
trusted_proxies in the balancer definition, or channels will see it instead of
the client's address.`

func newHAProxy(a *app) *cobra.Command {
	cfg := haproxy{Ping: lb.PingPath, Warn: a.Warn}
	var cmd *cobra.Command
	cmd = &cobra.Command{
		Use: "haproxy-config", Short: "Generate an HAProxy configuration for the cluster",
		Long: haproxyHelp,
		Example: `  signalbox lb haproxy-config > /etc/haproxy/haproxy.cfg
  signalbox lb haproxy-config --bind :443 --crt /etc/haproxy/site.pem | haproxy -c -f /dev/stdin`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			nodes, err := c.List(ctx, statusapi.ListNodes, wire.None{})
			if err != nil {
				return fmt.Errorf("list nodes: %w", err)
			}
			certificates, err := c.Call(ctx, nodeapi.ListCertificates, wire.None{})
			if err != nil {
				return fmt.Errorf("list certificates: %w", err)
			}
			only, err := httpsOnly(ctx, c)
			if err != nil {
				return err
			}
			cfg.Certificates = certificates.Nodes
			if !cmd.Flags().Changed("proxy-protocol") {
				cfg.Proxy = slices.ContainsFunc(nodes, func(n nodeapi.Node) bool { return n.ProxyProtocol != "" })
			}
			text, err := cfg.write(speaking(nodes, certificates.Nodes, only))
			if err != nil {
				return err
			}
			return a.Show(map[string]string{"config": text}, func(o *screen.Screen) { o.Write(text) })
		}),
	}
	cmd.Flags().StringVar(&cfg.Bind, "bind", ":80", "address for HAProxy to listen on")
	cmd.Flags().StringVar(&cfg.Crt, "crt", "", "file with HAProxy's certificate and private key, to enable HTTPS")
	cmd.Flags().StringVar(&cfg.CA, "ca", "@system-ca", "CA file for verifying nodes that use TLS on the traffic port")
	cmd.Flags().StringVar(&cfg.ServerName, "server-name", "", "DNS name to verify in the nodes' certificates (default: from each node's certificate)")
	cmd.Flags().StringVar(&cfg.User, "user", "haproxy", "USER or USER:GROUP that HAProxy runs as; empty if it is not started as root")
	cmd.Flags().BoolVar(&cfg.Proxy, "proxy-protocol", false, "send the PROXY protocol v2 to the nodes (default: if a node has proxy_protocol set)")
	return cmd
}

// httpsOnly says whether the balancer definition has the nodes refuse plain HTTP.
func httpsOnly(ctx context.Context, c *client.Client) (bool, error) {
	all, err := c.AllDefinitions(ctx, definitionapi.ListDefinitionsInput{Kind: "balancer"})
	if err != nil {
		return false, fmt.Errorf("read the balancer definition: %w", err)
	}
	for _, d := range all {
		spec, err := odb.Decode(d.Kind, d.Plain())
		if b, ok := spec.(*odb.BalancerSpec); err == nil && ok && b.HTTPSOnly {
			return true, nil
		}
	}
	return false, nil
}

// speaking returns the nodes with https in the traffic address of those that refuse plain
// HTTP: with certificates in files of their own, or with any when only is set.
func speaking(nodes []nodeapi.Node, certificates []nodeapi.NodeCertificate, only bool) []nodeapi.Node {
	nodes = slices.Clone(nodes)
	for i, n := range nodes {
		at := slices.IndexFunc(certificates, func(c nodeapi.NodeCertificate) bool { return c.Node == n.Name && c.Error == "" })
		_, address, known := strings.Cut(n.Traffic, "://")
		if at < 0 || !known {
			continue
		}
		shown := certificates[at].Serves
		nodes[i].Traffic = "http://" + address
		if slices.ContainsFunc(shown, func(c nodeapi.Certificate) bool { return only || !strings.HasPrefix(c.Source, "certificate/") }) {
			nodes[i].Traffic = "https://" + address
		}
	}
	return nodes
}

// write returns the configuration for nodes.
func (h haproxy) write(nodes []nodeapi.Node) (string, error) {
	for flag, value := range map[string]string{"bind": h.Bind, "crt": h.Crt, "ca": h.CA, "user": h.User} {
		if strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r == 0x7f }) {
			return "", command.Usagef("--%s contains a control character", flag)
		}
	}
	if h.ServerName != "" && !dnsName.MatchString(h.ServerName) {
		return "", command.Usagef("invalid --server-name %q: must be a DNS name", h.ServerName)
	}
	for _, n := range nodes {
		s, err := h.server(n)
		if err != nil {
			return "", err
		}
		if s.Guessed && h.Warn != nil {
			h.Warn("the certificate name of node %s is unknown, so HAProxy will expect %s; override it with --server-name", screen.Clean(n.Name), screen.Clean(s.VerifyHost))
		}
		h.Servers = append(h.Servers, s)
	}
	var out bytes.Buffer
	if err := haproxyText.Execute(&out, h); err != nil {
		return "", fmt.Errorf("generate HAProxy configuration: %w", err)
	}
	return out.String(), nil
}

// haproxyAccount returns the directives by which HAProxy drops its privileges to USER[:GROUP].
func haproxyAccount(account string) string {
	user, group, _ := strings.Cut(account, ":")
	return "user " + haproxyWord(user) + "\n    group " + haproxyWord(cmp.Or(group, user))
}

// haproxyWord quotes a word for HAProxy, which takes nothing in single quotes for its own.
func haproxyWord(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// haproxyName makes a name that HAProxy takes.
func haproxyName(s string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:", r) {
			return r
		}
		return '_'
	}, s)
}

var haproxyText = template.Must(template.New("haproxy").Funcs(template.FuncMap{"word": haproxyWord, "name": haproxyName, "account": haproxyAccount}).Parse(
	`# Distributes requests across the nodes of a Signalbox cluster.
# Generated by: signalbox lb haproxy-config
global
    log stdout format raw local0
{{- if .User}}
    {{account .User}}
{{- end}}

defaults
    mode http
    log global
    option httplog
    option dontlognull
    # Retry only on connection failures, so that a POST is never sent twice.
    retries 3
    option redispatch 1
    retry-on conn-failure
    timeout connect 2s
    timeout client 1m
    timeout http-request 10s
    timeout http-keep-alive 1m
    timeout queue 5s
    # Nodes enforce service timeouts themselves; this limit covers an unresponsive node.
    timeout server 10m
    timeout tunnel 1h

frontend signalbox
    bind {{word .Bind}}{{if .Crt}} ssl crt {{word .Crt}} alpn h2,http/1.1{{end}}
    # Do not trust forwarding headers sent by clients.
    http-request del-header X-Forwarded-For
    http-request set-header X-Forwarded-Proto {{if .Crt}}https{{else}}http{{end}}
    option forwardfor
    default_backend nodes

backend nodes
    balance roundrobin
    http-reuse safe
    option httpchk
    http-check send meth GET uri {{.Ping}} ver HTTP/1.1 hdr Host signalbox
    http-check expect status 200
    default-server check inter 1s fall 2 rise 2 slowstart 10s
{{- range .Servers}}
    server {{name .Name}} {{.Address}}{{if $.Proxy}} send-proxy-v2{{end}}
{{- if .TLS}} ssl verify required ca-file {{word $.CA}} verifyhost {{word .VerifyHost}}
{{- if .SNI}} sni str({{.VerifyHost}}) check-sni {{.VerifyHost}}{{end}} alpn http/1.1{{end}}
{{- end}}
`))
