package generate_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
)

// seededInput returns the message of TestRecordedIntegrations. It must not change.
func seededInput(format string) []byte {
	random := inputRandom{rand.NewPCG(83, 3)}
	if format == "json" {
		return []byte(random.orders())
	}
	text, _ := json.Marshal(random.table())
	return text
}

// inputRandom uses only the PCG's own output, which is the same in every version of Go.
type inputRandom struct{ *rand.PCG }

func (r inputRandom) below(n int) int { return int(r.Uint64() % uint64(n)) }

// oneOf picks from a list with | between its entries.
func (r inputRandom) oneOf(list string) string {
	entries := strings.Split(list, "|")
	return entries[r.below(len(entries))]
}

// mostly returns the usual value, or sometimes one of the unusual ones.
func (r inputRandom) mostly(usual, unusual string) string {
	if r.below(25) > 0 {
		return usual
	}
	return r.oneOf(unusual)
}

const productNames = "bolt|Straße|ΟΔΟΣ|İğne|ﬁle| nut\u00a0|e\u0301crou|😀 clip|<a> & b|a\u2028b|"

// table returns CSV for two batches and a part of a third. Some lines repeat earlier ones.
func (r inputRandom) table() string {
	lines := []string{"order;customer;sku;name;qty;price;day;at;status"}
	for len(lines) <= 2100 {
		if len(lines) > 1 && r.below(20) == 0 {
			lines = append(lines, lines[1+r.below(len(lines)-1)])
			continue
		}
		day := fmt.Sprintf("%02d.%02d.2024", 1+r.below(28), 1+r.below(12))
		lines = append(lines, strings.Join([]string{
			r.mostly(fmt.Sprint(r.below(600)), "007|7.0| 7 |Ä7|__proto__"),
			r.mostly(fmt.Sprint("C", r.below(400)), "c1| C2 |C03|3|ç4|C'5"),
			r.mostly(fmt.Sprint("A", r.below(900)), "|a1| A1 |A12345678"),
			r.mostly(r.oneOf(productNames), `"a;""b"""|a name of more than twenty characters`),
			r.mostly(fmt.Sprint(r.below(60)-4), "|007|1.000|2,0|2,5|many|9007199254740993"),
			r.mostly(fmt.Sprintf("%d,%02d", r.below(90), r.below(100)), "|0|-0,00|1,5|1,500|1.234,50|12,5-|0,125|1e2|free"),
			r.mostly(day, "|1.2.2024|2024-02-29|30.02.2024|31.12.9999"),
			r.mostly(day+" 14:30", "|31.03.2024 02:30|27.10.2024 02:30|2024-06-15T12:00:00.250Z|01.06.1890"),
			r.mostly(r.oneOf("active|active|active|active|new|deleted"), "|Deleted|ACTIVE| active"),
		}, ";"))
	}
	return strings.Join(lines, "\r\n")
}

// orders returns a JSON array for more than one batch.
func (r inputRandom) orders() string {
	var orders []string
	for len(orders) < 1100 {
		if len(orders) > 0 && r.below(10) == 0 {
			orders = append(orders, orders[r.below(len(orders))])
			continue
		}
		lines := make([]string, 1+r.below(3))
		for i := range lines {
			qty := r.mostly(fmt.Sprint(r.below(20)), `null|"2"|1.5|1e3|12345678901234567890|[1]`)
			price := r.mostly(fmt.Sprintf("%d.%02d", r.below(9), r.below(100)), `-0|1e-7|1e21|"1.50"|0.10000000000000000001|true`)
			lines[i] = fmt.Sprintf(`{"name": "%s", "qty": %s, "price": %s}`, r.oneOf(productNames), qty, price)
		}
		urgent := r.mostly(r.oneOf("true|false|false|false|false|false|false|false|false|false"), `"yes"|1|null|"maybe"`)
		at := r.oneOf(`"2024-06-15T12:00"|"2024-06-15T12:00:00.50+02:00"|"2024-11-03 01:30"|null`)
		extra := r.oneOf(`null|{"b": 1.0, "2": [], "1": "<\u00e4>"}|"[1, 2]"|"text"|[9007199254740993]`)
		const format = `{"customer": "C %d", "urgent": %s, "at": %s, "extra": %s, "lines": [%s]}`
		orders = append(orders, fmt.Sprintf(format, r.below(50), urgent, at, extra, strings.Join(lines, ", ")))
	}
	return "[" + strings.Join(orders, ",\n") + "]"
}
