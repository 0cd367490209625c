// Package sqliteuri builds the URIs with which SQLite opens files. It does not import a driver.
package sqliteuri

import (
	"net/url"
	"strings"
)

// Of returns the URI of a file. Separators are escaped too, so SQLite passes the path to the system
// unchanged, and takes neither a drive letter nor the server of a UNC path for a part of the URI.
func Of(path string, options url.Values) string {
	uri := "file:" + url.QueryEscape(path)
	if len(options) > 0 {
		uri += "?" + options.Encode()
	}
	return strings.ReplaceAll(uri, "+", "%20") // SQLite does not decode a plus sign
}
