package quickjs

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/node/service"
)

// expressionLimit ends a call in which one expression of a model runs too long. The timeout of an integration is hours,
// and its later input would wait for that.
type expressionLimit struct {
	limit  time.Duration
	cancel context.CancelFunc
	timer  *time.Timer // touched by the job only

	mu      sync.Mutex
	at      string
	line    int
	failure *service.Error
}

// BeginExpression implements [script.Host].
func (t *task) BeginExpression(at string, line int) {
	l := t.expression
	if l == nil {
		return
	}
	l.mu.Lock()
	l.at, l.line = at, line
	l.mu.Unlock()
	if l.timer == nil {
		l.timer = time.AfterFunc(l.limit, l.expire)
		return
	}
	l.timer.Reset(l.limit)
}

// EndExpression implements [script.Host].
func (t *task) EndExpression() {
	if t.expression != nil {
		t.expression.timer.Stop()
	}
}

// expire ends the call. Its status prevents a retry, which would loop again.
func (l *expressionLimit) expire() {
	l.mu.Lock()
	defer l.mu.Unlock()
	record := ""
	if l.line > 0 {
		record = fmt.Sprintf(" for the record in line %d", l.line)
	}
	l.failure = service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid,
		"%s ran for more than %v%s; check it for an endless loop, and resend the input", l.at, l.limit, record)
	l.cancel()
}

// err returns the error of a call that l has ended, or nil. l can be nil.
func (l *expressionLimit) err() *service.Error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failure
}
