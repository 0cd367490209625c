package quickjs

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nlnwa/whatwg-url/url"
)

// Limits of a URL. The parser cannot be interrupted, and its cost is quadratic in the length
// of the credentials, host and path. The query, the fragment and data URLs are linear.
const (
	maxURL     = 1 << 20
	maxURLHead = 8 << 10 // before the query
)

// tooLong reports whether a URL, or the value for one of its parts, exceeds a limit.
func tooLong(text, part string) bool {
	head := text
	switch rest, data := strings.CutPrefix(text, "data:"); {
	case part == "search" || part == "hash":
		head = ""
	case part != "" && part != "relative":
	case data && rest != "" && rest[0] > ' ' && rest[0] != '/':
		head = ""
	default:
		if i := strings.IndexAny(text, "?#"); i >= 0 {
			head = text[:i]
		}
	}
	return len(text) > maxURL || len(head) > maxURLHead
}

// webURL parses href and returns the properties of a URL object as JSON. If part names a
// property, it is first set to value; if part is "relative", value is resolved against href.
// Errors omit the URL, which may contain credentials.
func webURL(href, part, value string) (string, error) {
	if tooLong(href, "") || tooLong(value, part) {
		return "", fmt.Errorf("Invalid URL: the limit is %d MiB, and %d KiB before the query", maxURL>>20, maxURLHead>>10) //nolint:staticcheck // as in other runtimes
	}
	u, err := url.Parse(href)
	if err == nil && part == "relative" {
		u, err = u.Parse(value)
	}
	if err != nil {
		return "", errors.New("Invalid URL") //nolint:staticcheck // as in other runtimes
	}
	setters := map[string]func(*url.Url, string){
		"protocol": (*url.Url).SetProtocol, "username": (*url.Url).SetUsername, "password": (*url.Url).SetPassword,
		"host": (*url.Url).SetHost, "hostname": (*url.Url).SetHostname, "port": (*url.Url).SetPort,
		"pathname": (*url.Url).SetPathname, "search": (*url.Url).SetSearch, "hash": (*url.Url).SetHash,
	}
	if set, ok := setters[part]; ok {
		set(u, value)
	}
	text, err := json.Marshal(map[string]string{
		"href": u.Href(false), "origin": originOf(u), "protocol": u.Protocol(), "username": u.Username(), "password": u.Password(),
		"host": u.Host(), "hostname": u.Hostname(), "port": u.Port(), "pathname": u.Pathname(), "search": u.Search(), "hash": u.Hash(),
	})
	return string(text), err
}

// originOf implements https://url.spec.whatwg.org/#concept-url-origin.
func originOf(u *url.Url) string {
	schemes := []string{"http", "https", "ws", "wss", "ftp"}
	if u.Scheme() == "blob" {
		inner, err := url.Parse(u.Pathname())
		if err != nil {
			return "null"
		}
		u, schemes = inner, schemes[:2]
	}
	if !slices.Contains(schemes, u.Scheme()) {
		return "null"
	}
	return u.Protocol() + "//" + u.Host()
}
