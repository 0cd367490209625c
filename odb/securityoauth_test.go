package odb_test

import (
	"errors"
	"slices"
	"testing"

	"signalbox.internal/odb"
)

func TestOutgoingSecurityValidation(t *testing.T) {
	const (
		oauth  = `"type":"oauth2","token_url":"https://id.example/token","client_id":"a:b",`
		secret = `"client_secret":"s",`
		key    = `"assertion":{"key":{"ref":"env:KEY"}`
	)
	for name, tc := range map[string]struct{ spec, pointer string }{
		"password":          {oauth + `"grant":"password","user":{"name":"ann","password":"p"}`, ""},
		"no password":       {oauth + `"grant":"password","user":{"name":"ann"}`, "/user/password"},
		"unused user":       {oauth + secret + `"user":{"name":"ann"}`, "/user/name"},
		"JWT grant":         {oauth + `"grant":"jwt_bearer",` + key + `}`, ""},
		"client assertion":  {oauth + `"client_auth":"assertion",` + key + `}`, ""},
		"no key":            {oauth + `"grant":"jwt_bearer"`, "/assertion/key"},
		"not a key":         {oauth + `"grant":"jwt_bearer","assertion":{"key":"text"}`, "/assertion/key"},
		"unused key":        {oauth + secret + key + `}`, "/assertion"},
		"unused secret":     {oauth + secret + `"client_auth":"assertion",` + key + `}`, "/client_secret"},
		"fixed expiry":      {oauth + `"grant":"jwt_bearer",` + key + `,"claims":{"exp":"1"}}`, "/assertion/claims/exp"},
		"colon in a raw ID": {oauth + secret + `"client_auth":"header_raw"`, "/client_id"},
		"invalid header":    {oauth + secret + `"token_headers":{"a b":"c"}`, "/token_headers/a b"},
		"no TLS version":    {oauth + secret + `"tls":{"min_version":"1.3","max_version":"1.2"}`, "/tls/max_version"},
		"NTLM":              {`"type":"ntlm","username":"ACME\\ann","password":"p"`, ""},
		"NTLM, no user":     {`"type":"ntlm","username":"ACME\\","password":"p"`, "/username"},
	} {
		_, err := odb.Decode("security", []byte("{"+tc.spec+"}"))
		e, invalid := errors.AsType[*odb.Error](err)
		if (err == nil) != (tc.pointer == "") || invalid && !slices.ContainsFunc(e.Faults, func(f odb.Fault) bool { return f.Pointer == tc.pointer }) {
			t.Errorf("%s: got %v, want an error at %q", name, err, tc.pointer)
		}
	}
}
