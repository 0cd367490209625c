// Package recordops provides the operations with which an integration reads, identifies and groups records outside
// the script engine. They change no other system, and their state ends with the root call.
package recordops

import (
	"context"
	"encoding/json"
	"net/http"
	"runtime/debug"
	"sync"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/service"
)

// session is the state of one run.
type session struct {
	mu      sync.Mutex
	blobs   *service.Blobs
	input   []byte // of the call
	tempDir string
	forget  func()

	ids    *identifier // of records
	others *identifier // of requests and groups
	reader *reader
	groups groups
	keys   *keyValues // nil before the first comparison

	lastKeys digestedKeys // of the last digest

	grouped  *groupReader // nil until all groups are complete
	unpacked int          // files

	rowChecks map[string]*notation.Check // by scope
}

// Close implements [io.Closer].
func (s *session) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.forget != nil {
		s.forget()
	}
	s.reader.close()
	s.reader = nil
	s.releaseDigests()
	return nil
}

// largeRun is the number of records whose digests are worth a garbage collection.
const largeRun = 500_000

// releaseDigests returns a large run's memory to the operating system, which a busy node would otherwise retain.
func (s *session) releaseDigests() {
	isLarge := s.ids.total >= largeRun
	s.ids, s.others, s.keys = newIdentifier(s.blobs), newIdentifier(s.blobs), nil
	if isLarge {
		debug.FreeOSMemory()
	}
}

// Operations returns the operations for [service.NewHost]. tempDir holds the string tables of large workbooks.
func Operations(tempDir string) map[string]service.Operation {
	sessions := &sync.Map{}
	return map[string]service.Operation{
		"records.start": func(_ context.Context, c *service.Call, _ json.RawMessage) (any, error) {
			s := &session{blobs: c.Blobs, input: c.Input, tempDir: tempDir, ids: newIdentifier(c.Blobs), others: newIdentifier(c.Blobs)}
			handle, err := c.Blobs.Attach(nil, 0, "", "", s) // closes s when the call ends
			if err != nil {
				return nil, err
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			sessions.Store(handle.ID, s)
			s.forget = func() { sessions.Delete(handle.ID) }
			return handle.ID, nil
		},
		"records.identify": func(_ context.Context, c *service.Call, raw json.RawMessage) (any, error) {
			in := gjson.ParseBytes(raw)
			return inSession(sessions, c, in.Get("session").Str, func(s *session) (any, error) { return s.identify(in.Get("args")) })
		},
		"records.digest": func(_ context.Context, c *service.Call, raw json.RawMessage) (any, error) {
			in := gjson.ParseBytes(raw)
			return inSession(sessions, c, in.Get("session").Str, func(s *session) (any, error) { return s.digest(in.Get("args")) })
		},
		"records.compareKeys": func(_ context.Context, c *service.Call, raw json.RawMessage) (any, error) {
			in := gjson.ParseBytes(raw)
			return inSession(sessions, c, in.Get("session").Str, func(s *session) (any, error) { return s.compareKeys(in.Get("args")) })
		},
		"records.reserveKeys": func(_ context.Context, c *service.Call, raw json.RawMessage) (any, error) {
			in := gjson.ParseBytes(raw)
			return inSession(sessions, c, in.Get("session").Str, func(s *session) (any, error) { return s.reserveKeys(in.Get("args")) })
		},
		"records.collect": func(_ context.Context, c *service.Call, raw json.RawMessage) (any, error) {
			in := gjson.ParseBytes(raw)
			return inSession(sessions, c, in.Get("session").Str, func(s *session) (any, error) { return s.collect(in) })
		},
		"records.checkInput": func(_ context.Context, c *service.Call, _ json.RawMessage) (any, error) {
			return nil, readError(checkKeys(gjson.ParseBytes(c.Input), 0))
		},
		"records.open":          operation(sessions, (*session).open),
		"records.checkNotation": operation(sessions, (*session).checkNotation),
		"records.checkRows":     operation(sessions, (*session).checkRows),
		"records.headers":       operation(sessions, (*session).headers),
		"records.next":          operation(sessions, (*session).next),
		"records.matches":       operation(sessions, (*session).matches),
		"records.sniff":         operation(sessions, (*session).sniff),
		"records.unpack":        operation(sessions, (*session).unpack),
		"records.collected":     operation(sessions, (*session).collected),
		"records.fold":          fold,
		"records.effect":        judgeStatement,
	}
}

func operation[A any](sessions *sync.Map, run func(*session, context.Context, A) (any, error)) service.Operation {
	return func(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
		var in struct {
			Session string `json:"session"`
			Args    A      `json:"args"`
		}
		if err := service.DecodeArgs("records", raw, &in); err != nil {
			return nil, err
		}
		return inSession(sessions, c, in.Session, func(s *session) (any, error) { return run(s, ctx, in.Args) })
	}
}

func inSession(sessions *sync.Map, c *service.Call, id string, run func(*session) (any, error)) (any, error) {
	found, _ := sessions.Load(id)
	s, ok := found.(*session)
	if !ok || s.blobs != c.Blobs {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "the records belong to another call")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return run(s)
}

// invalid returns an error that a retry cannot fix.
func invalid(format string, args ...any) error {
	return service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, format, args...)
}
