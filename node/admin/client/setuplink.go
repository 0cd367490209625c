package client

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// The limits of a setup link.
const (
	maxSetupLink = 4096
	maxSetupURLs = 8
	maxSetupCode = 50
)

// SetupLink identifies a host that is waiting for setup. Whoever has its code controls the host.
type SetupLink struct {
	URLs []string // control addresses, tried in order
	CA   string   // hexadecimal SHA-256 of the host's temporary CA certificate
	Code string   // empty in a link built from an announcement
}

// Text returns the link as signalbox://setup?…, including the code.
func (l SetupLink) Text() string {
	q := url.Values{"url": l.URLs, "ca": {"sha256:" + l.CA}}
	if l.Code != "" {
		q.Set("code", l.Code)
	}
	return "signalbox://setup?" + q.Encode()
}

// ParseSetupLink parses the result of [SetupLink.Text]. Its errors never contain the code.
func ParseSetupLink(text string) (SetupLink, error) {
	query, ok := strings.CutPrefix(strings.Replace(strings.TrimSpace(text), "setup/?", "setup?", 1), "signalbox://setup?")
	if !ok || len(text) > maxSetupLink {
		return SetupLink{}, errors.New("expected a link that starts with signalbox://setup; to print it, run signalbox setup --link on the host")
	}
	q, err := url.ParseQuery(query)
	if err != nil {
		return SetupLink{}, errors.New("the setup link is malformed; copy the entire link")
	}
	l := SetupLink{CA: strings.TrimPrefix(strings.ToLower(q.Get("ca")), "sha256:"), Code: q.Get("code")}
	if sum, err := hex.DecodeString(l.CA); err != nil || len(sum) != sha256.Size {
		return SetupLink{}, errors.New("the setup link has no valid fingerprint; copy the entire link")
	}
	if n := len(q["url"]); n == 0 || n > maxSetupURLs {
		return SetupLink{}, fmt.Errorf("the setup link has %d addresses, expected 1 to %d; copy the entire link, and quote it in a shell", n, maxSetupURLs)
	}
	for _, raw := range q["url"] {
		u, err := parseURL(raw)
		if err != nil || u.Scheme != "https" {
			return SetupLink{}, errors.New("the setup link has an invalid address; expected https://HOST:PORT")
		}
		l.URLs = append(l.URLs, u.String())
	}
	if len(l.Code) > maxSetupCode || strings.ContainsFunc(l.Code, func(r rune) bool { return r < ' ' || r > '~' }) {
		return SetupLink{}, errors.New("the setup link has an invalid code; copy the entire link")
	}
	return l, nil
}

// AnnouncedSetupLink builds a link without a code from the fingerprint and the HOST:PORT
// addresses of an announcement, which it validates.
func AnnouncedSetupLink(ca string, addresses []string) (SetupLink, error) {
	l := SetupLink{CA: ca}
	for _, a := range addresses {
		l.URLs = append(l.URLs, "https://"+a)
	}
	return ParseSetupLink(l.Text())
}
