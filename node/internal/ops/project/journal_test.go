package project_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/odb"
)

func TestJournalSplitsAndCompacts(t *testing.T) {
	t.Parallel()
	const revisions, retained = 50, 5
	c, random := newCluster(t), testkit.Rand(t)
	var noise strings.Builder
	for noise.Len() < 5*odb.MaxCursorValue/2 {
		fmt.Fprintf(&noise, "%x", random.Uint64())
	}
	history := []merge.Origins{{}}
	for revision := range int64(revisions) {
		next, key := maps.Clone(history[revision]), merge.Key{Source: "s", ID: fmt.Sprint(revision)}
		delete(next, merge.Key{Source: "s", ID: fmt.Sprint(revision / 2)})
		next[key] = merge.Origin{Key: key}
		if revision == revisions-2 {
			next[key] = merge.Origin{Key: key, Name: noise.String()}
		}
		set := odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "cache", Name: key.ID, Spec: []byte("{}")}}}
		ok(c.db.ApplyJournaled(t.Context(), set, *c.journal().Write(next, revision, true, revision-retained)))(t)
		history = append(history, next)
		for j, r := c.journal(), max(0, revision-retained); r <= revision+1; r++ {
			if !maps.EqualFunc(j.At(r), history[r], merge.Origin.Equal) {
				t.Fatalf("after revision %d, the origins of revision %d are wrong", revision+1, r)
			}
		}
	}
	if n := len(ok(c.db.ReadCursor(t.Context(), "origins", "", 100))(t)); n > revisions/2 {
		t.Errorf("got %d entries, want the old ones combined", n)
	}
}

// Clusters have stored this form. If it changed, their next merge would see changes that nobody made.
func TestStoredOrigin(t *testing.T) {
	t.Parallel()
	target := ok(odb.NewSnapshot(1, []odb.Definition{
		{ID: "1", Kind: "outgoing", Name: "o", Spec: []byte(`{"url":"http://a.example"}`)},
		{ID: "2", Kind: "security", Name: "s", Spec: []byte(`{"type":"apikey","key":{"ref":"env:K"}}`)},
	}))(t)
	in := merge.Input{Target: target, Documents: ok(odb.ParseDocuments("f", []byte(
		`{kind: outgoing, name: o, spec: {url: "http://a.example", security: s, timeout: 120s, retries: 3, headers: {Token: x, A: {var: v}}, description: `+strings.Repeat("d", 300)+`}}`)))(t)}
	in.Source.ID, in.Answers.Take, in.Answers.Skip = "test", []string{"all"}, []string{"outgoing/o/retries"}
	const want = `{"source":"test","id":"1","kind":"outgoing","name":"o","adopted":true,"fields":{"/description":"\"dddddddddddddddddddddddddddddddddddddddd… d5d6b528cabdf9aaeb8432c247ba82e1\"","/headers/A":"{\"var\":\"v\"}","/headers/Token":"site:secret","/retries":"?","/security":"\"#2\"","/timeout":"\"2m\"","/url":"site:bdbcb487ada96c3175616a4260668386"}}`
	if got := ok(json.Marshal(ok(merge.Merge(in))(t).Origins[merge.Key{Source: "test", ID: "1"}]))(t); string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
