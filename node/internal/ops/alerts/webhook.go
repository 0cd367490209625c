package alerts

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/platform/httpproxy"
	"signalbox.internal/node/internal/platform/httptransport"
	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/node/internal/platform/tlsclient"
	"signalbox.internal/odb"
)

const maxResponseHeaders = 64 << 10

// webhook posts a notification. It follows no redirects and ignores the response body, which
// could quote the URL.
func (t Transports) webhook(ctx context.Context, to notifier, n Notification) error {
	open := func(pointer string, s odb.Secret) (string, error) {
		return t.Secrets.Open("notifier", to.Name, pointer, s)
	}
	request, err := webhookRequest(ctx, to.S, n, open)
	if err != nil {
		return err
	}
	transport, err := t.transport(to.S, open)
	if err != nil {
		return err
	}
	defer transport.CloseIdleConnections()
	response, err := transport.RoundTrip(request)
	if err != nil {
		return failure.Reword(err, "post to the webhook: "+describe(err, request.URL.Hostname()))
	}
	defer response.Body.Close()
	if status := response.StatusCode; status/100 != 2 {
		return failure.New(describeStatus(status), failure.OfStatus(status))
	}
	return nil
}

func describeStatus(status int) string {
	switch {
	case status/100 == 3:
		return fmt.Sprintf("the webhook responded with the redirect %d; set url to the final address", status)
	case status/100 == 4 && status != http.StatusTooManyRequests:
		return fmt.Sprintf("the webhook responded with status %d %s; check url, format and headers", status, http.StatusText(status))
	}
	return fmt.Sprintf("the webhook responded with status %d %s", status, http.StatusText(status))
}

type opener = func(pointer string, s odb.Secret) (string, error)

func webhookRequest(ctx context.Context, spec *odb.NotifierSpec, n Notification, open opener) (*http.Request, error) {
	var payload any = n
	switch spec.Format {
	case "slack":
		payload = n.slack()
	case "teams":
		payload = n.teams()
	}
	body, err := json.Marshal(payload)
	if err != nil {
		return nil, err
	}
	address, err := open("/url", spec.URL)
	if err != nil {
		return nil, fmt.Errorf("read the webhook URL: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimSpace(address), bytes.NewReader(body))
	if err != nil || request.URL.Scheme != "http" && request.URL.Scheme != "https" || request.URL.Hostname() == "" {
		return nil, errors.New("url is not a valid http or https URL")
	}
	request.Header = http.Header{"Content-Type": {"application/json"}, "User-Agent": {"signalbox"}, "Idempotency-Key": {n.id()}}
	if user := request.URL.User; user != nil {
		password, _ := user.Password()
		request.SetBasicAuth(user.Username(), password)
	}
	headers, _, _, err := (&odb.OutgoingSpec{Headers: spec.Headers}).Open(open)
	if err != nil {
		return nil, fmt.Errorf("read the webhook headers: %w", err)
	}
	for name, value := range headers {
		request.Header.Set(name, value)
	}
	if host := request.Header.Get("Host"); host != "" {
		request.Host = host
	}
	return request, nil
}

// transport is built for each request, so that changed external secrets apply immediately.
func (t Transports) transport(spec *odb.NotifierSpec, open opener) (*http.Transport, error) {
	allow, err := httptransport.ParseAllow(spec.Allow)
	if err != nil {
		return nil, fmt.Errorf("read the allowed networks: %w", err)
	}
	tlsConfig, err := tlsclient.Config(spec.TLS, t.Now, func(key odb.Secret) (string, error) { return open("/tls/key", key) })
	if err != nil {
		return nil, err
	}
	transport := httptransport.New(httptransport.Config{Allow: allow, TLS: tlsConfig, Timeout: spec.Timeout.Std(), MaxHeaderBytes: maxResponseHeaders})
	return transport, httpproxy.Use(transport, spec.Proxy, allow, func(password odb.Secret) (string, error) { return open("/proxy/password", password) })
}

// describe explains a failed request without any part of the URL, because some providers put the
// token in the host name. Only errors of known types are quoted; others may echo the request.
func describe(err error, host string) string {
	if e, ok := errors.AsType[*netguard.Error](err); ok && e.Addr.IsValid() {
		return fmt.Sprintf("the address %s is not allowed (%s); add its network to the notifier's allow field", e.Addr, e.Kind)
	}
	if e, ok := errors.AsType[*httpproxy.RefusedError](err); ok {
		return e.Error()
	}
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		return "the host name cannot be resolved; check url and proxy"
	}
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return "the server certificate is not trusted: " + strings.ReplaceAll(e.Err.Error(), host, "the webhook's host") + "; check tls.ca and tls.server_name"
	}
	if e, ok := errors.AsType[*net.OpError](err); ok {
		step := e.Op
		for inner, ok := e, true; ok; inner, ok = errors.AsType[*net.OpError](inner.Err) {
			e = inner
		}
		return step + ": " + e.Err.Error()
	}
	return "the request could not be sent, or the response was not valid HTTP; check the URL's scheme and port, and the headers"
}
