// Package older provides the promotion routes of the admin API for clusters that lack them, by
// calling the routes of releases e3e864d and 3e6959c. It records no origins and counts no calls.
package older

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/app/private"
	"signalbox.internal/app/problem"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// Transport forwards a request, and responds in the cluster's place if the cluster cannot. Its own
// rejections are errors of the type [*api.Problem].
type Transport struct {
	Next      http.RoundTripper
	Client    *client.Client // for the same cluster and user as the requests
	ClusterID func(*tls.ConnectionState) string
	Now       func() time.Time
}

// Handles reports whether [Transport] provides a route. The path is relative to [api.Prefix].
func Handles(method, path string) bool {
	switch method + " " + path {
	case "GET /project", "POST /merge/plan", "POST /merge", "POST /verify":
		return true
	}
	return false
}

// RoundTrip implements [http.RoundTripper] for the routes that [Handles] accepts. The caller limits
// the size of the body.
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx := r.Context()
	r = r.Clone(ctx)
	r.Header.Del("Accept-Encoding") // the response is read here
	request, err := buffer(&r.Body)
	if err != nil {
		return nil, err
	}
	resp, err := t.Next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	path := strings.TrimPrefix(r.URL.Path, api.Prefix)
	lacks, err := t.lacks(ctx, path, resp)
	if err == nil && !lacks {
		return resp, nil
	}
	_ = resp.Body.Close()
	if err != nil {
		return nil, err
	}
	var out any
	switch path {
	case "/project":
		out, err = t.export(ctx, t.ClusterID(resp.TLS), r.URL.Query())
	case "/merge/plan":
		out, err = handle(ctx, request, t.planMerge)
	case "/merge":
		out, err = handle(ctx, request, t.applyMerge)
	default:
		out, err = handle(ctx, request, t.verify)
	}
	if err != nil {
		return nil, asProblem(err)
	}
	return respond(r, out)
}

// lacks reports whether a response means that the cluster lacks the route. A current cluster returns
// the same statuses for bad input, so a request without input decides.
func (t Transport) lacks(ctx context.Context, path string, resp *http.Response) (bool, error) {
	switch status := resp.StatusCode; {
	case status == http.StatusOK && path == "/project": // that of 3e6959c has no IDs and no selection
		text, err := buffer(&resp.Body)
		if err != nil {
			return false, &client.Unreachable{URL: resp.Request.URL.Host, Err: err}
		}
		var p struct{ Source *struct{} }
		return json.Unmarshal(text, &p) == nil && p.Source == nil, nil
	case status == http.StatusNotFound, status == http.StatusBadRequest && path == "/project":
		_, err := t.Client.Drift(ctx)
		return statusOf(err) == http.StatusNotFound, nil
	case status == http.StatusUnprocessableEntity && strings.HasPrefix(path, "/merge"): // a member may be older
		_, err := t.Client.PlanMerge(ctx, api.MergeRequest{})
		return statusOf(err) == status, nil
	}
	return false, nil
}

// buffer reads a body and replaces it with a copy.
func buffer(body *io.ReadCloser) ([]byte, error) {
	if *body == nil || *body == http.NoBody {
		return nil, nil
	}
	text, err := io.ReadAll(http.MaxBytesReader(nil, *body, client.MaxAnswer))
	_ = (*body).Close()
	*body = io.NopCloser(bytes.NewReader(text))
	return text, err
}

func handle[In, Out any](ctx context.Context, body []byte, route func(context.Context, In) (Out, error)) (any, error) {
	var in In
	if err := private.Decode(body, &in); err != nil {
		return nil, problem.Refuse(http.StatusBadRequest, api.CodeBadRequest, "invalid request body: %v", err)
	}
	return route(ctx, in)
}

func respond(r *http.Request, out any) (*http.Response, error) {
	text, err := json.Marshal(out)
	if err != nil {
		return nil, err
	}
	return &http.Response{
		StatusCode: http.StatusOK, Request: r, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(bytes.NewReader(text)), ContentLength: int64(len(text)),
	}, nil
}

// statusOf returns the HTTP status of a rejection, and 0 for any other error.
func statusOf(err error) int {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p.Status
	}
	return 0
}

// asProblem converts the errors of package odb.
func asProblem(err error) error {
	switch e, ok := errors.AsType[*odb.Error](err); {
	case !ok:
		return err
	case e.Kind == odb.NotFound:
		return problem.Refuse(http.StatusNotFound, api.CodeNotFound, "%v", err)
	case e.Kind == odb.Conflict:
		return problem.Refuse(http.StatusConflict, api.CodeConflict, "%v", err)
	}
	return problem.Refuse(http.StatusUnprocessableEntity, api.CodeInvalid, "%v", err)
}
