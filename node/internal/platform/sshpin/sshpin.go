// Package sshpin connects to SSH servers whose host keys are pinned by fingerprint.
package sshpin

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/api/base"
)

var errHostKey = errors.New("the host key is not accepted")

// MismatchError reports that the server has none of the pinned keys.
type MismatchError struct {
	Keys []string // the fingerprint and type of each key that it presented; at least one
}

// Error implements error.
func (e *MismatchError) Error() string {
	return "the host key has changed or the connection is being intercepted: the server presents " + strings.Join(e.Keys, ", ")
}

// Diagnose returns the code of the error's cause.
func (e *MismatchError) Diagnose() (code string, params map[string]string) {
	return base.CauseHostKeyChanged, nil
}

// Algorithms orders host key algorithms so that those of the preferred key type come first, and
// omits certificates.
func Algorithms(all []string, preferred string) (ordered []string) {
	for _, first := range []bool{true, false} {
		for _, a := range all {
			if !strings.Contains(a, "-cert") && (keyType(a) == preferred) == first {
				ordered = append(ordered, a)
			}
		}
	}
	return ordered
}

// Connect logs in to a server that has a key with one of the SHA256 fingerprints. It returns that key
// even if the login fails afterwards. After a mismatch it dials again without the negotiated key
// type, because a server presents only the key of that type, and a fingerprint does not reveal its type.
func Connect(dial func() (net.Conn, error), config ssh.ClientConfig, fingerprints []string) (*ssh.Client, ssh.PublicKey, error) {
	var mismatch MismatchError
	for {
		client, presented, err := handshake(dial, config, fingerprints)
		if errors.Is(err, errHostKey) {
			mismatch.Keys = append(mismatch.Keys, fmt.Sprintf("%s (%s)", ssh.FingerprintSHA256(presented), presented.Type()))
			before := len(config.HostKeyAlgorithms)
			config.HostKeyAlgorithms = slices.DeleteFunc(slices.Clone(config.HostKeyAlgorithms), func(a string) bool { return keyType(a) == presented.Type() })
			if left := len(config.HostKeyAlgorithms); len(fingerprints) > 0 && left > 0 && left < before {
				continue
			}
		} else if presented != nil || len(mismatch.Keys) == 0 {
			return client, presented, err
		}
		return nil, nil, &mismatch
	}
}

// handshake makes one attempt, and returns the server's first host key if it presented one.
func handshake(dial func() (net.Conn, error), config ssh.ClientConfig, fingerprints []string) (*ssh.Client, ssh.PublicKey, error) {
	conn, err := dial()
	if err != nil {
		return nil, nil, err
	}
	first := make(chan ssh.PublicKey, 1) // the callback also runs at each later key exchange
	config.HostKeyCallback = func(_ string, _ net.Addr, key ssh.PublicKey) error {
		select {
		case first <- key:
		default:
		}
		if !slices.Contains(fingerprints, ssh.FingerprintSHA256(key)) {
			return errHostKey
		}
		return nil
	}
	secured, channels, requests, err := ssh.NewClientConn(conn, "", &config)
	var presented ssh.PublicKey
	select {
	case presented = <-first:
	default:
	}
	if err != nil {
		return nil, presented, err
	}
	return ssh.NewClient(secured, channels, requests), presented, nil
}

// keyType returns the type of the keys that a host key algorithm uses.
func keyType(algorithm string) string {
	if algorithm == ssh.KeyAlgoRSASHA256 || algorithm == ssh.KeyAlgoRSASHA512 {
		return ssh.KeyAlgoRSA
	}
	return algorithm
}
