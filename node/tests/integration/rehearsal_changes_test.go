package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/rehearsalapi"
)

const countries = `{kind: dictionary, name: countries, spec: {table: "shop,erp\nPL,616\nDE,276\n"}}`

// modelChange returns a promotion of the package of testdata/FILE.yaml, after replacing pairs of text in it.
func (s *site) modelChange(file string, replacements ...string) rehearsalapi.Request {
	s.t.Helper()
	m := kittest.Must(generate.Parse([]byte(strings.NewReplacer(replacements...).Replace(s.read("testdata", file+".yaml")))))(s.t)
	files := map[string][]byte{}
	for path, text := range generate.Generate(m).Files {
		files[path] = []byte(text)
	}
	return rehearsalapi.Request{Merge: &promotionapi.MergeRequest{
		Source: projectapi.ProjectSource{ID: "git"}, Answers: promotionapi.MergeAnswers{Take: []string{"all"}}, Packages: []api.Package{api.NewPackage(m.Name, files)},
	}}
}

func (s *site) ordersChange(replacements ...string) rehearsalapi.Request {
	s.t.Helper()
	return s.modelChange("rehearsed", replacements...)
}

// editedOrders returns the request with which the editor saves a change of the integration "orders".
func (s *site) editedOrders(old, replacement string) *integrationapi.SaveRequest {
	var opened integrationapi.Opened
	s.get("/model", &opened)
	m := kittest.Must(generate.Parse([]byte(strings.Replace(s.read("testdata", "rehearsed.yaml"), old, replacement, 1))))(s.t)
	opened.Model.Targets = m.Targets
	return &integrationapi.SaveRequest{Model: opened.Model, Base: opened.Base}
}

// sendSixOrders spreads orders over nodes, and waits until they are samples. It returns a change without effect.
func (s *site) sendSixOrders(partner *rehearsalPartner, nodes ...*nodetest.Node) rehearsalapi.Request {
	s.t.Helper()
	for i := range 6 {
		const order = `{"id": %d, "price": %s, "qty": %d, "country": %q, "at": "2027-03-01T23:30:00Z"}`
		price, country := []string{"10.00", "10.25"}[i%2], []string{"PL", "PL", "DE"}[i%3]
		s.sendTo(nodes[i%len(nodes)], "/orders", fmt.Sprintf(order, i, price, i+2, country))
	}
	harmless := s.ordersChange("zone: UTC", "zone: Atlantic/Reykjavik")
	s.awaitSamples(harmless, "orders", 6)
	s.equal("the writes of production", partner.take()["POST /orders"], 6)
	return harmless
}

// rehearseTenPromotions rehearses six mistakes and four harmless changes on the samples of sendSixOrders.
func rehearseTenPromotions(s *site, partner *rehearsalPartner) {
	dictionary := func(old, replacement string) rehearsalapi.Request {
		return definitionChange(strings.Replace(countries, old, replacement, 1))
	}
	type counts = rehearsalapi.Counts
	lookups := map[string]int{}
	for i := range 6 {
		lookups[fmt.Sprint("GET /customers/", i)] = 1
	}
	for name, c := range map[string]struct {
		change rehearsalapi.Request
		want   counts
		shown  []string // in the differences
	}{
		"rounding":      {s.ordersChange("args: [price, 2]", "args: [price, 1]"), counts{Different: 6}, []string{"json.price", `"before":"10.`, `"count":6`}},
		"time zone":     {s.ordersChange("zone: UTC", "zone: Europe/Warsaw"), counts{Different: 6}, []string{"2027-03-01 23:30", "2027-03-02 00:30"}},
		"filter":        {s.ordersChange("is: at_least", "is: greater"), counts{Equal: 5, Different: 1}, []string{`"kind":"removed"`}},
		"renamed field": {s.ordersChange("json.name", "json.Name"), counts{Different: 6}, []string{`"kind":"removed"`, `"kind":"added"`, "Ala"}},
		"wrong entry":   {dictionary("276", "267"), counts{Equal: 4, Different: 2}, []string{"country", "276", "267", `"count":2`}},
		"missing entry": {dictionary("DE,", "DK,"), counts{Equal: 4, Rejected: 2}, []string{`"kind":"rejected"`, "DE"}},

		"equivalent zone":   {change: s.ordersChange("zone: UTC", "zone: Atlantic/Reykjavik"), want: counts{Equal: 6}},
		"equivalent filter": {change: s.ordersChange("is: at_least, value: 2", "is: greater, value: 1"), want: counts{Equal: 6}},
		"renamed step":      {change: s.ordersChange("name: customer", "name: buyer", "$customer", "$buyer"), want: counts{Equal: 6}},
		"added entry":       {change: dictionary("DE,", `FR,250\nDE,`), want: counts{Equal: 6}},
	} {
		s.sub(name, func(s *site) {
			r, verdict := s.rehearse(c.change), rehearsalapi.VerdictEqual
			if c.shown != nil {
				verdict = rehearsalapi.VerdictDifferent
			}
			s.wantRehearsal(r, verdict, c.want)
			s.equal("has differences", len(r.Differences) > 0, c.shown != nil)
			kittest.WantText(s.t, kittest.JSON(s.t, r.Differences), c.shown...)
			s.equal("the partner's requests", partner.take(), lookups)
		})
	}
}

func TestRehearsalOfAnIntegration(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	partner := s.connectPartner()
	s.Apply(countries)
	s.deploy("rehearsed")
	s.sendSixOrders(partner, s.Node)
	rehearseTenPromotions(s, partner)

	r := s.rehearse(rehearsalapi.Request{Integration: s.editedOrders("args: [price, 2]", "args: [price, 0]")})
	s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Different: 6})
	s.equal("the writes", partner.take()["POST /orders"], 0)
	var activity integrationapi.Activity
	s.get("/runs", &activity)
	if len(activity.Runs) > 6 {
		t.Errorf("the rehearsals have added runs: %+v", activity.Runs)
	}
}

func TestRehearsalOfProcessedFiles(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	s.exec(db, "CREATE TABLE mirrored (sku INTEGER PRIMARY KEY, qty INTEGER)")
	s.deploy("mirror")
	s.drop("monday.csv", "sku,qty\n1,10\n2,20\n")
	s.done(2, 0, 0)
	s.drop("tuesday.csv", "sku,qty\n1,10\n2,21\n3,0\n")
	s.done(3, 0, 0)

	skipsZero := s.modelChange("mirror", "value: gone", "value: '0'")
	r := s.awaitSamples(skipsZero, "mirror", 2)
	s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Equal: 1, Different: 1})
	kittest.WantText(t, kittest.JSON(t, r.Differences), "tuesday.csv", `"line":4`, `"kind":"removed"`)
	s.wantRehearsal(s.rehearse(s.modelChange("mirror", "value: gone", "value: none")), rehearsalapi.VerdictEqual, rehearsalapi.Counts{Equal: 2})

	s.hasRows(db, "SELECT sku, qty FROM mirrored ORDER BY sku", "1,10", "2,21", "3,0")
	s.equal("the files in the inbox", testkit.Glob(t, s.in, "*.csv"), []string{})

	s.Apply("{kind: monitoring, name: monitoring, spec: {messages: {redact: [qty]}}}")
	s.wantRehearsal(s.rehearse(skipsZero), rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 2}, rehearsalapi.ReasonRedacted)
	s.Apply("{kind: monitoring, name: monitoring, spec: {messages: {content: none}}}")
	s.wantRehearsal(s.rehearse(skipsZero), rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{}, rehearsalapi.ReasonNoContent)
}
