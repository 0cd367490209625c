package generate

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb"
)

var (
	urlPassword    = regexp.MustCompile(`//[^/@:]*:[^/@]+@`)
	queryParameter = regexp.MustCompile(`[?&]([^=&]+)=([^&{]+)`)
	secretName     = regexp.MustCompile(`(?i)passw|pwd|secret|authoriz|token|api.?key`)
)

// isSecret allows a short value for names such as code and sortKey, which are often ordinary parameters.
func isSecret(name, value string) bool {
	return value != "" && odb.IsCredential(name) && (len(value) >= 16 || secretName.MatchString(name))
}

// checkCredential rejects a fixed value for a header or parameter that is named like a credential.
func (r *report) checkCredential(at, name string, v model.Value) {
	fixed := v.Default
	if strings.Join(valuePaths(v), "") == "" {
		fixed += v.Constant + v.Template
		for _, arg := range v.Args {
			r.checkCredential(at, name, arg)
		}
	}
	if isSecret(name, fixed) {
		r.fail(at, "secret")
	}
}

func (r *report) checkURL(at, url string) {
	isCredential := func(match []string) bool { return isSecret(match[1], match[2]) }
	if urlPassword.MatchString(url) || slices.ContainsFunc(queryParameter.FindAllStringSubmatch(url, -1), isCredential) {
		r.fail(at, "secret")
	}
}

// checkCredentials searches a free-form setting, such as a job's payload.
func (r *report) checkCredentials(at string, value any) {
	switch v := value.(type) {
	case []any:
		for i, element := range v {
			r.checkCredentials(index(at, i), element)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			text, _ := v[name].(string)
			r.checkCredential(at+"."+name, name, model.Value{Constant: text})
			r.checkCredentials(at+"."+name, v[name])
		}
	}
}
