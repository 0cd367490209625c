package integration_test

import (
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestProposalStoresEveryRecord(t *testing.T) {
	t.Parallel()
	b := newBuilder(t, "postgres")
	for name, c := range map[string]struct{ sample, rows string }{
		"delivery": {
			`<delivery><number>D-1</number><line><sku>A</sku><qty>2</qty></line><line><sku>B</sku><qty>3</qty></line></delivery>`, "D-1|A|2\nD-1|B|3",
		},
		"purchase":  {`{"id":"P-1","items":[{"sku":"A"},{"sku":"B"}]}`, "P-1|A\nP-1|B"},
		"customers": {`[{"name":"Ann","phones":["1","2"]},{"name":"Bob","phones":[]}]`, "Ann\nBob"},
		"statement": {"Statement\nAccount;DE02\nPeriod;March\n\nDay;Text;Amount\n15.03.2027;Rent;-850,25\n", "2027-03-15|Rent|-850.25"},
	} {
		t.Run(name, func(t *testing.T) {
			m := b.proposed(t, name, c.sample, func(target *model.Target) { target.SQL.Create = true })
			b.save(t, m, "")
			b.expect(t, m, c.sample, "", c.rows)
		})
	}
}
