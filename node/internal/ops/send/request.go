package send

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"net/http"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

const maxResponse = 1 << 20

// request passes a request to the load balancer. It continues if the caller disconnects, until the channel's timeout.
func (s Sender) request(ctx context.Context, channel odb.Named[*odb.ChannelSpec], in Request) (channelapi.SentMessage, error) {
	r, err := newRequest(context.WithoutCancel(ctx), channel.S, in)
	if err != nil {
		return channelapi.SentMessage{}, err
	}
	if s.Route(r) != channel.ID {
		return channelapi.SentMessage{}, endpoint.Reject(http.StatusUnprocessableEntity, channelapi.CodeOtherPath,
			"the method and path do not lead to channel %s, which handles %s %s", channel.Name, channel.S.Method, channel.S.Path)
	}
	w := &response{header: http.Header{}}
	s.Traffic.ServeHTTP(w, r)
	return channelapi.SentMessage{
		CID: in.CID, Status: cmp.Or(w.status, http.StatusOK), ContentType: w.header.Get("Content-Type"), Response: w.body, Truncated: w.truncated,
	}, nil
}

func newRequest(ctx context.Context, spec *odb.ChannelSpec, in Request) (*http.Request, error) {
	method, path := cmp.Or(in.Method, spec.Method), cmp.Or(in.Path, spec.Path)
	if method == "ANY" {
		method = http.MethodPost
	}
	if !strings.HasPrefix(path, "/") || in.Path == "" && strings.Contains(path, "{") {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, channelapi.CodeOtherPath, "a path of the form %s is required, with a value for each parameter", spec.Path)
	}
	r, err := http.NewRequestWithContext(ctx, method, "https://localhost"+path, bytes.NewReader(in.Content))
	if err != nil { // its text has the query, which can contain a secret
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, channelapi.CodeOtherPath, "the method or the path is not valid")
	}
	for name, value := range in.Headers {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) || namesClient(name) {
			return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "a header is not valid, or is reserved for proxies; check the names and remove line breaks")
		}
		r.Header.Set(name, value)
	}
	r.Header.Set("X-Correlation-ID", in.CID)
	if len(in.Content) > 0 {
		r.Header.Set("Content-Length", strconv.Itoa(len(in.Content)))
	}
	r.URL.Scheme, r.URL.Host = "", ""
	r.RequestURI, r.RemoteAddr = r.URL.RequestURI(), in.Remote
	r.TLS = &tls.ConnectionState{HandshakeComplete: true} // the control port is encrypted, but its certificates are no credential here
	return r, nil
}

// namesClient reports whether a header could replace the caller's address.
func namesClient(name string) bool {
	name = strings.ToLower(name)
	return name == "forwarded" || name == "x-real-ip" || strings.HasPrefix(name, "x-forwarded-")
}

// response retains the start of a response.
type response struct {
	header    http.Header
	status    int
	body      []byte
	truncated bool
}

// Header implements [http.ResponseWriter].
func (r *response) Header() http.Header { return r.header }

// WriteHeader implements [http.ResponseWriter].
func (r *response) WriteHeader(status int) {
	if r.status == 0 && status >= http.StatusOK {
		r.status = status
	}
}

// Write implements [http.ResponseWriter].
func (r *response) Write(p []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	n := min(len(p), maxResponse-len(r.body))
	r.body = append(r.body, p[:n]...)
	r.truncated = r.truncated || n < len(p)
	return len(p), nil
}

// Flush implements [http.Flusher]. Nothing is sent before the response is complete.
func (r *response) Flush() {}
