package openapi

import (
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// security returns the alternative requirements of a channel. Definitions that use the same
// mechanism share a scheme, so the document does not reveal who has access.
func (g *generator) security(s *odb.ChannelSpec) []map[string][]string {
	requirements := []map[string][]string{}
	if needsUsernameToken(s) {
		return requirements
	}
	var enabled, disabled []*odb.SecuritySpec
	for _, name := range s.Security {
		if spec, ok := odb.Find[*odb.SecuritySpec](g.snap, "security", name); ok && spec.Enabled {
			enabled = append(enabled, spec)
		} else if ok {
			disabled = append(disabled, spec)
		}
	}
	if enabled == nil { // the channel must not appear to be public
		enabled = disabled
	}
	for _, spec := range enabled {
		name, scheme := schemeOf(spec)
		if scheme == nil {
			continue
		}
		g.schemes[name] = scheme
		scopes := append([]string{}, strings.Fields(spec.Claims["scope"]+" "+spec.Claims["scp"])...)
		if !slices.ContainsFunc(requirements, func(r map[string][]string) bool { return r[name] != nil && slices.Equal(r[name], scopes) }) {
			requirements = append(requirements, map[string][]string{name: scopes})
		}
	}
	return requirements
}

// needsUsernameToken reports whether a channel expects credentials in the SOAP envelope, for which
// OpenAPI has no security scheme.
func needsUsernameToken(s *odb.ChannelSpec) bool {
	return s.Body == odb.BodySOAP && s.SOAP.UsernameToken != odb.TokenNone
}

// schemeOf returns the security scheme of a definition, or nil if it cannot authenticate requests.
func schemeOf(s *odb.SecuritySpec) (name string, scheme object) {
	switch header, prefix := http.CanonicalHeaderKey(s.Header), strings.TrimSpace(s.Prefix); {
	case s.Type == "basic":
		return "basic", object{"type": "http", "scheme": "basic"}
	case s.Type == "jwt":
		return "jwt", object{"type": "http", "scheme": "bearer", "bearerFormat": "JWT"}
	case s.Type == "certificate":
		return "certificate", object{"type": "mutualTLS"}
	case s.Type != "apikey":
		return "", nil
	case header == "Authorization" && strings.EqualFold(prefix, "Bearer"):
		return "apikey.bearer", object{"type": "http", "scheme": "bearer"}
	case prefix == "":
		return notInName.ReplaceAllString("apikey."+header, "_"), object{"type": "apiKey", "in": "header", "name": header}
	default:
		return notInName.ReplaceAllString("apikey."+header+"."+prefix, "_"),
			object{"type": "apiKey", "in": "header", "name": header, "description": "The key follows the prefix " + prefix + "."}
	}
}
