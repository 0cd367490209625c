package verdict

import (
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// loginName matches the last part of a path, such as sign_in or wp-login.php.
	loginName = regexp.MustCompile(`(?i)^((wp|user|account|admin|customer|service)[-_]?)?((log|sign)[-_]?[io]n|sso|auth|authenticate|authorize|anmelden)([-_]?(page|form))?(\.\w+)?(;.*)?$`)
	// resourceID matches a last part that identifies something, but not a version or a page such as index2.php.
	resourceID   = regexp.MustCompile(`(?i)^([a-z]+[-_])?[\da-f-]*\d[\da-f-]*$`)
	confirmation = regexp.MustCompile(`(?i)thank|danke|success|confirm|received|created`)

	passwordField = regexp.MustCompile(`(?i)<input\b[^>]*\stype\s*=\s*["']?password\b[^>]*>`)
	pageTitle     = regexp.MustCompile(`(?is)<title[^>]*>(.*?)</title>`)
	loginTitle    = regexp.MustCompile(`(?i)\b((log|sign)[- ]?[io]n|anmelden)\b`)
)

// endsAtSignIn reports whether the redirects of a response have led to a sign-in page. It needs at least one redirect.
func endsAtSignIn(r Response) bool {
	address := pathOf(r.Redirects[len(r.Redirects)-1].Location)
	if next := r.Headers["location"]; next != "" && !isSuccess(r.Status) { // another origin, which is not followed
		address = pathOf(next)
	}
	isPage := kindOf(r, File{}) == webPage
	if loginName.MatchString(path.Base(address)) {
		return isPage || !isSuccess(r.Status)
	}
	return isPage && asksForPassword(r.Body) && !showsResult(address, r.Body)
}

func pathOf(location string) string {
	u, err := url.Parse(location)
	if err != nil {
		return ""
	}
	return u.Path
}

// asksForPassword ignores a form that sets a new password.
func asksForPassword(page []byte) bool {
	return slices.ContainsFunc(passwordField.FindAll(page, -1), func(field []byte) bool {
		return !strings.Contains(string(field), "new-password")
	})
}

// showsResult reports whether a page is a confirmation or a resource. Many sites have a sign-in form on every page.
func showsResult(address string, page []byte) bool {
	var title []byte
	if match := pageTitle.FindSubmatch(page); match != nil {
		title = match[1]
	}
	if loginTitle.Match(title) || slices.ContainsFunc(strings.Split(address, "/"), loginName.MatchString) {
		return false
	}
	return resourceID.MatchString(path.Base(address)) || confirmation.MatchString(address) || confirmation.Match(title)
}
