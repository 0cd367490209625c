package oauth

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha1" //nolint:gosec // x5t is defined as a SHA-1 thumbprint
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"signalbox.internal/odb/keypair"
)

// An assertion is valid from assertionSkew before it is signed, for a provider whose clock is behind.
const (
	assertionSkew     = 30 * time.Second
	assertionLifetime = 3 * time.Minute
)

// assertion signs a JWT for one token request (RFC 7523, section 3).
func (s *source) assertion() (string, error) {
	spec, a := s.def.S, &s.def.S.Assertion
	text, err := s.secret("/assertion/key", a.Key)
	if err != nil {
		return "", err
	}
	found, err := keypair.Read([]byte(a.Certificate + "\n" + text))
	if err != nil || len(found.Keys) != 1 {
		return "", errors.New("assertion.key must be one unencrypted private key in PEM format")
	}
	options := (&jose.SignerOptions{}).WithType("JWT")
	if a.KeyID != "" {
		options.WithHeader("kid", a.KeyID)
	}
	if a.Certificate != "" {
		pair, err := found.Pair()
		if err != nil {
			return "", fmt.Errorf("use assertion.certificate: %w", err)
		}
		short, long := sha1.Sum(pair.Certificate[0]), sha256.Sum256(pair.Certificate[0]) //nolint:gosec // see the import
		options.WithHeader("x5t", base64.RawURLEncoding.EncodeToString(short[:])).WithHeader("x5t#S256", base64.RawURLEncoding.EncodeToString(long[:]))
	}
	algorithm := algorithmOf(found.Keys[0], a.Algorithm)
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: algorithm, Key: found.Keys[0]}, options)
	if err != nil {
		return "", fmt.Errorf("assertion.key cannot sign with %s; check assertion.algorithm: %w", algorithm, err)
	}
	from := s.m.cfg.Now().Add(-assertionSkew)
	claims := map[string]any{
		"iss": spec.ClientID, "sub": spec.ClientID, "aud": spec.TokenURL, "jti": rand.Text(),
		"iat": from.Unix(), "nbf": from.Unix(), "exp": from.Add(assertionLifetime).Unix(),
	}
	for name, value := range a.Claims {
		claims[name] = value
		if value == "" {
			delete(claims, name)
		}
	}
	signed, err := jwt.Signed(signer).Claims(claims).Serialize()
	if err != nil {
		return "", fmt.Errorf("assertion.key cannot sign with %s; check assertion.algorithm: %w", algorithm, err)
	}
	return signed, nil
}

func algorithmOf(key crypto.Signer, configured string) jose.SignatureAlgorithm {
	if configured != "auto" {
		return jose.SignatureAlgorithm(configured)
	}
	switch public := key.Public().(type) {
	case *ecdsa.PublicKey:
		return map[int]jose.SignatureAlgorithm{256: jose.ES256, 384: jose.ES384, 521: jose.ES512}[public.Params().BitSize]
	case ed25519.PublicKey:
		return jose.EdDSA
	}
	return jose.RS256
}
