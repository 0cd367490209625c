package odb

import (
	"net/url"
	"regexp"
	"strings"
)

// BreakerRules say when a circuit breaker opens and for how long.
type BreakerRules struct {
	Failures int      `json:"failures" title:"Failures" help:"Number of consecutive failures that open the breaker; 0 disables it." default:"5" min:"0" max:"1000" class:"portable"`
	OpenFor  Duration `json:"open_for" title:"Open for" help:"How long calls fail immediately before a trial call is allowed through." default:"10s" class:"portable"`
}

func (s *OutgoingSpec) validateHTTP(f *Faults) {
	if _, err := PathParams(s.URL); err != nil {
		f.Add("/url", "%v", err)
	}
	u, err := url.Parse(strings.NewReplacer("{", "", "}", "").Replace(s.URL))
	switch {
	case err != nil:
		f.Add("/url", "is not a valid URL")
	case u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		f.Add("/url", "must be a URL such as https://api.partner.example/v1, got %q", s.URL)
	case u.User != nil:
		f.Add("/url", "must not contain credentials; put them in a security definition and reference it in the security field")
	case strings.ContainsAny(beforePath(s.URL), "{}"):
		f.Add("/url", "has a parameter in the host; parameters are allowed only in the path")
	}
	for _, name := range sortedKeys(s.Headers) {
		if !validHeader(name, s.Headers[name]) {
			f.Add("/headers/"+escapePointer(name), "is not a valid header")
		}
	}
	if (s.TLS.Cert == "") != s.TLS.Key.IsZero() {
		f.Add("/tls/key", "a client certificate and its key must be set together")
	}
	if s.Timeout == 0 {
		f.Add("/timeout", "must be greater than 0")
	}
}

// beforePath returns scheme and host of a URL, textually.
func beforePath(raw string) string {
	if i := strings.Index(raw, "://"); i >= 0 {
		if j := strings.IndexByte(raw[i+3:], '/'); j >= 0 {
			return raw[:i+3+j]
		}
	}
	return raw
}

var paramText = regexp.MustCompile(`\{([^{}]*)\}`)

// PathParams returns the names of the {name} parameters of a URL.
func PathParams(raw string) ([]string, error) {
	var names []string
	for _, m := range paramText.FindAllStringSubmatch(raw, -1) {
		if !isIdentifier(m[1]) {
			return nil, Errorf(Invalid, "parse URL", "", "invalid parameter name {%s}; use letters, digits and _", m[1])
		}
		names = append(names, m[1])
	}
	if strings.ContainsAny(paramText.ReplaceAllString(raw, ""), "{}") {
		return nil, Errorf(Invalid, "parse URL", "", "unclosed brace")
	}
	return names, nil
}
