package opcua

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gopcua/opcua/ua"
	"github.com/gopcua/opcua/uapolicy"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/internal/connector/pool"
)

// The steps of a connection test between TCP and login.
const (
	stepHandshake   connector.Step = "handshake"
	stepCertificate connector.Step = "certificate"
)

var policyURIs = map[string]string{
	"basic256sha256":        ua.SecurityPolicyURIBasic256Sha256,
	"aes128_sha256_rsaoaep": ua.SecurityPolicyURIAes128Sha256RsaOaep,
	"aes256_sha256_rsapss":  ua.SecurityPolicyURIAes256Sha256RsaPss,
}

// connect returns an activated session, which the server should delete after being idle so long.
func (l *link) connect(ctx context.Context, idle time.Duration) (*session, error) {
	s, err := connector.Login(ctx, l.host, func() (s *session, err error) {
		protected, uri := noSecurity, "urn:signalbox"
		if l.Policy != policyNone {
			if protected, uri, err = l.clientSecurity(); err != nil {
				return nil, connector.AtStep(connector.StepSettings, err)
			}
			if err = l.discover(ctx, &protected); err != nil {
				return nil, err
			}
		}
		l.closeAbandoned(ctx, (*session).unambiguous)
		err = l.dial(ctx, protected, func(c *channel) error {
			s = &session{channel: c, timeout: idle}
			return connector.AtStep(connector.StepLogin, l.login(s, uri))
		})
		return s, err
	})
	if err == nil {
		l.closeAbandoned(ctx, s.sameServerRun)
	}
	return s, pool.Explain(ctx, err)
}

// clientSecurity returns the client's part of the security settings, and its application URI.
func (l *link) clientSecurity() (s security, uri string, err error) {
	key, err := l.host.Secret("/opcua/key", l.Key)
	if err != nil {
		return s, "", err
	}
	pair, err := tls.X509KeyPair([]byte(l.Certificate), []byte(key))
	if err != nil {
		return s, "", fmt.Errorf("opcua.certificate and opcua.key: %w", err)
	}
	s = security{policy: policyURIs[l.Policy], mode: ua.MessageSecurityModeSignAndEncrypt, cert: slices.Concat(pair.Certificate...)}
	if l.SignOnly {
		s.mode = ua.MessageSecurityModeSign
	}
	if s.key, _ = pair.PrivateKey.(*rsa.PrivateKey); s.key == nil || len(pair.Leaf.URIs) == 0 {
		return s, "", errors.New("opcua.certificate needs an RSA key, and an application URI as a subject alternative name")
	}
	return s, pair.Leaf.URIs[0].String(), nil
}

// dial opens a secure channel and passes it to use. It closes the channel if that fails or ctx ends first.
func (l *link) dial(ctx context.Context, s security, use func(*channel) error) error {
	socket, err := connector.DialTCP(ctx, progress.Host(l.host), l.address)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { pool.Abort(socket) })()
	c, err := openChannel(socket, l.url(), s)
	switch {
	case err == nil:
		err = use(c)
	case s.key != nil:
		err = connector.AtStep(stepCertificate, s.explainRejection(err))
	}
	if err != nil {
		pool.Abort(socket)
	}
	return connector.AtStep(stepHandshake, err)
}

// explainRejection adds how to find the client's certificate at the server.
func (s security) explainRejection(err error) error {
	leaf := s.cert
	if cert, invalid := uapolicy.ParseCertificate(s.cert); invalid == nil {
		leaf = cert.Raw
	}
	return fmt.Errorf("%w; check that the server trusts opcua.certificate, which it may list as rejected with the thumbprint %x", err, uapolicy.Thumbprint(leaf))
}

// discover adds the server's certificate to s. The URLs that the server advertises are ignored.
func (l *link) discover(ctx context.Context, s *security) error {
	return l.dial(ctx, noSecurity, func(c *channel) error {
		r, err := expect[*ua.GetEndpointsResponse](c.call(&ua.GetEndpointsRequest{EndpointURL: l.url()}, nil))
		if err != nil {
			return err
		}
		c.close()
		endpoint, err := s.selectFrom(r.Endpoints)
		if err != nil {
			return err
		}
		s.server = endpoint.ServerCertificate
		s.serverKey, err = l.trust(s.server)
		return err
	})
}

func (s security) selectFrom(endpoints []*ua.EndpointDescription) (*ua.EndpointDescription, error) {
	var offered []string
	for _, e := range endpoints {
		if e.SecurityPolicyURI == s.policy && e.SecurityMode == s.mode {
			return e, nil
		}
		_, name, _ := strings.Cut(strings.ToLower(e.SecurityPolicyURI), "#")
		if e.SecurityMode == ua.MessageSecurityModeSign {
			name += " with sign_only"
		}
		offered = append(offered, name)
	}
	return nil, connector.AtStep(stepHandshake, fmt.Errorf("the server does not offer this opcua.policy, but only %.400q", strings.Join(offered, ", ")))
}

// trust returns the key of the server's certificate if that has the configured fingerprint.
func (l *link) trust(chain []byte) (*rsa.PublicKey, error) {
	cert, err := uapolicy.ParseCertificate(chain)
	if err != nil {
		return nil, connector.AtStep(stepCertificate, fmt.Errorf("the server's certificate is invalid: %w", err))
	}
	if err := checkFingerprint(cert, l.fingerprint()); err != nil {
		return nil, connector.AtStep(stepCertificate, err)
	}
	key, err := uapolicy.PublicKey(chain)
	return key, connector.AtStep(stepCertificate, err)
}

// login creates and activates the session.
func (l *link) login(s *session, uri string) error {
	c, nonce := s.channel, make([]byte, 32)
	_, _ = rand.Read(nonce)
	created, err := expect[*ua.CreateSessionResponse](s.call(&ua.CreateSessionRequest{
		ClientDescription: &ua.ApplicationDescription{ApplicationURI: uri, ProductURI: "urn:signalbox", ApplicationName: ua.NewLocalizedText("Signalbox"), ApplicationType: ua.ApplicationTypeClient},
		EndpointURL:       l.url(), SessionName: l.host.Name() + "@" + l.host.Node(), ClientNonce: nonce, ClientCertificate: c.cert,
		RequestedSessionTimeout: float64(s.timeout.Milliseconds()), MaxResponseMessageSize: maxMessage,
	}))
	switch {
	case hasStatus(err, ua.StatusBadTooManySessions):
		return fmt.Errorf("create a session: %w; disconnect other clients, or wait until the sessions of a crashed one expire", err)
	case c.key != nil && hasStatus(err, ua.StatusBadCertificateUntrusted, ua.StatusBadSecurityChecksFailed):
		return connector.AtStep(stepCertificate, c.explainRejection(err))
	case err != nil:
		return fmt.Errorf("create a session: %w", err)
	}
	s.created, s.token, s.timeout = created, created.AuthenticationToken, milliseconds(created.RevisedSessionTimeout)
	if err = c.verifyServer(created.ServerSignature.Signature, nonce); err == nil {
		err = l.activate(s)
	}
	if err == nil {
		s.abandoned = &l.abandoned
		err = s.readCapabilities()
	}
	if err != nil {
		s.Close()
	}
	if hasStatus(err, ua.StatusBadUserAccessDenied, ua.StatusBadIdentityTokenRejected, ua.StatusBadIdentityTokenInvalid) {
		return connector.LoginRejected(fmt.Errorf("%w; check username and password", err))
	}
	return err
}

// verifyServer checks the signature of a new session. Servers sign either the client's whole chain
// or only its first certificate.
func (c *channel) verifyServer(signature, nonce []byte) error {
	if c.key == nil {
		return nil
	}
	signed := func(cert []byte) bool {
		return c.asymmetric.VerifySignature(slices.Concat(cert, nonce), signature) == nil
	}
	if client, err := uapolicy.ParseCertificate(c.cert); err != nil || !signed(client.Raw) && !signed(c.cert) {
		return errUnverified
	}
	return nil
}

// activate authenticates a session, and binds it to its current channel.
func (l *link) activate(s *session) error {
	c, created, signature := s.channel, s.created, new(ua.SignatureData)
	if c.key != nil {
		server, err := uapolicy.ParseCertificate(c.server)
		if err != nil {
			return errUnverified
		}
		own, err := c.asymmetric.Signature(slices.Concat(server.Raw, created.ServerNonce))
		if err != nil {
			return err
		}
		signature = &ua.SignatureData{Algorithm: c.asymmetric.SignatureURI(), Signature: own}
	}
	identity, err := l.identity(c.security, created)
	if err != nil {
		return err
	}
	activated, err := expect[*ua.ActivateSessionResponse](s.call(&ua.ActivateSessionRequest{
		ClientSignature: signature, UserIdentityToken: ua.NewExtensionObject(identity), UserTokenSignature: new(ua.SignatureData),
	}))
	if err == nil {
		created.ServerNonce = activated.ServerNonce
	}
	return err
}

// identity returns the user's token. A password is sent only in encrypted form, and only to the trusted server.
func (l *link) identity(s security, created *ua.CreateSessionResponse) (any, error) {
	endpoint, err := s.selectFrom(created.ServerEndpoints)
	if err != nil {
		return nil, err
	}
	user := l.spec.Username
	for _, t := range endpoint.UserIdentityTokens {
		if user == "" && t.TokenType == ua.UserTokenTypeAnonymous {
			return &ua.AnonymousIdentityToken{PolicyID: t.PolicyID}, nil
		}
		policy := cmp.Or(t.SecurityPolicyURI, s.policy)
		encrypted := policy != ua.SecurityPolicyURINone || s.mode == ua.MessageSecurityModeSignAndEncrypt
		if user == "" || t.TokenType != ua.UserTokenTypeUserName || !encrypted || !slices.Contains(uapolicy.SupportedPolicies(), policy) {
			continue
		}
		password, err := l.host.Secret("/password", l.spec.Password)
		token := &ua.UserNameIdentityToken{PolicyID: t.PolicyID, UserName: user, Password: []byte(password)}
		if err == nil && policy != ua.SecurityPolicyURINone {
			err = l.encryptPassword(token, policy, created)
		}
		return token, err
	}
	if user == "" {
		return nil, errors.New("the server accepts no anonymous users; set username and password")
	}
	return nil, errors.New("the server accepts no encrypted password on this endpoint; use a security policy with encryption, or remove username")
}

func (l *link) encryptPassword(token *ua.UserNameIdentityToken, policy string, created *ua.CreateSessionResponse) error {
	key, err := l.trust(created.ServerCertificate)
	if err != nil {
		return err
	}
	algorithm, err := uapolicy.Asymmetric(policy, nil, key)
	if err != nil {
		return err
	}
	size := binary.LittleEndian.AppendUint32(nil, uint32(len(token.Password)+len(created.ServerNonce)))
	token.EncryptionAlgorithm = algorithm.EncryptionURI()
	token.Password, err = algorithm.Encrypt(slices.Concat(size, token.Password, created.ServerNonce))
	return err
}

// milliseconds converts a duration from the server, and limits it to an hour.
func milliseconds(n float64) time.Duration {
	if n >= 0 && n < float64(time.Hour.Milliseconds()) {
		return time.Duration(n * float64(time.Millisecond))
	}
	return time.Hour
}
