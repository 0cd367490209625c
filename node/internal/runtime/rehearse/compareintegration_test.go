package rehearse_test

import (
	"fmt"
	"strings"
	"testing"
)

const ordersModel = `version: 1
name: orders
source:
  channel: {path: /orders, method: POST, async: true}
  format: json
  records: orders[]
  fields: [{path: id}, {path: price}, {path: country}, {path: at}]
steps:
  - filter: {field: id, is: at_least, value: 1}
targets:
  - name: erp
    connection: api
    zone: UTC
    http: {method: POST, path: /orders}
    fields:
      - {to: json.id, value: {from: id}, type: integer}
      - {to: json.price, value: {op: round, args: [price, 2]}, type: decimal}
      - {to: json.at, value: {from: at}, type: datetime, write: 'yyyy-MM-dd HH:mm'}
      - {to: json.country, value: {from: country, dictionary: {name: countries, from: shop, to: erp}}}
  - name: table
    connection: db
    sql: {driver: postgres, table: orders, mode: upsert, key: [id]}
    fields: [{to: id, value: {from: id}, type: integer}]
  - name: report
    connection: out
    file: {name: 'orders-{$meta.run}.csv', format: csv}
    fields: [{to: id, value: {from: id}, type: integer}]
  - name: notice
    connection: smtp
    mail: {to: [ada@example.com], subject: Orders, attachment: {name: orders.csv, format: csv}}
    fields: [{to: id, value: {from: id}, type: integer}]
`

// orders returns a message with count records. Only the last one has an odd price and another country.
func orders(count int) string {
	const order = `{"id": %d, "price": %s, "country": %q, "at": "2027-03-01T23:30:00Z"}`
	var list []string
	for id := 1; id < count; id++ {
		list = append(list, fmt.Sprintf(order, id, "10", "PL"))
	}
	return `{"orders": [` + strings.Join(append(list, fmt.Sprintf(order, count, "10.25", "DE")), ",") + "]}"
}

func TestRehearseIntegration(t *testing.T) {
	t.Parallel()
	r := newRig(t, integration(t, ordersModel))
	const first = `{"json":{"id":1,"price":10,"at":"2027-03-01 23:30","country":"616"}}`
	for name, c := range map[string]struct{ old, replacement, want string }{
		"equivalent filter": {"at_least, value: 1", "greater, value: 0", "equal"},
		"renamed target":    {"name: erp", "name: sap", "equal"},
		"rounding":          {"[price, 2]", "[price, 1]", "different; line 1100 changed erp json.price 10.25 > 10.3"},
		"time zone":         {"UTC", "Europe/Warsaw", `different; line 1 changed erp json.at "2027-03-01 23:30" > "2027-03-02 00:30"`},
		"wrong entry":       {"276", "267", `different; line 3 changed erp json.country "276" > "267"`},
		"missing entry":     {"DE,", "DK,", `rejected; line 3 rejected erp > "*`},
		"renamed field":     {"json.id", "json.no", "different; line 1 removed erp json.id 1 >; line 1 added erp json.no > 1"},
		"path":              {"POST, path: /orders}", "POST, path: /order}", `different; changed erp settings.http.path "/orders" > "/order"`},
		"connection":        {"connection: api", "connection: other", `different; changed erp settings.http.connection "api" > "other"`},
		"mode":              {"upsert, key: [id]", "insert", `different; changed table settings.sql.mode "upsert" > "insert"; changed table settings.sql.key "id" > ""`},
		"file name":         {"'orders-", "'order-", `different; changed report file.name "orders-*`},
		"recipient":         {"ada@", "eva@", `different; changed notice mail.to[] "ada@example.com" > "eva@example.com"`},
		"removed target":    {ordersModel[strings.Index(ordersModel, "  - name: notice"):], "", `different; removed notice {"mail":*`},
		"filter": {"at_least", "greater", "different; line 1 removed erp " + first +
			` >; line 1 removed table {"id":"1"} >; line 1 removed report {"id":"1"} >; line 1 removed notice {"id":"1"} >`},
	} {
		t.Run(name, func(t *testing.T) {
			h := r.rehearse(r.change(integration(t, ordersModel, c.old, c.replacement), c.old, c.replacement))
			input := orders(3)
			if name == "rounding" {
				input = orders(1100) // more than a preview reads
			}
			wantResult(t, h.Compare(t.Context(), received, message(t.Context(), "orders.run", input)), c.want)
			r.wantSent()
		})
	}
}

func TestRehearseGroupsAndResponses(t *testing.T) {
	t.Parallel()
	const model = `version: 1
name: orders
source:
  channel: {path: /orders, method: POST, async: true}
  format: json
  records: orders[]
  fields: [{path: id}, {path: country}]
steps:
  - filter: {field: id, is: at_least, value: 1}
  - group: {by: [country]}
order: listed
targets:
  - name: erp
    connection: api
    http: {method: POST, path: /orders}
    response: order
    response_example: '{"no": 17}'
    fields: [{to: 'json.ids[]', value: {from: '$rows[].id'}}]
  - name: event
    publish: {broker: topic, topic: created}
    fields: [{to: number, value: {from: $order.no}}]
`
	r := newRig(t, integration(t, model))
	for _, c := range []struct{ old, replacement, want string }{
		{"value: 1", "value: 0", "not rehearsed; response event"},
		{"value: 1", "value: 2", `different; response event; line 2 removed erp json.ids[] "1" >`},
		{"topic: created", "topic: new", `different; response event; line 1 changed event topic "created" > "new"`},
	} {
		h := r.rehearse(r.change(integration(t, model, c.old, c.replacement)))
		wantResult(t, h.Compare(t.Context(), received, message(t.Context(), "orders.run", orders(3))), c.want)
	}
	r.wantSent()
}
