package odb

import (
	"net/url"
	"slices"
	"strconv"
)

// The values of [SecuritySpec.Grant].
const (
	GrantClientCredentials = "client_credentials"
	GrantRefreshToken      = "refresh_token"
)

func (s *SecuritySpec) validateOAuth(f *Faults) {
	switch u, err := url.Parse(s.TokenURL); {
	case err != nil || !isHTTPURL(u):
		f.Add("/token_url", "must be a URL such as https://login.partner.example/oauth/token")
	case u.User != nil:
		f.Add("/token_url", "must not contain credentials; set client_id and client_secret")
	}
	switch refresh := s.Grant == GrantRefreshToken; {
	case refresh && s.RefreshToken.IsZero():
		f.Add("/refresh_token", "is required with grant=refresh_token")
	case !refresh && !s.RefreshToken.IsZero():
		f.Add("/refresh_token", "requires grant=refresh_token")
	case !refresh && s.ClientSecret.IsZero():
		f.Add("/client_secret", "is required with grant=client_credentials")
	}
	for _, name := range sortedKeys(s.Params) {
		if slices.Contains([]string{"grant_type", "client_id", "client_secret", "refresh_token", "scope", "password"}, name) {
			f.Add("/params/"+escapePointer(name), "cannot be set here; use the fields grant, client_id, client_secret, refresh_token and scopes")
		}
	}
	for i, a := range s.TokenAllow {
		if _, err := ParsePrefix(a); err != nil {
			f.Add("/token_allow/"+strconv.Itoa(i), "%v", err)
		}
	}
	if s.TokenTimeout == 0 {
		f.Add("/token_timeout", "must be greater than 0")
	}
}
