package kittest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
)

// Read returns the content of a file.
func Read(tb testing.TB, path string) string {
	tb.Helper()
	return string(Must(os.ReadFile(path))(tb))
}

// JSON returns the encoding of a value.
func JSON(tb testing.TB, value any) string {
	tb.Helper()
	return string(Must(json.Marshal(value))(tb))
}

// Serve runs a handler on loopback until the test ends, and returns its URL.
func Serve(tb testing.TB, h http.Handler) string {
	tb.Helper()
	server := httptest.NewServer(h)
	tb.Cleanup(server.Close)
	return server.URL
}
