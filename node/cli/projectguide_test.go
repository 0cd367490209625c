package cli_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// The guide promotes a project from one cluster to another, and each retains its own variable and secret.
func TestProjectsGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "git", "sed")
	test, prod := nodetest.Start(t, nodetest.Options{}), nodetest.Start(t, nodetest.Options{})
	script := "export GIT_CONFIG_GLOBAL=/dev/null GIT_{AUTHOR,COMMITTER}_NAME=ci GIT_{AUTHOR,COMMITTER}_EMAIL=ci@example.com\n"
	for name, n := range map[string]*nodetest.Node{"TEST": test, "PROD": prod} {
		script += fmt.Sprintf("%[1]s_URL=%[2]q %[1]s_CA=%[3]q %[1]s_TOKEN=%[4]q\n", name, n.Control, n.CA, n.Token)
	}
	out := typed(t, t.TempDir(), script+guideBlocks(t, "projects.md", "sh"))
	rest := out
	for line := range strings.Lines(guideBlocks(t, "projects.md", "")) {
		want := strings.TrimSpace(line)
		at := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("the output lacks %s, or has it out of order:\n%s", want, out)
		}
		rest = rest[at[1]:]
	}
	if got := test.Do(http.MethodGet, "/test/status", "", "X-API-Key", "key-for-test"); !strings.Contains(got.Body, "open") {
		t.Errorf("on the test cluster: got %+v, want open", got)
	}
	if got := prod.Do(http.MethodGet, "/status", "", "X-API-Key", "key-for-production"); !strings.Contains(got.Body, "shipped") {
		t.Errorf("with the production key: got %+v, want shipped", got)
	}
	if got := prod.Do(http.MethodGet, "/status", "", "X-API-Key", "key-for-test"); got.Status != http.StatusUnauthorized {
		t.Errorf("with the test key: got %+v, want 401", got)
	}
}
