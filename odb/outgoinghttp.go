package odb

import (
	"net/url"
	"regexp"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	urlMalformed     = message.Template{Code: "url_malformed", Text: "is not a valid URL"}
	urlHostParameter = message.Template{Code: "url_host_parameter", Text: "has a parameter in the host; parameters are allowed only in the path"}
)

// BreakerRules say when a circuit breaker opens and for how long.
type BreakerRules struct {
	Failures int      `json:"failures" title:"Failures" help:"Number of consecutive failures that open the breaker; 0 disables it." default:"5" min:"0" max:"1000" class:"portable"`
	OpenFor  Duration `json:"open_for" title:"Open for" help:"How long calls fail immediately before a trial call is allowed through." default:"10s" class:"portable"`
}

func (s *OutgoingSpec) validateHTTP(f *Faults) {
	if _, err := PathParams(s.URL); err != nil {
		f.Report("/url", message.Of(err))
	}
	u, err := url.Parse(strings.NewReplacer("{", "", "}", "").Replace(s.URL))
	switch {
	case err != nil:
		f.Report("/url", urlMalformed.New())
	case u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		f.Report("/url", invalid.URL.New("example", "https://api.partner.example/v1").Extended(", got %q", s.URL))
	case u.User != nil:
		f.Report("/url", invalid.URLCredentials.New())
	case strings.ContainsAny(beforePath(s.URL), "{}"):
		f.Report("/url", urlHostParameter.New())
	}
	for _, name := range sortedKeys(s.Headers) {
		if !validHeader(name, s.Headers[name]) {
			f.Report("/headers/"+escapePointer(name), invalid.Header.New())
		}
	}
	if (s.TLS.Cert == "") != s.TLS.Key.IsZero() {
		f.Report("/tls/key", invalid.ClientKeyPair.New())
	}
	if s.Timeout == 0 {
		f.Report("/timeout", invalid.Positive.New())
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
