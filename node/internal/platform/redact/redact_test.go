package redact_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/platform/redact"
)

func TestText(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"URL":                "dial postgres://odb:hush@10.0.0.7:5432/odb?sslmode=disable: refused",
		"URL, odd password":  "dial amqp://odb:hu@/hush@10.0.0.7: refused",
		"MySQL":              "open odb:hush@tcp(10.0.0.7:3306)/odb",
		"Oracle":             "open oracle://odb:hush@10.0.0.7:1521/XE",
		"DSN of words":       "host=db user=odb password=hush dbname=odb",
		"DSN with quotes":    "host=db password='hush hush' dbname=odb",
		"ADO":                "Server=db;User Id=odb;Pwd=hush;Database=odb",
		"query":              "GET https://far.example/v1?api_key=hush&format=csv",
		"bearer":             "far side says: bad header Bearer hush.eyJhbGciOi-JIUzI1",
		"header":             "Authorization: hush",
		"cookie":             "Cookie: a=1; session=hush",
		"JSON":               `far side says {"user":"odb","password":"hush","n":1}`,
		"JSON in a text":     `{"error":"far side says {\"clientSecret\": \"hush\"}"}`,
		"DSN in a JSON text": `{"error":"host=db password=\"hush\" dbname=odb"}`,
		"token of ours":      "refused sb_hushhushhushhushhushhushhushhush",
		"token for joining":  "refused sbj_hushhushhushhushhushhushhushhush",
		"key":                "read -----BEGIN EC PRIVATE KEY-----\nhush\nhush\n-----END EC PRIVATE KEY-----: bad",
		"half of a key":      "read -----BEGIN PRIVATE KEY-----\nhush\nhush",
		"sealed, of a file":  `password: {ref: "sealed:o1.hush.hush"}`,
		"marked by its user": "X-Tenant: secret:hush",
	} {
		if got := redact.Text(text); strings.Contains(got, "hush") || !strings.Contains(got, redact.Hidden) {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// TestInnocent leaves alone what people need to read.
func TestInnocent(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"dial tcp 10.0.0.7:5432: connect: connection refused",
		"the token is too old; get another one",
		"basic authentication is needed", "wrong password for ann@example.com",
		`{"code":"timeout","cid":"01JGF3QX2M8T0V4KQ7N5","took_ms":12.5}`,
		"GET https://far.example:8443/v1/orders?format=csv&limit=10",
		"https://far.example/mail/ann@example.com",
	} {
		if got := redact.Text(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}
