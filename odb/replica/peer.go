package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/transfer"
)

// maxRequestBytes bounds a request between members, in bytes.
const maxRequestBytes = 256 << 20

// startPeerServer starts the HTTP server for requests from other members.
func (s *Store) startPeerServer() {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /ask", s.handleRequest)
	routes.HandleFunc("POST /reach", s.handleCatchUp)
	routes.HandleFunc("GET /format", s.handleFormat)
	routes.HandleFunc("GET /obeyed/{term}", s.handleLeaderContact)
	routes.HandleFunc("GET /space", s.handleSpace)
	routes.HandleFunc("GET /account", s.handleStatus)
	routes.HandleFunc("POST /checksums", exchangeHandler(s.serveChecksums))
	routes.HandleFunc("POST /credentials", exchangeHandler(s.serveCredentials))
	routes.HandleFunc("POST /replace", exchangeHandler(s.serveReplacement))
	routes.HandleFunc("GET /packages/{hash}", s.handleGetArchive)
	routes.HandleFunc("POST /packages/{hash}", s.handlePullArchive)
	s.server = &http.Server{Handler: routes, ReadHeaderTimeout: handshakeTimeout, IdleTimeout: 2 * time.Minute}
	s.work.Go(func() { _ = s.server.Serve(s.mux.requests) }) // returns when the server is closed
}

// The HTTP statuses for errNoLeader and errOutcomeUnknown.
const (
	statusNoLeader       = http.StatusMisdirectedRequest // nothing was applied
	statusOutcomeUnknown = http.StatusBadGateway
)

// handleRequest serves a [request] that another member has forwarded to the leader.
func (s *Store) handleRequest(w http.ResponseWriter, r *http.Request) {
	data, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequestBytes))
	var q request
	if err == nil {
		err = decode(data, &q)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	inst, err := s.acquire()
	if err != nil {
		http.Error(w, err.Error(), statusNoLeader)
		return
	}
	defer inst.release()
	out, err := s.serveAsLeader(r.Context(), inst, q)
	switch {
	case errors.Is(err, errOutcomeUnknown):
		http.Error(w, err.Error(), statusOutcomeUnknown)
		return
	case err != nil:
		http.Error(w, err.Error(), statusNoLeader)
		return
	}
	_, _ = w.Write(encode(out))
}

// handleCatchUp responds once this replica has applied the log up to the position in the request.
func (s *Store) handleCatchUp(w http.ResponseWriter, r *http.Request) {
	var p point
	data, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<10))
	if err == nil {
		err = decode(data, &p)
	}
	inst, lerr := s.acquire()
	if lerr == nil {
		defer inst.release()
		if err == nil {
			err = inst.fsm.catchUp(r.Context(), p)
		}
	}
	if err = errors.Join(err, lerr); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// handleGetArchive sends a package archive to another member.
func (s *Store) handleGetArchive(w http.ResponseWriter, r *http.Request) {
	hash := r.PathValue("hash")
	if !s.packages.has(hash) {
		http.NotFound(w, r)
		return
	}
	transfer.Serve(countingWriter{w, &s.transfers.sentBytes}, r, s.packages.path(hash), hash)
}

// countingWriter counts the bytes of a response.
type countingWriter struct {
	http.ResponseWriter
	n *atomic.Int64
}

func (c countingWriter) Write(b []byte) (int, error) {
	n, err := c.ResponseWriter.Write(b)
	c.n.Add(int64(n))
	return n, err
}

// handlePullArchive fetches a package archive from the other members and responds once the archive
// is stored locally.
func (s *Store) handlePullArchive(w http.ResponseWriter, r *http.Request) {
	if err := s.ensureArchive(r.Context(), r.PathValue("hash")); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// callPeer sends an HTTP request to a member. Any status other than 200 is an error.
func (s *Store) callPeer(ctx context.Context, method, address, path string, body []byte) (*http.Response, error) {
	q, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	res, err := s.client.Do(q)
	if err != nil {
		return nil, err
	}
	if res.StatusCode == http.StatusOK {
		return res, nil
	}
	text, _ := io.ReadAll(io.LimitReader(res.Body, 1<<10)) // a partial text is still useful
	err = fmt.Errorf("%s: %s", address, bytes.TrimSpace(text))
	switch res.StatusCode {
	case statusNoLeader:
		err = fmt.Errorf("%w: %w", errNoLeader, err)
	case statusOutcomeUnknown:
		err = fmt.Errorf("%w: %w", errOutcomeUnknown, err)
	}
	return nil, errors.Join(err, res.Body.Close())
}

// forward sends a request to the leader at address.
func (s *Store) forward(ctx context.Context, address string, r request, out *outcome) error {
	res, err := s.callPeer(ctx, http.MethodPost, address, "/ask", encode(r))
	if err != nil {
		if !errors.Is(err, errNoLeader) && !errors.Is(err, errOutcomeUnknown) {
			err = fmt.Errorf("%w: %w", errOutcomeUnknown, err) // it may have arrived
			if !errors.Is(err, context.Canceled) {
				s.client.CloseIdleConnections() // they are probably broken too, and each would cost a retry
			}
		}
		return err
	}
	data, err := io.ReadAll(res.Body)
	if err = errors.Join(err, res.Body.Close()); err == nil {
		err = decode(data, out)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errOutcomeUnknown, err)
	}
	return nil
}

// awaitCatchUp blocks until the member at address has applied the log up to p.
func (s *Store) awaitCatchUp(ctx context.Context, address string, p point) error {
	res, err := s.callPeer(ctx, http.MethodPost, address, "/reach", encode(p))
	if err != nil {
		return err
	}
	return res.Body.Close()
}

// requestArchivePull asks a member to fetch a package archive. It retries a limited number of times, but
// restarts the count whenever this member has sent more archive bytes to any peer.
func (s *Store) requestArchivePull(ctx context.Context, m raft.Server, hash string) error {
	for tries := 0; ; tries++ {
		before := s.transfers.sentBytes.Load()
		res, err := s.callPeer(ctx, http.MethodPost, s.addressOf(m), "/packages/"+hash, nil)
		if err == nil {
			return res.Body.Close()
		}
		if s.transfers.sentBytes.Load() != before {
			tries = 0
		}
		if tries == leaderWaitTicks {
			return err
		}
		if !backoff.Sleep(ctx, s.cfg.Pace/4) {
			return err
		}
	}
}
