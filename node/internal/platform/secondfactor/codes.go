package secondfactor

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha1" //nolint:gosec // RFC 6238; many authenticator apps support nothing else
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"time"

	"signalbox.internal/node/internal/platform/onetime"
)

const (
	keyBytes    = 20
	stepSeconds = 30
	// recoveryCodes and digestBytes are limited by the 400 characters of the password column.
	recoveryCodes = 10
	digestBytes   = 8
	secretsBytes  = keyBytes + recoveryCodes*digestBytes
)

// secrets is the TOTP key, followed by the digests of the recovery codes.
type secrets [secretsBytes]byte

func newSecrets() (s secrets, codes []string) {
	_, _ = rand.Read(s.key()) // documented never to fail
	for i := range recoveryCodes {
		codes = append(codes, onetime.New())
		copy(s[keyBytes+i*digestBytes:], s.digest(codes[i]))
	}
	return s, codes
}

func (s *secrets) key() []byte { return s[:keyBytes] }

func (s *secrets) digest(code string) []byte {
	mac := hmac.New(sha256.New, s.key())
	mac.Write([]byte(onetime.Normalize(code)))
	return mac.Sum(nil)[:digestBytes]
}

// matchRecovery returns the bit of a recovery code, or 0 if code is none.
func (s *secrets) matchRecovery(code string) (bit uint16) {
	digest := s.digest(code)
	for i := range recoveryCodes {
		if hmac.Equal(digest, s[keyBytes+i*digestBytes:][:digestBytes]) {
			bit = 1 << i
		}
	}
	return bit
}

// matchStep returns the time step of a code, or 0 if it is not valid within one step of now.
func (s *secrets) matchStep(code string, now time.Time) (step int64) {
	code = onetime.Normalize(code)
	for offset := -1; offset <= 1; offset++ {
		at := now.Add(time.Duration(offset) * stepSeconds * time.Second)
		if hmac.Equal([]byte(code), []byte(Code(s.key(), at))) {
			step = at.Unix() / stepSeconds
		}
	}
	return step
}

// Code returns the six-digit code of a key at a time.
func Code(key []byte, at time.Time) string {
	mac := hmac.New(sha1.New, key)
	mac.Write(binary.BigEndian.AppendUint64(nil, uint64(max(0, at.Unix()/stepSeconds))))
	sum := mac.Sum(nil)
	return fmt.Sprintf("%06d", binary.BigEndian.Uint32(sum[sum[len(sum)-1]&0xf:])&0x7fffffff%1_000_000)
}
