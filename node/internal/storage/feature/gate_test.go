package feature

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

func change(kind, spec string) []odb.Change {
	return []odb.Change{{Op: odb.Create, Kind: kind, Name: "x", Spec: []byte(spec)}}
}

func TestBaselineIsTheLastReleaseWithoutAnnouncements(t *testing.T) {
	files, err := filepath.Glob("../../../../build/released/ed36227/kind-*.json")
	if err != nil {
		t.Fatal(err)
	}
	var released []string
	for _, file := range files {
		var kind struct {
			Name   string
			Fields []odb.Field
		}
		text, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(text, &kind)
		}
		if err != nil {
			t.Fatal(err)
		}
		released = append(released, kindFeatures(kind.Name, kind.Fields)...)
	}
	slices.Sort(released)
	if got := strings.Split(strings.TrimSpace(baselineText), "\n"); !slices.Equal(got, released) {
		t.Errorf("the baseline has %d features that differ from the %d of the release; it must never change", len(got), len(released))
	}
}

func TestTokensAreUniqueAndFitInAMark(t *testing.T) {
	text := joinFeatureHashes(supportedFeatures())
	first, second := encodeFeatureEntries(supportedFeatures())
	if len(first) > 4000 || len(second) > 4000 {
		t.Errorf("the marks need %d and %d characters, but each holds 4000; continue the list in another mark", len(first), len(second))
	}
	for released := range strings.FieldsSeq(firstEntryFeatureHashes) {
		if !strings.Contains(first, released) {
			t.Errorf("the first mark lacks the released token %s", released)
		}
	}
	if unique := slices.Compact(slices.Sorted(strings.FieldsSeq(text))); len(unique) != len(supportedFeatures()) {
		t.Errorf("%d features have only %d different tokens", len(supportedFeatures()), len(unique))
	}
}

// A definition that sets no new field is stored without one, whatever the defaults are.
func TestDefaultsStayWithinTheBaseline(t *testing.T) {
	text, err := os.ReadFile("../../../../build/released/ed36227/export.yaml")
	if err != nil {
		t.Fatal(err)
	}
	docs, err := odb.ParseDocuments("export.yaml", text)
	if err != nil || len(docs) == 0 {
		t.Fatalf("read %d definitions: %v", len(docs), err)
	}
	for _, doc := range docs {
		spec, err := odb.Decode(doc.Kind, doc.Spec)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := odb.Encode(spec)
		if used := featuresUsedBy(change(doc.Kind, string(stored))); err != nil || len(used) > 0 {
			t.Errorf("%s/%s uses %v when it is saved again (%v)", doc.Kind, doc.Name, used.names(), err)
		}
	}
}

func TestUsage(t *testing.T) {
	fields := []odb.Field{
		{Name: "transport", Default: "http", Enum: []string{"http", "file", "topic"}},
		{Name: "path", WhenField: "transport", WhenIn: []string{"http", "file"}},
		{Name: "csv", Fields: []odb.Field{{Name: "quote"}, {Name: "new"}}},
		{Name: "rules", Item: &odb.Field{Fields: []odb.Field{{Name: "mode", Enum: []string{"a"}}}}},
	}
	for spec, want := range map[string]string{
		`{"path":"/","csv":{"quote":"none"}}`: "",
		`{"transport":"topic"}`:               "transport=topic",
		`{"transport":"file","path":"/"}`:     "path with transport=file",
		`{"csv":{"new":null}}`:                "csv.new",
		`{"rules":[{"mode":"a"}]}`:            "rules,rules.mode,rules.mode=a",
	} {
		var object map[string]any
		if err := json.Unmarshal([]byte(spec), &object); err != nil {
			t.Fatal(err)
		}
		used := usage{}
		used.addObject("channel field ", fields, object, "x")
		if got := strings.ReplaceAll(strings.Join(used.names(), ","), "channel field ", ""); got != want {
			t.Errorf("%s uses %q, want %q", spec, got, want)
		}
		for name := range used {
			if !slices.Contains(kindFeatures("channel", fields), name) {
				t.Errorf("%s uses %q, which no member would announce", spec, name)
			}
		}
	}
}

func TestCapabilities(t *testing.T) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(0x7abcdef)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	authority := func(indent, der string) []odb.Change {
		text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte(der)})
		return change("security", fmt.Sprintf(`{"type":"certificate","authority":%q}`, strings.ReplaceAll(string(text), "\n", "\n"+indent)))
	}
	for want, changes := range map[string][]odb.Change{
		"":             authority("", string(der)),
		repairedPEM:    authority("  ", string(der)),
		negativeSerial: authority("", strings.Replace(string(der), "\x07\xab\xcd\xef", "\x87\xab\xcd\xef", 1)),
		largeChangeSet: make([]odb.Change, 100_001),
	} {
		if got := strings.Join(featuresUsedBy(changes).names(), ","); got != want {
			t.Errorf("uses %q, want %q", got, want)
		}
	}
	half := strings.Repeat("x", 1<<20)
	for extra, want := range map[string]bool{"": false, "x": true} {
		used := featuresUsedBy(change("outgoing", fmt.Sprintf(`{"soap":{"wsdl":%q,"imports":[{"content":%q}]}}`, half, half+extra)))
		if got := used[largeWSDL] != ""; got != want {
			t.Errorf("a WSDL of 2 MiB and %d bytes is large: %t, want %t", len(extra), got, want)
		}
	}
}

func TestGate(t *testing.T) {
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	must(err)
	t.Cleanup(func() { must(db.Close()) })
	self, other, witness := odb.NewID(), odb.NewID(), odb.NewID()
	must(db.EnrolMember(ctx, odb.Member{ID: self, Name: "self"}))
	must(db.EnrolMember(ctx, odb.Member{ID: other, Name: "other"}))
	var heard member.View
	gate := Gate{
		ID: self, Store: db, View: func(string) (member.View, bool) { return heard, true },
		Witnesses: func() ([]replica.Witness, error) { return []replica.Witness{{ID: witness, Name: "third"}}, nil },
	}
	expect := func(lacking string) {
		t.Helper()
		must(gate.Admit(ctx, change("channel", `{"path":"/","body":"csv"}`)))
		err := gate.Admit(ctx, change("channel", `{"path":"/","body":"xlsx"}`))
		if lacking == "" {
			must(err)
		} else if want := "channel/x uses channel field body=xlsx, which is not supported by " + lacking + ";"; odb.KindOf(err) != odb.Invalid || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want %q", err, want)
		}
	}
	pending := func(why string) {
		t.Helper()
		err := gate.Admit(ctx, change("channel", `{"transport":"topic","topic":{"name":"a"},"body":"xlsx"}`))
		if odb.KindOf(err) != odb.Invalid || strings.Count(err.Error(), "node other") != 1 || !strings.Contains(err.Error(), "but node other "+why) {
			t.Fatalf("got %v, want %q once", err, why)
		}
		if err := gate.RequireRetryable(ctx, WorkflowPatterns, "the run"); odb.KindOf(err) != odb.Unavailable {
			t.Fatalf("work that is retried: got %v, want a temporary error", err)
		}
	}
	expect("witness third")
	must(gate.AdmitRole(ctx, odb.Operator))
	if err := gate.AdmitRole(ctx, odb.Support); err == nil || !strings.Contains(err.Error(), "the role support, which is not supported by witness third") {
		t.Fatalf("the role support with an older witness: %v", err)
	}
	if err := gate.AdmitSecondFactor(ctx); err == nil || !strings.Contains(err.Error(), "a second factor, which is not supported by witness third") {
		t.Fatalf("a second factor with an older witness: %v", err)
	}
	pending("has joined and has not started yet; try again")
	must(db.ReportMember(ctx, other, odb.MemberReport{Control: "127.0.0.1:1"}))
	must(Announce(ctx, db, witness))
	pending("is starting")
	heard = member.View{Instance: "a"} // a release that announces nothing
	expect("node other")
	heard = member.View{}
	must(db.SetMark(ctx, "features_"+other, joinFeatureHashes(capabilities))) // a release in between
	expect("node other")
	must(Announce(ctx, db, other))
	expect("") // although it is not running
	must(gate.AdmitRole(ctx, odb.Support))
	must(gate.AdmitSecondFactor(ctx))
	heard = member.View{Instance: "a", Meta: cluster.Meta{Features: true}}
	expect("")
	heard.Meta.Features = false // an upgrade was rolled back
	expect("node other")
	must(db.RemoveMember(ctx, other))
	expect("")
}
