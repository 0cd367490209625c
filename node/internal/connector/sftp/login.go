package sftp

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/sshpin"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textfile"
)

var errPassword = errors.New("the server rejected the credentials")

var hostKeyUnknown = message.Template{
	Code: "sftp_host_key_unknown",
	Text: "the server's host key is not trusted yet; verify its fingerprint {key} with the server's operator, then enter it in the connection",
}

// passwordMethods avoids sending a wrong password twice in one login, which counts as two failures
// at the server. A few servers offer the method "password" but accept only "keyboard-interactive",
// so the first login of a link tries both. Only the one running login uses it.
type passwordMethods struct {
	known, both bool // the result of earlier logins: whether both methods are needed
	triedBoth   bool // in the running login
}

// next implements [ssh.ClientAuthCallback].
func (p *passwordMethods) next(c *ssh.ClientAuthContext) (ssh.AuthMethod, error) {
	if p.triedBoth = slices.Contains(c.TriedMethods, "password"); p.triedBoth && p.known && !p.both {
		return nil, errPassword
	}
	return nil, nil // selects the next configured method
}

func (p *passwordMethods) record(err error) {
	if err == nil {
		p.known, p.both = true, p.triedBoth
	} else if connector.IsLoginRejected(err) {
		p.known = true
	}
}

// login connects and authenticates. The end of ctx closes the connection.
func (l *link) login(ctx context.Context) (*ssh.Client, error) {
	client, err := connector.Login(ctx, l.host, func() (*ssh.Client, error) { return l.authenticate(ctx) })
	l.methods.record(err)
	return client, err
}

func (l *link) authenticate(ctx context.Context) (*ssh.Client, error) {
	config, hidden, err := l.config()
	if err != nil {
		return nil, connector.AtStep(connector.StepLogin, err)
	}
	accepted := l.spec.SFTP.Fingerprints()
	client, hostKey, err := sshpin.Connect(func() (net.Conn, error) {
		conn, err := connector.DialTCP(ctx, connector.Tunneled(l.host), connector.Address(l.spec, 22, 22))
		if err == nil {
			context.AfterFunc(ctx, func() { _ = conn.Close() })
		}
		return conn, err
	}, *config, accepted)
	if mismatch, ok := errors.AsType[*sshpin.MismatchError](err); ok {
		return nil, connector.AtStep(connector.StepLogin, hostKeyError(mismatch, len(accepted) > 0))
	}
	if err != nil {
		return nil, l.explain(err, hostKey != nil, hidden)
	}
	l.keyType = hostKey.Type()
	return client, nil
}

func hostKeyError(mismatch *sshpin.MismatchError, configured bool) error {
	if !configured {
		text := fmt.Sprintf("unknown host key %s; verify the fingerprint with the server's operator, then set sftp.host_key to it", mismatch.Keys[0])
		return failure.New(text, hostKeyUnknown.New("key", mismatch.Keys[0]).Cause)
	}
	return fmt.Errorf("%w; verify the fingerprint with the server's operator, then add it to sftp.host_key", mismatch)
}

// explain adds a remedy to the error of a handshake. verified is whether the host key was accepted.
func (l *link) explain(err error, verified bool, hidden connector.Redactor) error {
	if _, named := errors.AsType[*connector.StepError](err); named {
		return err
	}
	text := hidden.Clean(err.Error())
	remedy := "check that this port belongs to an SFTP server (FTPS is type ftp)"
	if mismatch, ok := errors.AsType[*ssh.AlgorithmNegotiationError](err); ok {
		remedy = "the server must enable a current algorithm"
		offered := mismatch.RequestedAlgorithms
		if slices.Contains(offered, "aes256-cbc") && !slices.ContainsFunc(ssh.InsecureAlgorithms().Ciphers, func(c string) bool { return slices.Contains(offered, c) }) {
			remedy = "aes256-cbc is not supported; the server must enable aes256-ctr or another current cipher, or aes128-cbc for sftp.legacy=true"
		} else if !l.spec.SFTP.Legacy {
			remedy = "if the server supports only old algorithms, set sftp.legacy=true"
		}
	} else if verified {
		remedy = "check username, password and sftp.private_key"
		// The library reports this if the server denies keyboard-interactive login without a prompt.
		if strings.Contains(text, "unexpected message type 51") {
			err, text = errPassword, "the server rejected the credentials, and may accept only keys"
		}
		// The library has no error types for these.
		if errors.Is(err, errPassword) || strings.Contains(text, "unable to authenticate") || strings.Contains(strings.ToLower(text), "authentication failures") {
			return connector.LoginRejected(fmt.Errorf("%s; %s", text, remedy))
		}
	}
	return connector.AtStep(connector.StepLogin, fmt.Errorf("%s; %s", text, remedy))
}

// config opens the secrets, which can change between logins.
func (l *link) config() (*ssh.ClientConfig, connector.Redactor, error) {
	algorithms := ssh.SupportedAlgorithms()
	if l.spec.SFTP.Legacy {
		weak := ssh.InsecureAlgorithms()
		algorithms.KeyExchanges = append(algorithms.KeyExchanges, weak.KeyExchanges...)
		algorithms.Ciphers = append(algorithms.Ciphers, weak.Ciphers...)
		algorithms.MACs = append(algorithms.MACs, weak.MACs...)
		algorithms.HostKeys = append(algorithms.HostKeys, weak.HostKeys...)
	}
	config := &ssh.ClientConfig{
		User: l.spec.Username, Config: ssh.Config{KeyExchanges: algorithms.KeyExchanges, Ciphers: algorithms.Ciphers, MACs: algorithms.MACs},
	}
	// Ed25519 comes first by default, so that the fingerprint is the one that OpenSSH shows.
	config.HostKeyAlgorithms = sshpin.Algorithms(algorithms.HostKeys, cmp.Or(l.keyType, ssh.KeyAlgoED25519))
	if !l.spec.SFTP.PrivateKey.IsZero() {
		signer, err := l.signer()
		if err != nil {
			return nil, nil, err
		}
		config.Auth = append(config.Auth, ssh.PublicKeys(signer))
	}
	if l.spec.Password.IsZero() {
		return config, nil, nil
	}
	password, err := l.host.Secret("/password", l.spec.Password)
	config.Auth = append(config.Auth, ssh.Password(password), ssh.KeyboardInteractive(answerWith(password)))
	config.AuthCallback = l.methods.next
	return config, connector.Hide(password), err
}

// answerWith responds to hidden prompts with the password. A visible answer could be logged.
func answerWith(password string) ssh.KeyboardInteractiveChallenge {
	return func(_, _ string, _ []string, visible []bool) ([]string, error) {
		answers := make([]string, len(visible))
		for i := range answers {
			if !visible[i] {
				answers[i] = password
			}
		}
		return answers, nil
	}
}

func (l *link) signer() (ssh.Signer, error) {
	text, err := l.host.Secret("/sftp/private_key", l.spec.SFTP.PrivateKey)
	if err != nil {
		return nil, err
	}
	key := textfile.PEM([]byte(keypair.Repair(strings.TrimSpace(text))))
	signer, err := ssh.ParsePrivateKey(key)
	block, _ := pem.Decode(key)
	pkcs8 := block != nil && block.Type == "ENCRYPTED PRIVATE KEY"
	if _, encrypted := errors.AsType[*ssh.PassphraseMissingError](err); encrypted || pkcs8 {
		if l.spec.SFTP.Passphrase.IsZero() {
			return nil, errors.New("sftp.private_key is encrypted; set sftp.passphrase")
		}
		var passphrase string
		if passphrase, err = l.host.Secret("/sftp/passphrase", l.spec.SFTP.Passphrase); err != nil {
			return nil, err
		}
		if pkcs8 {
			signer, err = decryptPKCS8(block.Bytes, passphrase)
		} else {
			signer, err = ssh.ParsePrivateKeyWithPassphrase(key, []byte(passphrase))
		}
	}
	switch {
	case errors.Is(err, x509.IncorrectPasswordError):
		return nil, errors.New("sftp.passphrase does not decrypt sftp.private_key")
	case errors.Is(err, errKeyEncryption):
		return nil, err
	case err != nil && strings.Contains(text, "PuTTY-User-Key-File"):
		return nil, errors.New("sftp.private_key is in PuTTY's format; convert it with puttygen KEY.ppk -O private-openssh -o KEY")
	case err != nil:
		return nil, fmt.Errorf("sftp.private_key is not a private key in OpenSSH or PEM format: %w", err)
	}
	return signer, nil
}
