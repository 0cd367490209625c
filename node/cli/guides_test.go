package cli_test

import (
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/definitionapi"
)

// The guides that lead to a JWT-protected endpoint work as written and print the output that
// they show. They run in order against one node, each in its own shell, because the last
// guide uses files and definitions from the earlier ones.
func TestEndpointGuides(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "curl", "openssl")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	postgres := testservers.Postgres(t)
	db, err := sql.Open("pgx", postgres.DSN())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	for statement := range strings.Lines(guideBlocks(t, "../reference/connections/sql.md", "sql")) {
		if _, err := db.ExecContext(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}

	dir := t.TempDir()
	p := nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"), "--demo")
	partner, err := p.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "demo.partner"})
	if err != nil {
		t.Fatal(err)
	}
	here := strings.NewReplacer(
		"http://127.0.0.1:11223", p.Traffic,
		"http://127.0.0.1:11224", regexp.MustCompile(`http://[0-9.:]+`).FindString(string(partner.Spec)),
		"port=5432", "port="+strconv.Itoa(postgres.Port),
	)
	for _, name := range []string{"services.md", "http-channels.md", "http-authentication.md", "../reference/http-channels.md", "../reference/connections/http.md", "../reference/connections/sql.md"} {
		out := typed(t, dir, here.Replace(guideBlocks(t, name, "sh")))
		rest := out
		for line := range strings.Lines(guideBlocks(t, name, "")) {
			want := strings.TrimSpace(line)
			at := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).FindStringIndex(rest)
			if at == nil {
				t.Fatalf("%s: the output lacks %s, or has it out of order:\n%s", name, want, out)
			}
			rest = rest[at[1]:]
		}
	}
}

// guideBlocks concatenates a guide's code blocks in one language and fails if there are none.
// Blocks without a language show expected output, in which … matches any text.
func guideBlocks(t *testing.T, name, language string) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/tasks/" + name)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, block := range regexp.MustCompile("(?s)```([a-z]*)\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		if block[1] == language {
			text.WriteString(block[2])
		}
	}
	if text.Len() == 0 {
		t.Fatalf("%s has no code block with the language %q", name, language)
	}
	return text.String()
}

// Each example of the guide comes with a package's test, which fails its command unless it passes.
func TestIntegrationCodeGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash")
	commands := guideBlocks(t, "integration-code.md", "sh") + guideBlocks(t, "../reference/integration-code.md", "sh")
	out := typed(t, t.TempDir(), commands)
	if got, want := strings.Count(out, " passed"), strings.Count(commands, "\ntest("); got != want {
		t.Errorf("%d of %d examples have passed:\n%s", got, want, out)
	}
}
