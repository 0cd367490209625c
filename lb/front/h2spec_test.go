package front_test

import (
	"net"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb/front"
)

// notOfH2spec says why a test of h2spec fails.
var notOfH2spec = map[string]string{
	"Sends a HEADERS frame that contains the connection-specific header field":                       "net/http answers 400 to it instead of ending the stream",
	"Sends a HEADERS frame that contains the TE header field with any value other than \"trailers\"": "as above",
	"Sends multiple values of SETTINGS_INITIAL_WINDOW_SIZE":                                          "net/http takes a setting that comes twice for an attack",
}

var failedOfH2spec = regexp.MustCompile(`× \d+: (.*)`)

// TestH2spec holds HTTP/2 to its definition.
func TestH2spec(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	program, err := exec.LookPath("h2spec")
	if err != nil {
		testkit.Missing(t, "%v; make test-integration installs it", err)
	}
	cfg, _ := certificate(t)
	host, port, _ := net.SplitHostPort(start(t, &front.Server{Handler: http.HandlerFunc(whole), TLSConfig: cfg}))
	said, _ := exec.CommandContext(t.Context(), program, "-t", "-k", "-h", host, "-p", port).CombinedOutput() // what fails is looked up below
	_, failures, _ := strings.Cut(string(said), "Failures:")
	if !strings.Contains(failures, "145 tests, ") {
		t.Fatalf("h2spec has not come to its end: %.2000s", said)
	}
	for _, failed := range failedOfH2spec.FindAllStringSubmatch(failures, -1) {
		if notOfH2spec[strings.TrimSpace(failed[1])] == "" {
			t.Errorf("h2spec: %s\n%s", failed[1], failures)
		}
	}
}
