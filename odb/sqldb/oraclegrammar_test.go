package sqldb

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	flags "flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// parsePLSQL returns what is wrong with each text by the grammar of Oracle's
// PL/SQL; empty for nothing. build/plsql.sh fetches the grammar.
func parsePLSQL(t *testing.T, texts []string) []string {
	t.Helper()
	if !*update {
		testkit.Needs(t, testkit.Integration)
	}
	modules, err := filepath.Abs("../../.tools/plsql-1.1.0/node_modules")
	if err == nil {
		_, err = os.Stat(filepath.Join(modules, "antlr4ts-sql"))
	}
	node, nodeErr := exec.LookPath("node")
	if err := errors.Join(err, nodeErr); err != nil {
		testkit.Missing(t, "%v; run build/plsql.sh", err)
	}
	input, err := json.Marshal(texts)
	if err != nil {
		t.Fatal(err)
	}
	// With room for what is young, since the parser makes and drops millions of objects.
	cmd := exec.CommandContext(t.Context(), node, "--max-semi-space-size=64", "../../build/plsql/check.js")
	cmd.Env = append(os.Environ(), "NODE_PATH="+modules)
	cmd.Stdin = bytes.NewReader(input)
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, said.Bytes())
	}
	var faults []string
	if err := json.Unmarshal(out, &faults); err != nil || len(faults) != len(texts) {
		t.Fatalf("%d answers for %d texts, %v", len(faults), len(texts), err)
	}
	return faults
}

// parsedFile has what the grammar finds in each text, by the text's sum: that stays the same and
// takes half a minute. make chaos asks for all anew.
const parsedFile = "testdata/plsql.txt"

var update = flags.Bool("update", false, "write "+parsedFile+" anew")

// grammarFaults is parsePLSQL that asks only for what parsedFile does not have.
func grammarFaults(t *testing.T, texts []string) []string {
	t.Helper()
	list, err := os.ReadFile(parsedFile)
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]string{}
	for line := range strings.Lines(string(list)) {
		sum, fault, _ := strings.Cut(strings.TrimSpace(line), " ")
		known[sum] = fault
	}
	sum := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))[:16] }
	all := *update || testkit.In(testkit.Chaos)
	var asked []string
	for _, text := range texts {
		if _, ok := known[sum(text)]; !ok || all {
			asked = append(asked, text)
		}
	}
	if len(asked) > 0 {
		for i, fault := range parsePLSQL(t, asked) {
			known[sum(asked[i])] = strings.Join(strings.Fields(fault), " ")
		}
	}
	var faults, lines []string
	for _, text := range texts {
		fault := known[sum(text)]
		faults, lines = append(faults, fault), append(lines, strings.TrimSpace(sum(text)+" "+fault)+"\n")
	}
	slices.Sort(lines)
	now := strings.Join(slices.Compact(lines), "")
	if *update {
		err = os.WriteFile(parsedFile, []byte(now), 0o644) //nolint:gosec // part of the source
	} else if now != string(list) {
		err = errors.New("the texts have changed; write them down with: go test ./odb/sqldb -run TestOracleGrammar -update")
	}
	if err != nil {
		t.Error(err)
	}
	return faults
}

var seq = regexp.MustCompile(`\bseq\b`)

// All but what begins a session: the grammar knows ALTER SESSION without values.
func TestOracleGrammar(t *testing.T) {
	t.Parallel()
	all := oracleTexts()
	all["begin a read"] = oracleDialect().beginRead
	all["version"] = oracleDialect().version
	all["character set"] = readCharset
	for name, text := range all {
		// Nothing new in the longer lists, but seconds; seq is a word to the
		// grammar, and none to Oracle.
		if strings.Contains(text, ":40") {
			delete(all, name)
			continue
		}
		all[name] = seq.ReplaceAllString(text, "sequel")
	}
	ours, theirs := slices.Sorted(maps.Keys(all)), slices.Sorted(maps.Keys(planted))
	var texts []string
	for _, name := range ours {
		texts = append(texts, all[name])
	}
	for _, name := range theirs {
		texts = append(texts, planted[name].text)
	}
	faults := grammarFaults(t, texts)
	for i, name := range ours {
		if faults[i] != "" {
			t.Errorf("%s: %s\n%s", name, faults[i], texts[i])
		}
	}
	for i, name := range theirs {
		refused(t, "grammar", 'g', name, faults[len(ours)+i] != "")
	}
}

// H2 knows the tables: it finds what is no matter of syntax.
func h2FindsPlanted(t *testing.T, s *testServer) {
	text := s.fresh(t)
	db, err := Open(t.Context(), testConfig(text))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	dsn, err := odb.ParseDSN(text)
	if err != nil {
		t.Fatal(err)
	}
	for name, p := range planted {
		got, err := h2Refuses(t.Context(), dsn, p.text)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		refused(t, "H2", 'h', name, got)
	}
}

// Every planted text has a checker that refuses it; those that only one refuses
// show what each is there for.
func TestOraclePlantedAreRefused(t *testing.T) {
	t.Parallel()
	if len(planted) < 60 {
		t.Errorf("only %d texts are planted", len(planted))
	}
	alone := map[string]int{}
	for name, p := range planted {
		if p.by == "" {
			t.Errorf("nothing refuses %s", name)
		}
		if len(p.by) == 1 {
			alone[p.by]++
		}
	}
	for _, checker := range []string{"l", "h"} {
		if alone[checker] == 0 {
			t.Errorf("the checker %s refuses nothing that the others let through", checker)
		}
	}
}
