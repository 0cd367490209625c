package ftp

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jlaffaye/ftp"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file/remote"
	"signalbox.internal/node/internal/platform/tlsclient"
	"signalbox.internal/odb"
)

var (
	errClosed = errors.New("the connection was closed")
	errLost   = errors.New("the connection to the server was lost")
)

// session is one login. One operation at a time uses it.
type session struct {
	link     *link
	life     context.Context
	close    context.CancelCauseFunc
	progress remote.Progress
	stalled  atomic.Bool

	noEPSV    bool // it uses PASV
	retryPASV bool // a port that EPSV announced was unreachable
	retryLIST bool // the server has rejected MLSD

	control   *socket
	data      *socket     // the latest data connection
	tls       *tls.Config // nil without TLS
	secured   bool        // the server's certificate was accepted
	conn      *ftp.ServerConn
	tap       tap
	hidden    connector.Redactor
	step      connector.Step // of the login
	overLimit bool           // the server has rejected the login because of its limit of connections
	root      string         // absolute, as on the wire

	started  bool      // the server has responded to the current operation
	download *download // that is in progress, if any
	response *ftp.Response
	offset   int64 // of the next byte of response
}

func (l *link) newSession(ctx context.Context) *session {
	s := &session{link: l, step: connector.StepTCP, noEPSV: l.noEPSV.Load()}
	s.life, s.close = context.WithCancelCause(context.WithoutCancel(ctx))
	s.tap.overflow = func() { s.close(&localError{remote.ErrListing}) }
	return s
}

// quit logs out without waiting for the server.
func (s *session) quit() {
	if s.conn != nil && s.life.Err() == nil {
		_ = s.control.SetDeadline(time.Now().Add(100 * time.Millisecond))
		_ = s.conn.Quit()
	}
	s.close(errClosed)
}

// run closes the session if op stalls, if ctx ends, or if its state is unknown after an error.
func (s *session) run(ctx context.Context, op func(*session) error) (err error) {
	defer context.AfterFunc(ctx, func() { s.close(ctx.Err()) })()
	defer remote.Watch(s.link.spec.Timeout.Std(), func(err error) { s.stalled.Store(true); s.close(err) }, &s.progress)()
	defer func() {
		if r := recover(); r != nil { // the library's parsers index into what the server sends
			err = fmt.Errorf("the server sent a malformed response: %v", r)
			s.close(err)
		}
	}()
	err = op(s)
	if local, ok := errors.AsType[*localError](context.Cause(s.life)); ok { //nolint:contextcheck // it reads the cause
		return local
	}
	broken := err != nil && s.control != nil && s.control.failed
	if _, named := errors.AsType[*connector.StepError](err); named || unusable(err) || broken {
		s.close(err)
	}
	return err
}

// cause replaces the error of a closed socket with the reason for closing it.
func (s *session) cause(err error) error {
	if _, named := errors.AsType[*connector.StepError](err); named || code(err) != 0 {
		return err
	}
	if err = cmp.Or(context.Cause(s.life), err); errors.Is(err, io.EOF) {
		return errLost
	}
	return err
}

// describe removes the password from an error, because a server can echo commands.
func (s *session) describe(err error) error {
	if connector.IsLoginRejected(err) { // already redacted
		return err
	}
	if failed, ok := errors.AsType[*connector.StepError](err); ok {
		return connector.AtStep(failed.Step, failure.Reword(failed.Err, s.hidden.Clean(failed.Err.Error())))
	}
	return failure.Reword(err, s.hidden.Clean(err.Error()))
}

func (s *session) login() error {
	_, err := connector.Login(s.life, s.link.host, func() (*session, error) { return s, s.authenticate() })
	return err
}

// connectionLimit matches the replies of servers that use code 530 for a limit of connections.
var connectionLimit = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?i)(maximum|too many|limit).{0,40}(clients|connections|hosts|sessions|users)`)
})

const limitRemedy = "the server limits connections, so lower ftp.max_open or use the connection on fewer nodes"

// loginError explains a failed login.
func (s *session) loginError(err error) error {
	if s.overLimit = connectionLimit().MatchString(err.Error()); s.overLimit {
		return connector.AtStep(connector.StepLogin, errors.New(s.hidden.Clean(fmt.Sprintf("%v; %s", err, limitRemedy))))
	}
	explained := errors.New(s.hidden.Clean(fmt.Sprintf("%v; check username, password and tls.mode", s.cause(err))))
	// The library omits the code of a negative reply to USER.
	userRejected := code(err) == 0 && !s.control.failed && s.life.Err() == nil && !errors.Is(err, io.EOF)
	if userRejected || code(err) == ftp.StatusNotLoggedIn || code(err) == ftp.StatusInvalidCredentials {
		return connector.LoginRejected(explained)
	}
	return connector.AtStep(connector.StepLogin, explained)
}

func (s *session) authenticate() error {
	spec := s.link.spec
	if err := s.greet(); err != nil {
		return err
	}
	s.step = connector.StepLogin
	user, password := spec.Username, ""
	if user == "" {
		user, password = "anonymous", "anonymous@"
	}
	if !spec.Password.IsZero() {
		var err error
		if password, err = s.link.host.Secret("/password", spec.Password); err != nil {
			return err
		}
		s.hidden = connector.Hide(password)
	}
	exchanged, _, err := s.tap.record(func() error { return s.conn.Login(user, password) })
	if code(err) == 0 && !s.control.failed && strings.Contains(exchanged, "\nOPTS UTF8 ON\r\n") {
		err = nil // the login has succeeded, and a server that announces UTF8 uses it without this option
	}
	if _, rejected := errors.AsType[*tls.CertificateVerificationError](err); rejected { // explicit TLS starts with the first command
		return connector.AtStep(connector.StepTLS, fmt.Errorf("%w; check tls.ca and tls.server_name", err))
	}
	if err != nil && spec.TLS.Mode == odb.TLSStart && !s.secured {
		return connector.AtStep(connector.StepTLS, fmt.Errorf("%w%s", s.cause(err), tlsclient.Advice(err)))
	}
	if err != nil {
		return s.loginError(err)
	}
	s.step = connector.StepPermission
	folder, err := s.link.names.encode(spec.FTP.Folder)
	if err == nil && folder != "" && folder != "." {
		err = s.conn.ChangeDir(folder)
	}
	if err == nil {
		s.root, err = s.currentFolder()
	}
	if err != nil {
		return s.folderError(err)
	}
	return nil
}

func (s *session) folderError(err error) error {
	return connector.AtStep(connector.StepPermission, fmt.Errorf("cannot use the folder %s: %w; check ftp.folder", s.link.spec.FTP.Folder, s.cause(err)))
}

func (s *session) currentFolder() (string, error) {
	folder, err := s.conn.CurrentDir()
	return strings.ReplaceAll(folder, `""`, `"`), err
}

// greet opens the control connection.
func (s *session) greet() error {
	spec, host := s.link.spec, s.link.host
	address := connector.Address(spec, 21, 990)
	options := []ftp.DialOption{
		ftp.DialWithDebugOutput(&s.tap), ftp.DialWithDisabledUTF8(s.link.names.charset != ""),
		ftp.DialWithDisabledEPSV(s.noEPSV), ftp.DialWithDisabledMLSD(s.link.noMLSD.Load()),
	}
	if spec.TLS.Mode != odb.TLSNone {
		config, err := connector.TLSConfig(host, spec, address)
		if err != nil {
			return err
		}
		s.tls = config.Clone()
		s.tls.ClientSessionCache = tls.NewLRUClientSessionCache(1) // servers require data connections to resume this login's session
		s.tls.VerifyConnection = func(tls.ConnectionState) error { s.secured = true; return nil }
		options = append(options, ftp.DialWithTLS(s.tls))
		if spec.TLS.Mode == odb.TLSStart {
			options = append(options, ftp.DialWithExplicitTLS(s.tls))
		}
	}
	var err error
	if s.control, err = s.dial(address, true); err != nil {
		return err
	}
	control := net.Conn(s.control)
	if spec.TLS.Mode == odb.TLSRequired {
		s.step = connector.StepTLS
		secured := tls.Client(control, s.tls)
		if err := secured.HandshakeContext(s.life); err != nil {
			return connector.AtStep(connector.StepTLS, handshakeError(s.cause(err)))
		}
		control = secured
	}
	s.step = connector.StepLogin
	s.conn, err = ftp.Dial(address, append(options, ftp.DialWithDialFunc(func(_, address string) (net.Conn, error) {
		if s.conn == nil {
			return control, nil
		}
		return s.dialData(address)
	}))...)
	switch {
	case err == nil:
		return nil
	case code(err) != 0 && connectionLimit().MatchString(err.Error()):
		return s.loginError(err)
	case spec.TLS.Mode == odb.TLSStart && code(err) >= 430:
		return connector.AtStep(connector.StepTLS, fmt.Errorf("the server rejected AUTH TLS: %w; enable TLS on the server, or change tls.mode", err))
	case code(err) == 0:
		return connector.AtStep(connector.StepLogin, fmt.Errorf("no FTP greeting: %w; check port and tls.mode (SFTP is type sftp)", s.cause(err)))
	}
	return err
}

func handshakeError(err error) error {
	if _, rejected := errors.AsType[*tls.CertificateVerificationError](err); rejected {
		return fmt.Errorf("%w; check tls.ca and tls.server_name", err)
	}
	if advice := tlsclient.Advice(err); advice != "" {
		return fmt.Errorf("%w%s", err, advice)
	}
	return fmt.Errorf("%w; tls.mode=required means implicit TLS, so set tls.mode=starttls for explicit TLS", err)
}
