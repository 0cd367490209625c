// Package httpproxy routes HTTP transports and TCP connections through a proxy. It applies the
// address guard to the target; the dialer applies it to the proxy.
package httpproxy

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/odb"
)

// checkValidity is how long a successful check of a target is reused.
const checkValidity = 30 * time.Second

// RefusedError is the response of a proxy that did not open a tunnel.
type RefusedError struct{ Status int }

// Error implements error.
func (e *RefusedError) Error() string {
	text := fmt.Sprintf("the proxy responded with status %d", e.Status)
	if e.Status == http.StatusProxyAuthRequired {
		text += "; check proxy.username and proxy.password"
	}
	return text
}

// Diagnose returns the code of the error's cause.
func (e *RefusedError) Diagnose() (code string, params map[string]string) {
	if e.Status == http.StatusProxyAuthRequired {
		return base.CauseProxyLogin, nil
	}
	return base.CauseProxyRejected, nil
}

// Use makes t send its requests through the proxy of rules, if they name one. open returns the
// proxy's password.
func Use(t *http.Transport, rules odb.ProxyRules, allow []netip.Prefix, open func(odb.Secret) (string, error)) error {
	if rules.URL == "" {
		return nil
	}
	address, err := proxyURL(rules, open)
	if err != nil {
		return err
	}
	g := newGuard(rules, allow)
	t.Proxy = func(r *http.Request) (*url.URL, error) { return address, g.check(r.Context(), r.URL.Hostname()) }
	t.OnProxyConnectResponse = func(_ context.Context, _ *url.URL, _ *http.Request, r *http.Response) error {
		if r.StatusCode != http.StatusOK {
			return &RefusedError{r.StatusCode}
		}
		return nil
	}
	return nil
}

// proxyURL returns the address of the proxy with its credentials.
func proxyURL(rules odb.ProxyRules, open func(odb.Secret) (string, error)) (*url.URL, error) {
	address, err := url.Parse(rules.URL)
	if err != nil {
		return nil, errors.New("proxy.url is not a valid URL")
	}
	if rules.Username != "" {
		password := ""
		if !rules.Password.IsZero() {
			if password, err = open(rules.Password); err != nil {
				return nil, fmt.Errorf("read the proxy password: %w", err)
			}
		}
		address.User = url.UserPassword(rules.Username, password)
	}
	return address, nil
}

func newGuard(rules odb.ProxyRules, allow []netip.Prefix) *guard {
	return &guard{allow: allow, remoteDNS: rules.RemoteDNS, lookup: net.DefaultResolver.LookupNetIP}
}

// guard checks targets, which the node does not dial itself.
type guard struct {
	allow     []netip.Prefix
	remoteDNS bool
	lookup    func(ctx context.Context, network, host string) ([]netip.Addr, error)
	passed    atomic.Pointer[passed]
}

type passed struct {
	host  string
	until time.Time
}

// numericHost matches IPv4 addresses in forms such as 2130706433 or 0x7f.1, which a proxy may accept.
var numericHost = regexp.MustCompile(`(?i)(^|\.)(\d+|0x[0-9a-f]*)\.?$`)

func (g *guard) check(ctx context.Context, host string) error {
	if last := g.passed.Load(); last != nil && last.host == host && time.Now().Before(last.until) {
		return nil
	}
	addresses, err := g.lookup(ctx, "ip", host)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return err
	case numericHost.MatchString(host):
		return &netguard.Error{Kind: "it is not an IP address in standard notation"}
	case !g.remoteDNS:
		return fmt.Errorf("%w; if only the proxy can resolve the name, set proxy.remote_dns", err)
	}
	for _, a := range addresses {
		if err := netguard.Check(a.Unmap(), g.allow); err != nil {
			return err
		}
	}
	g.passed.Store(&passed{host, time.Now().Add(checkValidity)})
	return nil
}
