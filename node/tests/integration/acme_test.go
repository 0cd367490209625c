package integration_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/traffic/acme/acmetest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb/backoff"
)

func automaticCertificate(t *testing.T, ca *acmetest.CA) map[string]any {
	t.Helper()
	return map[string]any{"acme": map[string]any{
		"hosts": []string{"localhost"}, "accept_terms": true, "directory": ca.Directory,
		"allow": []string{"127.0.0.1"}, "tls": map[string]any{"ca": ca.ServerPEM},
	}}
}

func awaitRenewal(t *testing.T, c *client.Client, holds func(acmeapi.Renewal) bool) (r acmeapi.Renewal) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		list, err := c.Call(t.Context(), acmeapi.ListRenewals, wire.None{})
		if err != nil || len(list.Items) != 1 || !holds(list.Items[0]) {
			return fmt.Errorf("the renewals are %s (%w)", kittest.JSON(t, list), err)
		}
		r = list.Items[0]
		return nil
	})
	return r
}

func isActive(r acmeapi.Renewal) bool { return r.State == acmeapi.StateActive }

// pingSecurely sends a request on a new connection, and returns the serial number of the verified certificate.
func pingSecurely(ca *acmetest.CA, traffic string) (string, error) {
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{ServerName: "localhost", RootCAs: ca.Roots()}}
	response, err := (&http.Client{Transport: transport, Timeout: 10 * time.Second}).Get("https://" + strings.TrimPrefix(traffic, "http://") + "/signalbox/ping")
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	return response.TLS.PeerCertificates[0].SerialNumber.Text(16), nil
}

func certificateFindings(t *testing.T, c *client.Client) (status statusapi.Status, findings []healthapi.Finding) {
	t.Helper()
	status = kittest.Must(c.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t)
	return status, slices.DeleteFunc(status.Health.Findings, func(f healthapi.Finding) bool { return f.Kind != "certificate" })
}

// The CA reaches only a node that does not order, so that node must learn of each challenge in time.
func TestAutomaticCertificate(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	router := acmetest.StartRouter(t)
	ca := acmetest.Start(t, acmetest.Config{Lifetime: time.Hour, HTTPPort: router.Port, TLSPort: router.Port})
	first := nodetest.Start(t, nodetest.Options{})
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	kittest.AwaitMembers(t, first, second)
	ca.Inject(func(w http.ResponseWriter, r *http.Request, pebble http.Handler) {
		if list, err := first.API.Call(r.Context(), acmeapi.ListRenewals, wire.None{}); err == nil && len(list.Items) == 1 {
			idle := map[bool]*nodetest.Node{true: first, false: second}[list.Items[0].Node == "second"]
			router.Route(strings.TrimPrefix(idle.Traffic, "http://"))
		}
		pebble.ServeHTTP(w, r)
	})
	kittest.Define(t, first, "balancer", "main", map[string]any{"https_only": true})
	kittest.Define(t, first, "certificate", "shop", automaticCertificate(t, ca))
	issued := awaitRenewal(t, first.API, isActive).Certificate.Serial
	before, _ := certificateFindings(t, first.API)
	renew := func() {
		kittest.Must(first.API.Call(t.Context(), acmeapi.RenewCertificate, acmeapi.RenewCertificateInput{Name: "shop"}))(t)
	}
	renew()
	renewed := awaitRenewal(t, first.API, func(r acmeapi.Renewal) bool { return isActive(r) && r.Certificate.Serial != issued })
	for _, n := range []*nodetest.Node{first, second} {
		testkit.Eventually(t, "the node serves the new certificate", func() bool {
			return kittest.Must(pingSecurely(ca, n.Traffic))(t) == renewed.Certificate.Serial
		})
	}
	if got := ca.Requests(acmetest.NewOrderPath); got != 2 {
		t.Errorf("the CA has received %d orders, want 2", got)
	}
	after, findings := certificateFindings(t, first.API)
	if len(findings) > 0 || after.Revision != before.Revision {
		t.Errorf("findings %+v, revision %d; want none and %d", findings, after.Revision, before.Revision)
	}
	kittest.WantNoText(t, kittest.JSON(t, after), "renew it")

	ca.Inject(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		w.WriteHeader(http.StatusTooManyRequests)
	})
	renew()
	testkit.Eventually(t, "the failure is a finding", func() bool {
		_, findings := certificateFindings(t, first.API)
		return len(findings) == 1 && findings[0].Condition == "certificate_renewal" && findings[0].Cause.Is(acmeapi.CauseThrottled)
	})
	kittest.Must(pingSecurely(ca, second.Traffic))(t)
}

// Three nodes renew a certificate twice. The ordering node is killed during the first renewal.
func TestAutomaticCertificateSurvivesKill(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	if !ownnet.Inside(t) {
		return
	}
	router := acmetest.StartRouter(t)
	ca := acmetest.Start(t, acmetest.Config{Lifetime: time.Minute, HTTPPort: router.Port, TLSPort: router.Port})
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated", Fixed: true})
	var addresses []string
	for _, b := range f.Boxes {
		addresses = append(addresses, strings.TrimPrefix(b.Traffic, "http://"))
	}
	router.Route(addresses...)
	kittest.Define(t, &nodetest.Node{T: t, API: f.Boxes[0].API}, "certificate", "shop", automaticCertificate(t, ca))
	for _, b := range f.Boxes {
		awaitRenewal(t, b.API, isActive)
	}

	held, killed := make(chan struct{}), make(chan struct{})
	var hold sync.Once
	ca.Inject(func(w http.ResponseWriter, r *http.Request, pebble http.Handler) {
		if strings.HasPrefix(r.URL.Path, "/finalize-order/") {
			hold.Do(func() {
				close(held)
				<-killed
			})
		}
		pebble.ServeHTTP(w, r)
	})
	var victim atomic.Int32
	victim.Store(-1)
	serials := make([]map[string]bool, len(addresses))
	ctx, stop := context.WithTimeout(t.Context(), 3*time.Minute)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()
	var finished atomic.Int32
	for i, address := range addresses {
		serials[i] = map[string]bool{}
		clients.Go(func() {
			for len(serials[i]) < 3 && backoff.Sleep(ctx, 50*time.Millisecond) {
				serial, err := pingSecurely(ca, address)
				_, isCertificateError := errors.AsType[*tls.CertificateVerificationError](err)
				switch {
				case err == nil:
					serials[i][serial] = true
				case isCertificateError || int(victim.Load()) != i:
					t.Errorf("a request to node %d failed: %v", i, err)
					return
				case errors.Is(err, syscall.ECONNREFUSED):
					return
				}
			}
			finished.Add(int32(len(serials[i]) / 3))
		})
	}
	select {
	case <-held:
	case <-ctx.Done():
		t.Fatal("no renewal has started")
	}
	release := sync.OnceFunc(func() { close(killed) })
	defer release()
	ordering := awaitRenewal(t, f.Boxes[0].API, func(r acmeapi.Renewal) bool { return r.Node != "" }).Node
	i := slices.IndexFunc(f.Boxes, func(b *nodetest.Box) bool { return b.Name == ordering })
	victim.Store(int32(i))
	f.Boxes[i].Kill()
	release()
	clients.Wait()
	if finished.Load() != 2 {
		t.Errorf("the surviving nodes should have served three certificates each: %v", serials)
	}
	f.Boxes[i].Start()
	kittest.Must(pingSecurely(ca, addresses[i]))(t)
}
