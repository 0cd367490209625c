package demo

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	maxTrafficSeconds = 3600
	requestInterval   = 200 * time.Millisecond
	maxConcurrent     = 8 // further requests are skipped, so that a slow node gets less traffic
	outageStart       = 10 * time.Second
	outageLength      = time.Minute // longer than the default rule for connections waits
)

// session is a period of traffic. Its JSON form is the output of the job demo.traffic.
type session struct {
	Until  time.Time `json:"until"`
	outage bool
}

// generator sends requests to the demo's channels, as an external client would.
type generator struct {
	target   func() string // base URL of the node's traffic port
	partner  *Partner
	client   *http.Client
	sessions chan session // each one replaces the current session
}

func newGenerator(target func() string, partner *Partner) *generator {
	client := &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: maxConcurrent}}
	return &generator{target: target, partner: partner, client: client, sessions: make(chan session)}
}

// ServeHTTP starts a session of {"seconds": N, "outage": BOOL}. Zero seconds stop the traffic.
func (g *generator) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var req struct {
		Seconds int  `json:"seconds"`
		Outage  bool `json:"outage"`
	}
	if !read(w, r, &req) {
		return
	}
	if req.Seconds < 0 || req.Seconds > maxTrafficSeconds {
		refuse(w, http.StatusUnprocessableEntity, "seconds: expected a number from 0 to "+strconv.Itoa(maxTrafficSeconds))
		return
	}
	if req.Seconds > 0 {
		if err := g.uploadRates(r.Context()); err != nil {
			refuse(w, http.StatusBadGateway, "upload the exchange rates: "+err.Error())
			return
		}
	}
	s := session{Until: time.Now().UTC().Add(time.Duration(req.Seconds) * time.Second), outage: req.Outage}
	select {
	case g.sessions <- s:
		answer(w, http.StatusOK, s)
	case <-r.Context().Done():
	}
}

// uploadRates stores the rates that conversions and orders require.
func (g *generator) uploadRates(ctx context.Context) error {
	rates, err := files.ReadFile("samples/ecb-rates.xml")
	if err != nil {
		return err
	}
	return g.send(ctx, request{http.MethodPost, "/demo/rates", string(rates), http.Header{"Content-Type": {"application/xml"}}})
}

// run plays sessions until ctx is canceled. It is idle between them.
func (g *generator) run(ctx context.Context) {
	defer g.client.CloseIdleConnections()
	var requests sync.WaitGroup
	defer requests.Wait()
	var s session
	for ctx.Err() == nil {
		if time.Now().Before(s.Until) {
			s = g.play(ctx, s, &requests)
			continue
		}
		select {
		case s = <-g.sessions:
		case <-ctx.Done():
		}
	}
}

// play sends requests until the session expires, or returns the session that replaces it.
// Requests in flight continue, because canceling them would record failures.
func (g *generator) play(ctx context.Context, s session, requests *sync.WaitGroup) session {
	ticker := time.NewTicker(requestInterval)
	defer ticker.Stop()
	defer g.partner.outage.Store(false)
	started, slots := time.Now(), make(chan struct{}, maxConcurrent)
	script := newScript(started)
	for {
		select {
		case <-ctx.Done():
			return session{}
		case next := <-g.sessions:
			return next
		case now := <-ticker.C:
			if !now.Before(s.Until) {
				return session{}
			}
			elapsed := now.Sub(started)
			g.partner.outage.Store(s.outage && elapsed >= outageStart && elapsed < outageStart+outageLength)
			if len(slots) == cap(slots) {
				continue
			}
			slots <- struct{}{}
			req := script.next()
			requests.Go(func() {
				_ = g.send(ctx, req) // failures are intended, and the node records them
				<-slots
			})
		}
	}
}

// baseURL uses plain HTTP, which the port also accepts when it has a certificate for public names.
func (g *generator) baseURL() string { return strings.Replace(g.target(), "https://", "http://", 1) }

// send returns an error unless the response has a 2xx status.
func (g *generator) send(ctx context.Context, r request) error {
	req, err := http.NewRequestWithContext(ctx, r.method, g.baseURL()+r.path, strings.NewReader(r.body))
	if err != nil {
		return err
	}
	req.Header = r.header
	res, err := g.client.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	if _, err := io.Copy(io.Discard, res.Body); err != nil {
		return err
	}
	if res.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s returned %s", r.method, r.path, res.Status)
	}
	return nil
}
