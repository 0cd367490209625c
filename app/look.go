package app

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
)

// lookTime is how long one look at an address may take.
const lookTime = 5 * time.Second

// relayLookTime replaces lookTime if an address requires an SSH login.
const relayLookTime = 15 * time.Second

// look tells which authority the addresses of a link show. It sends no request.
func look(ctx context.Context, s SaveCluster) *Shown {
	found := lookAll(ctx, s.URLs)
	best := Shown{Why: "no address given"}
	for i, one := range found {
		if i == 0 || one.Reachable && !best.Reachable {
			best = one
		}
	}
	for _, one := range found { // one address of another cluster spoils all
		if one.Reachable && s.Fingerprint != "" && one.Fingerprint != s.Fingerprint {
			one.Why = (&foreignAuthorityError{want: s.Fingerprint, got: one.Fingerprint}).Error()
			one.Cause = base.NewCause(base.CauseOtherCluster)
			return &one
		}
		if one.Reachable && one.Fingerprint != best.Fingerprint {
			one.Why = "the addresses present different certificate authorities"
			one.Cause = base.NewCause(base.CauseOtherCluster)
			return &one
		}
	}
	best.Matches = best.Reachable && s.Fingerprint != ""
	return &best
}

// lookAll looks at all addresses at once.
func lookAll(ctx context.Context, urls []string) []Shown {
	timeout := lookTime
	if slices.ContainsFunc(urls, isRelay) {
		timeout = relayLookTime
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	found := make([]Shown, len(urls))
	var wg sync.WaitGroup
	for i, raw := range urls {
		wg.Go(func() { found[i] = lookAt(ctx, raw) })
	}
	wg.Wait()
	return found
}

func lookAt(ctx context.Context, raw string) Shown {
	shown := Shown{URL: raw}
	conn, err := dialAddress(ctx, raw)
	if err == nil {
		config := shownTLS(func(fingerprint string) { shown.Reachable, shown.Fingerprint = true, fingerprint })
		config.ServerName = hostOf(raw) // a proxy may route by it
		err = tls.Client(conn, config).HandshakeContext(ctx)
		_ = conn.Close()
	}
	if err != nil && !errors.Is(err, seenError{}) {
		var foreign *foreignAuthorityError
		shown.Reachable = errors.As(err, &foreign)
		shown.Why, shown.Cause = reason(err), causeOf(err)
	}
	return shown
}

// dialAddress connects to a control address, directly or through its relay.
func dialAddress(ctx context.Context, raw string) (net.Conn, error) {
	if relay, err := client.ParseRelay(raw); err == nil {
		return relay.Dial(ctx)
	}
	u, err := url.Parse(raw)
	if err != nil {
		return nil, errors.New("invalid address")
	}
	return (&net.Dialer{Timeout: dialTime}).DialContext(ctx, "tcp", u.Host)
}
