package odb_test

import (
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestNotifierSpec(t *testing.T) {
	t.Parallel()
	const mail, webhook = `"type": "mail", "connection": "relay"`, `"type": "webhook", "url": "https://hooks.example.com/t0ken"`
	for name, tc := range map[string]struct{ spec, want string }{
		"mail":              {mail + `, "to": ["Ops <ops@example.com>"], "from": "signalbox@example.com"`, ""},
		"webhook":           {webhook + `, "format": "teams", "allow": ["10.0.0.0/8"]`, ""},
		"external URL":      {`"type": "webhook", "url": {"ref": "env:HOOK"}`, ""},
		"service":           {`"type": "service", "service": "ops.page", "severity": "critical", "objects": ["service/*"]`, ""},
		"no recipient":      {mail, "to"},
		"invalid recipient": {mail + `, "to": ["ops"]`, "must be a mail address"},
		"header in sender":  {mail + `, "to": ["a@example.com"], "from": "a@example.com\r\nBcc: b@example.com"`, "must be a mail address"},
		"no URL":            {`"type": "webhook"`, "url"},
		"invalid URL":       {`"type": "webhook", "url": "hooks.example.com/t0ken"`, "must be a URL"},
		"invalid network":   {webhook + `, "allow": ["intranet"]`, "allow"},
		"empty pattern":     {webhook + `, "rules": [" "]`, "rules"},
		"no timeout":        {webhook + `, "timeout": "0s"`, "timeout"},
	} {
		_, err := odb.Decode("notifier", []byte("{"+tc.spec+"}"))
		if (err == nil) != (tc.want == "") || err != nil && (!strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), "t0ken")) {
			t.Errorf("%s: error = %v, want %q without the URL", name, err, tc.want)
		}
	}
}
