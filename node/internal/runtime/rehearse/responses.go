package rehearse

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/admission"
	"signalbox.internal/node/internal/runtime/secrets"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

const (
	kindOutgoing  = "outgoing"
	codeThrottled = "outgoing_throttled" // replaces a 429 on a connection with wait_throttled
)

// responses sends each distinct read of a rehearsal once, and retains its response for both versions.
type responses struct {
	change   Change
	external map[string]service.Operation

	mu          sync.Mutex
	byRead      map[[sha256.Size]byte]*response
	size        int             // bytes of byRead
	available   int             // bytes that the current sample may add
	altered     map[string]bool // by connection
	suspended   map[string]bool // connections that get no more reads
	connections map[string]bool // that a read was sent to
}

// response is the result of a read.
type response struct {
	text    json.RawMessage
	blobs   map[string][]byte // the contents of the handles in text, by ID
	err     error             // for the code to handle
	omitted string            // the reason why the code cannot continue
}

func (r *Runner) newResponses(change Change) *responses {
	s := &responses{
		change: change, external: map[string]service.Operation{}, byRead: map[[sha256.Size]byte]*response{},
		altered: map[string]bool{}, suspended: map[string]bool{}, connections: map[string]bool{},
	}
	for _, group := range r.cfg.External {
		maps.Copy(s.external, group)
	}
	if r.cfg.PeekCache != nil {
		s.external["cache.get"] = r.cfg.PeekCache
	}
	return s
}

// startSample discards the responses if they exceed the limit. Both versions of a sample must get the same ones,
// so that never happens during a sample.
func (s *responses) startSample() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.available = maxResponses
	if s.size > maxResponses {
		clear(s.byRead)
		s.size = 0
	}
}

func (s *responses) discard() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.byRead)
}

// in returns the replacement of the reading operations for the version with snap.
func (s *responses) in(snap *odb.Snapshot) interceptor {
	return func(ctx context.Context, o *observedCall, r request) (any, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		var on struct{ Connection string }
		_ = json.Unmarshal(r.args, &on) // the operation rejects invalid arguments
		_, defined := snap.Get(kindOutgoing, on.Connection)
		switch {
		case defined && s.isAltered(on.Connection):
			return nil, o.skip(rehearsalapi.ReasonConnection, on.Connection)
		case r.operation == "sql.dialect" || r.operation == "outgoing.describe": // these send nothing
			return s.external[r.operation](ctx, r.call, r.args)
		case s.change.WithoutReads:
			return nil, o.skip(rehearsalapi.ReasonReadsOff, cmp.Or(on.Connection, r.operation))
		}
		o.execution.hasRead = true
		start := time.Now()
		found := s.responseTo(ctx, r, on.Connection)
		o.waited += time.Since(start)
		if found.omitted != "" {
			return nil, o.skip(found.omitted, cmp.Or(on.Connection, r.operation))
		}
		return found.attach(r.call.Blobs)
	}
}

func (s *responses) responseTo(ctx context.Context, r request, connection string) *response {
	if r.operation == "http.request" { // a short timeout or a retry could open the circuit breaker for production
		r.args = without(r.args, "timeout_ms", "retry")
	}
	key, err := keyOfRead(r)
	switch {
	case err != nil:
		return &response{err: err}
	case s.byRead[key] != nil:
		return s.byRead[key]
	case s.suspended[connection]:
		return &response{omitted: rehearsalapi.ReasonReadFailed}
	}
	text, err := s.send(admission.SpareOnly(ctx), r)
	found := s.classify(r, connection, text, err)
	if found.omitted == "" && found.err == nil {
		found.copyBlobs(r.call.Blobs, s.available)
	}
	size := found.size()
	if size > s.available {
		return &response{omitted: rehearsalapi.ReasonTooLarge}
	}
	if ctx.Err() == nil { // otherwise another sample may have enough time
		s.byRead[key], s.size, s.available = found, s.size+size, s.available-size
	}
	return found
}

// keyOfRead ignores the order of the arguments, and identifies blobs by their content.
func keyOfRead(r request) (key [sha256.Size]byte, err error) {
	args, err := withBlobContents(r.call.Blobs, r.args)
	if err != nil {
		return key, err
	}
	tree, err := ordered.DecodeMaps(args)
	if fields, ok := tree.(map[string]any); ok && fields["method"] == http.MethodGet {
		delete(fields, "method")
	}
	return sha256.Sum256(append([]byte(r.operation), encode(tree)...)), err
}

func (s *responses) send(ctx context.Context, r request) (text json.RawMessage, err error) {
	in := &reader{external: s.external, onRead: func(string) {}, transactions: map[string]string{}}
	switch group, _, _ := strings.Cut(r.operation, "."); group {
	case "sql":
		return in.queryOnce(ctx, r, s.available)
	case "http":
		var fields map[string]json.RawMessage
		if err := json.Unmarshal(r.args, &fields); err != nil {
			return nil, err
		}
		fields["retry"] = json.RawMessage("false")
		result, err := in.get(ctx, r.call, encode(fields))
		text, _ = result.(json.RawMessage)
		return text, err
	}
	err = in.call(ctx, r.call, r.operation, r.args, &text)
	return text, err
}

// classify separates the outcomes that the code causes from the failures of a partner. After one that could open
// the circuit breaker, prolong throttling or lock an account, it suspends the connection.
func (s *responses) classify(r request, connection string, text json.RawMessage, err error) *response {
	e := service.AsError(err)
	switch {
	case e == nil:
	case e.Code == secrets.CodeDenied:
		return &response{omitted: rehearsalapi.ReasonSecret}
	case e.Code == service.CodeOperation:
		return &response{omitted: rehearsalapi.ReasonOperation}
	case e.Code == service.CodeArguments || e.Code == service.CodeNoOut:
		return &response{err: err}
	}
	if connection != "" {
		s.connections[connection] = true
	}
	var result struct{ Status int }
	if e == nil && r.operation == "http.request" {
		_ = json.Unmarshal(text, &result) // the connector writes an object
	}
	switch status, state := result.Status, sqlStateOf(err); {
	case errors.Is(err, errTooManyRows):
		return &response{omitted: rehearsalapi.ReasonTooLarge}
	case strings.HasPrefix(state, "22") || state == "25006": // an invalid value, or a write
		return &response{err: err}
	case e != nil && slices.Contains([]string{service.CodeOutgoing, service.CodeOutDown, service.CodeTimeout, codeThrottled}, e.Code) && !strings.HasPrefix(r.operation, "file."),
		status == http.StatusUnauthorized, status == http.StatusTooManyRequests, status >= http.StatusBadGateway:
		s.suspended[connection] = connection != ""
		return &response{omitted: rehearsalapi.ReasonReadFailed}
	case e != nil, status == http.StatusForbidden, status == http.StatusRequestTimeout, status >= http.StatusInternalServerError:
		return &response{omitted: rehearsalapi.ReasonReadFailed}
	}
	return &response{text: text}
}

// copyBlobs moves the blobs of a response to memory, because they would end with their call.
func (r *response) copyBlobs(blobs *service.Blobs, limit int) {
	if !service.HasBlob(r.text) {
		return
	}
	r.blobs = map[string][]byte{}
	for _, id := range blobID.FindAll(r.text, -1) {
		handle := service.Blob{ID: string(id)}
		from, err := blobs.Open(handle)
		if err != nil { // it is the partner's text
			continue
		}
		if limit -= int(from.Size()); limit < 0 {
			*r = response{omitted: rehearsalapi.ReasonTooLarge}
			return
		}
		if r.blobs[handle.ID], err = io.ReadAll(from); err != nil {
			*r = response{omitted: rehearsalapi.ReasonReadFailed}
			return
		}
		blobs.Release(handle)
	}
}

func (r *response) size() int {
	const overhead = 200 // bytes
	size := overhead + len(r.text)
	for _, data := range r.blobs {
		size += len(data)
	}
	return size
}

// attach returns the result for a call, with handles that are valid in it.
func (r *response) attach(blobs *service.Blobs) (json.RawMessage, error) {
	text := bytes.Clone(r.text)
	for id, data := range r.blobs {
		handle, err := blobs.Attach(bytes.NewReader(data), int64(len(data)), "", "", nil)
		if err != nil {
			return nil, err
		}
		text = bytes.ReplaceAll(text, []byte(id), []byte(handle.ID))
	}
	return text, r.err
}

// isAltered reports whether the change creates or alters a connection. The node can send a read only with the
// active settings.
func (s *responses) isAltered(connection string) bool {
	altered, known := s.altered[connection]
	if !known {
		_, remains := s.change.After.Get(kindOutgoing, connection)
		altered = remains && s.change.alters(kindOutgoing, connection, map[string]bool{})
		s.altered[connection] = altered
	}
	return altered
}

// alters reports whether a definition differs, or one that it refers to, such as its credentials or a variable.
func (c Change) alters(kind, name string, visited map[string]bool) bool {
	if visited[kind+"/"+name] {
		return false
	}
	visited[kind+"/"+name] = true
	if !reflect.DeepEqual(settingsIn(c.Before, kind, name), settingsIn(c.After, kind, name)) {
		return true
	}
	spec, ok := odb.Find[odb.Spec](c.After, kind, name)
	return ok && slices.ContainsFunc(odb.Refs(spec), func(ref odb.Ref) bool { return c.alters(ref.Kind, ref.Name, visited) })
}

// settingsIn returns the spec of a definition without its description, or nil.
func settingsIn(snap *odb.Snapshot, kind, name string) any {
	def, _ := snap.Get(kind, name)
	tree, err := ordered.DecodeMaps(without(def.Spec, "description", "note"))
	if err != nil {
		return nil
	}
	return tree
}
