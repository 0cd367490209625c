package smb

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/cloudsoda/go-smb2"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file/remote"
)

// session is one login with its connected share.
type session struct {
	*remote.Session
	share     *smb2.Share
	root      string // in the share, with slashes
	writeOnly bool   // the folder need not be visible
}

func (l *link) connect(shared *remote.Session) (s *session, err error) {
	defer recovered(shared, &err)
	wire := &socket{session: shared}
	client, err := connector.Login(shared.Life, l.host, func() (*smb2.Session, error) { return l.authenticate(wire) })
	if err != nil {
		return nil, err
	}
	share, err := client.WithContext(shared.Life).Mount(`\\` + l.spec.Host + `\` + l.settings.Share)
	if err != nil {
		return nil, shareError(l.settings.Share, err)
	}
	s = &session{Session: shared, share: share.WithContext(shared.Life), root: l.settings.root(), writeOnly: l.spec.Upload.Direct}
	_, _ = s.share.Lstat("") // shows how requests to the share are protected, before any name is sent
	if err := l.checkProtection(protection(wire.protection.Load())); err != nil {
		return nil, connector.AtStep(connector.StepLogin, err)
	}
	return s, s.checkRoot()
}

func (l *link) authenticate(wire *socket) (*smb2.Session, error) {
	user := &smb2.NTLMInitiator{User: l.spec.Username, Domain: l.settings.Domain, TargetSPN: "cifs/" + l.spec.Host}
	if domain, name, ok := strings.Cut(user.User, `\`); ok {
		user.Domain, user.User = domain, name
	}
	var err error
	if !l.spec.Password.IsZero() {
		if user.Password, err = l.host.Secret("/password", l.spec.Password); err != nil {
			return nil, connector.AtStep(connector.StepLogin, err)
		}
	}
	life := wire.session.Life
	if wire.Conn, err = connector.DialTCP(life, l.host, l.address); err != nil {
		return nil, err
	}
	context.AfterFunc(life, func() { _ = wire.Close() })
	dialer := smb2.Dialer{Initiator: user, Negotiator: smb2.Negotiator{RequireMessageSigning: l.settings.Protection != "none"}}
	client, err := dialer.DialConn(life, wire, l.spec.Host)
	return client, loginError(err)
}

// checkProtection is necessary because the library stops signing if the server admits the user as
// a guest, and cannot require encryption.
func (l *link) checkProtection(actual protection) error {
	switch {
	case l.settings.Protection != "none" && actual == unprotected:
		return errors.New("the session is not signed, probably because the server admits the user only as a guest; check username and smb.domain, or set smb.protection=none")
	case l.settings.Protection == "encryption" && actual != encrypted:
		return errors.New("the server does not encrypt this share; require SMB encryption on the server, or change smb.protection")
	}
	return nil
}

// checkRoot accepts a denial as the response of a drop box.
func (s *session) checkRoot() error {
	_, err := s.rootInfo()
	if s.writeOnly && errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return err
}

func (s *session) rootInfo() (fs.FileInfo, error) {
	info, err := s.share.Stat(s.root)
	if err == nil && !info.IsDir() {
		err = remote.ErrNotFolder
	}
	if err == nil || s.writeOnly && errors.Is(err, fs.ErrPermission) || endsSession(err) {
		return info, err
	}
	// The cause is not wrapped, or callers would take a missing folder for a missing file.
	return nil, connector.AtStep(connector.StepPermission, fmt.Errorf("cannot use the folder /%s: %s; check smb.folder", s.root, explain(err).Error()))
}

// run is [remote.Session.Run]. The library gets no shorter context than the session's, because
// canceling a request while it is sent corrupts the next one.
func (s *session) run(ctx context.Context, own *remote.Progress, op func() error) error {
	return s.Run(ctx, own, func() (err error) {
		defer recovered(s.Session, &err)
		if err = op(); endsSession(err) {
			s.End(explain(err))
		}
		return explain(err)
	})
}

// recovered must be deferred around the library, whose parsers index into what the server sends.
func recovered(s *remote.Session, err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("the server sent a malformed response: %v", r)
		s.End(*err)
	}
}
