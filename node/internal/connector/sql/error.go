package sql

import (
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/oraconn"
)

// The kinds of constraints that details.constraint names.
const (
	constraintUnique     = "unique"
	constraintForeignKey = "foreign_key"
	constraintNotNull    = "not_null"
	constraintCheck      = "check"
)

// failure makes the error that a service sees out of whatever a statement
// ended with. down says that the database cannot be used now.
func (s *link) failure(ctx context.Context, err error) (e *service.Error, down bool) {
	details := map[string]any{"connection": s.name}
	fail := func(status int, code, message string) *service.Error {
		return &service.Error{
			Status: status, Code: code, Message: s.name + ": " + s.hidden.Clean(message), Details: details,
			Cause: errors.New(s.hidden.Clean(err.Error())), Diagnosis: s.causeOf(err),
		}
	}
	if known, ok := errors.AsType[*service.Error](err); ok && !ended(ctx) {
		return known, false
	}
	if r, ok := errors.AsType[*resultError](err); ok {
		if r.tooLarge {
			return fail(http.StatusInternalServerError, service.CodeTooLarge, r.message), false
		}
		return fail(http.StatusInternalServerError, service.CodeSQL, r.message), false
	}
	if r, ok := errors.AsType[*tooManyRows](err); ok {
		e := fail(http.StatusInternalServerError, service.CodeTooLarge, r.Error())
		e.Cause = r
		return e, false
	}
	if errors.Is(err, errWriteRejected) {
		return service.ReadOnlyError("a query on " + s.name + " that writes"), false
	}
	if ended(ctx) {
		return connector.Stopped(ctx, s.name), false
	}
	if g, ok := errors.AsType[*netguard.Error](err); ok {
		return fail(http.StatusInternalServerError, service.CodeNotAllow, g.Error()), true
	}
	f, fromDB := s.fault(err)
	c, connecting := errors.AsType[*connectError](err)
	switch {
	case connecting:
		details["sent"] = false
		cause := s.connectFailure(c.err)
		if step, ok := errors.AsType[*connector.StepError](cause); ok {
			details["step"] = string(step.Step)
		}
		return &service.Error{Status: http.StatusBadGateway, Code: service.CodeOutgoing, Message: s.name + ": " + cause.Error(), Details: details, Cause: cause, Diagnosis: s.causeOf(c.err)}, true
	case fromDB && !f.lost:
		f.describe(details)
		if f.advice != "" {
			f.message += "; " + f.advice
		}
		return fail(http.StatusInternalServerError, service.CodeSQL, f.message), false
	case fromDB && f.stale:
		details["sent"] = true
		f.describe(details)
		return fail(http.StatusBadGateway, service.CodeOutgoing, "the database cannot run the statement right now: "+f.message), true
	case fromDB || broken(err):
		details["sent"] = true
		f.describe(details)
		return fail(http.StatusBadGateway, service.CodeOutgoing, "the connection to the database was lost: "+err.Error()), true
	}
	return fail(http.StatusInternalServerError, service.CodeSQL, err.Error()), false
}

// causeOf returns the cause of a driver's error, or nil. The server's own response takes precedence.
func (s *link) causeOf(err error) *base.Cause {
	f, fromDB := s.fault(err)
	switch {
	case f.denied:
		return base.NewCause(base.CauseCredentialsRejected)
	case sqliteSchemaCause(err) != nil:
		return sqliteSchemaCause(err)
	case isSQLiteLocked(err):
		return base.NewCause(base.CauseDatabaseUnavailable)
	case !fromDB:
		return connector.Classify(err)
	}
	cause := failure.Database{Driver: s.spec.Driver, SQLState: f.sqlstate, Number: f.number, Constraint: f.constraint, Unavailable: f.lost}.Cause()
	return cause.With("constraint", f.name, "column", f.column)
}

// connectFailure explains why no session was opened. The server's own error takes precedence,
// because a driver also reports the attempts that preceded it, such as one with TLS.
func (s *link) connectFailure(err error) error {
	f, fromDB := s.dialect.fault(err)
	step, named := errors.AsType[*connector.StepError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case connector.IsLoginRejected(err):
		return err
	case f.denied:
		return connector.LoginRejected(errors.New(s.hidden.Clean(f.message) + "; check username and password"))
	case named:
		return connector.AtStep(step.Step, errors.New(s.hidden.Clean(step.Err.Error())))
	case untrusted:
		return connector.AtStep(connector.StepTLS, errors.New(s.hidden.Clean(withoutRepeats(err.Error()))+"; check tls.ca and tls.server_name"))
	case fromDB && !f.lost && f.sqlstate != "":
		return errors.New("the database rejected the connection: " + s.hidden.Clean(f.message))
	}
	return errors.New("the database could not be reached: " + s.hidden.Clean(withoutRepeats(err.Error())))
}

// withoutRepeats omits each line that repeats the end of the previous one. The PostgreSQL driver
// reports one line per attempt, and attempts with and without TLS usually fail alike.
func withoutRepeats(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); lines == nil || !strings.HasSuffix(lines[len(lines)-1], line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// describe adds what the database told to the details of an error.
func (f dbFault) describe(details map[string]any) {
	if f.sqlstate != "" {
		details["sqlstate"] = f.sqlstate
	}
	if f.number != 0 {
		details["number"] = f.number
	}
	if f.constraint != "" {
		details["constraint"] = f.constraint
	}
	if f.name != "" {
		details["constraint_name"] = f.name
	}
	if f.column != "" {
		details["column"] = f.column
	}
	if f.transient {
		details["transient"] = true
	}
	if f.raised {
		details["raised"] = true
	}
}

// broken reports whether err means that the session was lost.
func broken(err error) bool {
	if _, ok := errors.AsType[net.Error](err); ok {
		return true
	}
	return errors.Is(err, driver.ErrBadConn) || errors.Is(err, sql.ErrConnDone) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, net.ErrClosed) || errors.Is(err, oraconn.ErrPanic)
}

// ended reports whether ctx has ended. Sockets have its deadline as well, and may
// tell of it a moment earlier.
func ended(ctx context.Context) bool {
	if at, ok := ctx.Deadline(); ok && !time.Now().Before(at) {
		<-ctx.Done()
	}
	return ctx.Err() != nil
}

// late reports whether the time of ctx is over, other than by somebody's wish.
func late(ctx context.Context) bool {
	return ended(ctx) && errors.Is(ctx.Err(), context.DeadlineExceeded)
}
