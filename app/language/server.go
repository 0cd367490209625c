// Package language helps to write services: it asks the compiler's language server, when this
// machine has one, for faults, completions and explanations.
//
// The program is started by the first question, gets a folder of its own with the package and
// the sources of @signalbox/sdk, and ends when nobody asks any more.
package language

import (
	"context"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"signalbox.internal/app/problem"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
)

// Bounds of the compiler's language server.
const (
	answerTime = 20 * time.Second // of one question; the first one starts the program
	idleTime   = 10 * time.Minute // without a question: the program is ended
	pauseTime  = 5 * time.Minute  // after it could not be started, or ended by itself
	maxFiles   = 1000             // files of a package
	maxAnswers = 300              // of what completes, and of faults
)

// Server owns the one language server of the app: it is found on the PATH, started by
// the first question and ended when nobody asks any more.
type Server struct {
	find func(ctx context.Context) (api.LanguageInfo, []string) // the program and its arguments
	now  func() time.Time
	// environ tells the program's environment.
	environ func() []string

	mu     sync.Mutex // one question at a time
	info   *api.LanguageInfo
	args   []string
	proc   *process
	timer  *time.Timer
	paused time.Time
	closed bool
}

// New makes a server that has yet to be started. environ tells the program's environment.
func New(now func() time.Time, environ func() []string) *Server {
	return &Server{find: findCompiler, now: now, environ: environ}
}

// Available tells whether this machine has a language server.
func (l *Server) Available(ctx context.Context) api.LanguageInfo {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.look(ctx)
}

// look finds the program, once, whether or not the one who asks waits for it. The caller holds mu.
func (l *Server) look(ctx context.Context) api.LanguageInfo {
	if l.info == nil {
		info, args := l.find(context.WithoutCancel(ctx))
		l.info, l.args = &info, args
	}
	return *l.info
}

// Ask answers a question; the program is started when it does not run. Who types on gives up a
// question for the next one: that does not end the program, and is no fault of it.
func (l *Server) Ask(ctx context.Context, q api.LanguageAsk) (api.LanguageAnswer, error) {
	if err := check(q); err != nil {
		return api.LanguageAnswer{}, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if ctx.Err() != nil { // nobody waits any more
		return api.LanguageAnswer{}, problem.Refuse(http.StatusServiceUnavailable, client.CodeUnavailable, "the request was cancelled")
	}
	end := time.Now().Add(answerTime)
	if sooner, ok := ctx.Deadline(); ok && sooner.Before(end) {
		end = sooner
	}
	ctx, cancel := context.WithDeadline(context.WithoutCancel(ctx), end)
	defer cancel()
	if !l.look(ctx).Available || l.closed {
		return api.LanguageAnswer{}, problem.Refuse(http.StatusNotFound, client.CodeNotFound, "no language server found: install TypeScript 7 or later so that tsc is on the PATH")
	}
	if now := l.now(); now.Before(l.paused) {
		return api.LanguageAnswer{}, problem.Refuse(http.StatusServiceUnavailable, client.CodeUnavailable, "the language server failed and will not be restarted before %s", l.paused.Format(time.TimeOnly))
	}
	if l.proc == nil {
		proc, err := startProcess(ctx, l.args, l.environ())
		if err != nil {
			l.paused = l.now().Add(pauseTime)
			return api.LanguageAnswer{}, problem.Refuse(http.StatusServiceUnavailable, client.CodeUnavailable, "the language server cannot be started: %v", err)
		}
		l.proc = proc
	}
	if l.timer != nil {
		l.timer.Stop()
	}
	l.timer = time.AfterFunc(idleTime, l.rest)
	stop := context.AfterFunc(ctx, l.proc.hangUp) // it may have stopped to read
	answer, err := l.proc.answer(ctx, q)
	stop()
	if err != nil {
		ended := l.proc.ended()
		l.stop()
		if ended {
			l.paused = l.now().Add(pauseTime)
		}
		return api.LanguageAnswer{}, problem.Refuse(http.StatusServiceUnavailable, client.CodeUnavailable, "the language server is not responding: %v", err)
	}
	return answer, nil
}

// rest ends the program until the next question.
func (l *Server) rest() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stop()
}

func (l *Server) stop() {
	if l.proc != nil {
		l.proc.close()
		l.proc = nil
	}
}

// Close ends the program for good.
func (l *Server) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.timer != nil {
		l.timer.Stop()
	}
	l.stop()
}

// insidePackage says whether a path names a file below the folder that it counts from, on
// any system.
func insidePackage(name string) bool {
	outside := path.IsAbs(name) || name == "." || name == ".." || strings.HasPrefix(name, "../")
	plain := name == path.Clean(name) && !strings.ContainsAny(name, "\\:\x00")
	return plain && !outside && len(name) <= 200
}

// check keeps every path inside of the package.
func check(q api.LanguageAsk) error {
	bad := func(format string, args ...any) error {
		return problem.Refuse(http.StatusUnprocessableEntity, client.CodeInvalid, format, args...)
	}
	if len(q.Files) == 0 || len(q.Files) > maxFiles {
		return bad("got %d files; expected 1 to %d", len(q.Files), maxFiles)
	}
	for name := range q.Files {
		if !insidePackage(name) {
			return bad("the path %.50q is not a clean relative path", name)
		}
	}
	switch q.Ask {
	case "diagnostics":
		return nil
	case "completion", "hover":
		if _, there := q.Files[q.Path]; !there || q.Line < 0 || q.Character < 0 {
			return bad("the requested position is not in any of the files")
		}
		return nil
	}
	return bad("invalid ask %.30q; expected diagnostics, completion or hover", q.Ask)
}
