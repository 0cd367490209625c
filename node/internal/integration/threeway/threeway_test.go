package threeway_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/threeway"
	"signalbox.internal/node/wire/integrationapi"
)

const (
	filter   = `{"filter":{"field":"kind","is":"equal","value":"A"}}`
	changed  = `{"changed":{"key":["sku"]}}`
	sku      = `{"to":"sku","value":{"from":"sku"}}`
	qty      = `{"to":"qty","value":{"from":"qty"}}`
	shop     = `{"name":"shop","connection":"shop","http":{"method":"POST"},"fields":[` + sku + `,` + qty + `]}`
	erp      = `{"name":"erp","connection":"erp","hl7":{}}`
	files    = `"channel":{"transport":"file","file":{"pattern":"*.csv"}}`
	original = `{"name":"stock","source":{` + files + `},"steps":[` + filter + `,` + changed + `],"targets":[` + shop + `,` + erp + `]}`
)

// edited returns the original version with pairs of replacements.
func edited(t *testing.T, pairs ...string) (v threeway.Version) {
	t.Helper()
	text := original
	for pair := range slices.Chunk(pairs, 2) {
		if !strings.Contains(text, pair[0]) {
			t.Fatalf("%s lacks %s", text, pair[0])
		}
		text = strings.Replace(text, pair[0], pair[1], 1)
	}
	if err := json.Unmarshal([]byte(text), &v.Model); err != nil {
		t.Fatal(err)
	}
	return v
}

func merge(t *testing.T, origin *threeway.Version, proposed, current threeway.Version, answers integrationapi.Answers) (merged, conflicts string) {
	t.Helper()
	result, found, err := threeway.Merge(origin, proposed, current, answers)
	if err != nil {
		t.Fatal(err)
	}
	var texts []string
	for _, c := range found {
		texts = append(texts, fmt.Sprintf("%s [%s %s %s %s] %s | %s", c.ID, c.Part, c.Name, c.Field, c.Setting, c.Proposed, c.Current))
	}
	return textOf(result), strings.Join(texts, "\n")
}

func textOf(v threeway.Version) string {
	text, _ := json.Marshal(v.Model)
	return fmt.Sprint(string(text), v.Trigger, v.Files)
}

func TestIndependentChangesAreCombined(t *testing.T) {
	for name, c := range map[string]struct{ a, b []string }{
		"two fields":              {[]string{`"from":"sku"`, `"from":"id"`}, []string{`"from":"qty"`, `"constant":"1"`}},
		"value and type":          {[]string{`"from":"qty"`, `"from":"n"`}, []string{`"to":"qty"`, `"to":"qty","type":"integer"`}},
		"renamed target":          {[]string{`"name":"shop"`, `"name":"store"`}, []string{`"POST"`, `"PUT"`}},
		"renamed field":           {[]string{`"to":"qty"`, `"to":"n"`}, []string{`{"from":"qty"}`, `{"from":"qty"},"required":true`}},
		"samples and pattern":     {[]string{`*.csv`, `*.txt`}, []string{`"transport"`, `"messages":{"samples":200},"transport"`}},
		"settings of a queue":     {[]string{`"hl7":{}`, `"hl7":{},"queue":true`}, []string{`"name":"erp"`, `"name":"erp","queue_channel":{"messages":{"samples":200}}`}},
		"step before edited step": {[]string{`"steps":[`, `"steps":[{"filter":{"field":"x","is":"empty"}},`}, []string{`"value":"A"`, `"value":"B"`}},
		"removal and addition":    {[]string{"," + erp, ""}, []string{qty, qty + `,{"to":"name"}`}},
		"removed steps":           {[]string{filter + ",", ""}, []string{changed, `{"changed":{"key":["id"]}}`}},
		"order and content":       {[]string{shop + "," + erp, erp + "," + shop}, []string{`"POST"`, `"PUT"`}},
	} {
		origin, want := edited(t), textOf(edited(t, slices.Concat(c.a, c.b)...))
		for _, sides := range [][2][]string{{c.a, c.b}, {c.b, c.a}} {
			if got, conflicts := merge(t, &origin, edited(t, sides[0]...), edited(t, sides[1]...), integrationapi.Answers{}); got != want || conflicts != "" {
				t.Errorf("%s: got %s with %q; want %s", name, got, conflicts, want)
			}
		}
	}
}

func TestConflictsNameTheirSettingAndFollowTheAnswer(t *testing.T) {
	for want, c := range map[string]struct{ proposed, current []string }{
		`targets/shop/fields/qty/value [target shop qty value] "1" | n`:              {[]string{`"from":"qty"`, `"constant":"1"`}, []string{`"from":"qty"`, `"from":"n"`}},
		`targets/shop/fields/qty [target shop qty ]  | n`:                            {[]string{"," + qty, ""}, []string{`"from":"qty"`, `"from":"n"`}},
		`source/channel/file/pattern [source   channel.file.pattern] *.txt | *.dat`:  {[]string{`*.csv`, `*.txt`}, []string{`*.csv`, `*.dat`}},
		`steps/1/filter [step   filter] field: kind, is: empty | field: x, is: less`: {[]string{`"equal","value":"A"`, `"empty"`}, []string{`"kind","is":"equal","value":"A"`, `"x","is":"less"`}},
		`source [source   ] job: (cron: 1) | channel: (file: (pattern: a), transport: file)`: {
			[]string{files, `"job":{"cron":"1"}`}, []string{`*.csv`, `a`},
		},
	} {
		origin, proposed, current := edited(t), edited(t, c.proposed...), edited(t, c.current...)
		id, _, _ := strings.Cut(want, " ")
		if got, conflicts := merge(t, &origin, proposed, current, integrationapi.Answers{Take: []string{id}, Keep: []string{"all"}}); got != textOf(proposed) || conflicts != want {
			t.Errorf("take: got %s with %s; want %s", got, conflicts, want)
		}
		if got, _ := merge(t, &origin, proposed, current, integrationapi.Answers{Keep: []string{id}}); got != textOf(current) {
			t.Errorf("keep %s: got %s", id, got)
		}
	}
}

func TestWithoutAnOriginEveryDifferenceIsAConflict(t *testing.T) {
	_, conflicts := merge(t, nil, edited(t, `"POST"`, `"PUT"`), edited(t, `*.csv`, `a`), integrationapi.Answers{})
	if want := "source/channel/file/pattern [source   channel.file.pattern] *.csv | a\ntargets/shop/http/method [target shop  http.method] PUT | POST"; conflicts != want {
		t.Errorf("got %s; want %s", conflicts, want)
	}
}

func TestFilesAndTheTriggerAreMerged(t *testing.T) {
	version := func(trigger string, files map[string]string) threeway.Version {
		return threeway.Version{Model: edited(t).Model, Trigger: trigger, Files: files}
	}
	origin := version("a", map[string]string{"value": "1", "b": "1", "c": "1"})
	got, conflicts := merge(t, &origin, version("b", map[string]string{"value": "2", "c": "2"}), version("a", map[string]string{"value": "1", "b": "1", "c": "3"}), integrationapi.Answers{})
	if want := textOf(version("b", map[string]string{"value": "2", "c": "2"})); got != want || conflicts != "files/c [file c  ] 2 | 3" {
		t.Errorf("got %s with %s; want %s", got, conflicts, want)
	}
}

// The model of a list of fields is a map, which is merged key by key.
func TestRandomEditsOfFields(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	version := func(values [6]int) threeway.Version {
		target := model.Target{Name: "t"}
		for i, value := range values {
			if value != 0 {
				target.Fields = append(target.Fields, model.Field{To: fmt.Sprint(i), Value: &model.Value{Constant: fmt.Sprint(i, value)}})
			}
		}
		return threeway.Version{Model: model.Model{Targets: []model.Target{target}}}
	}
	for range 500 {
		var origin, proposed, current, want [6]int
		conflicts := 0
		for i := range origin {
			origin[i], proposed[i], current[i] = random.IntN(3), random.IntN(3), random.IntN(3)
			want[i] = current[i]
			if current[i] == origin[i] {
				want[i] = proposed[i]
			} else if proposed[i] != origin[i] && proposed[i] != current[i] {
				conflicts++
			}
		}
		got, found, err := threeway.Merge(new(version(origin)), version(proposed), version(current), integrationapi.Answers{Keep: []string{"all"}})
		slices.SortFunc(got.Model.Targets[0].Fields, func(a, b model.Field) int { return strings.Compare(a.To, b.To) })
		if err != nil || textOf(got) != textOf(version(want)) || len(found) != conflicts {
			t.Fatalf("%v %v %v: got %s, %v, %v; want %v", origin, proposed, current, textOf(got), found, err, want)
		}
	}
}
