package operations_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func TestDemoIsHealthy(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{Demo: true})
	n.Apply("kind: alert\nname: backup-age\nspec: {condition: backup_age, threshold: 0.000001}\n")
	await(t, n, func(h healthapi.ClusterHealth) error {
		if h.State != healthapi.HealthOK || h.Findings == nil || len(h.Unchecked) > 0 || h.Since.IsZero() {
			return fmt.Errorf("the state is %s", h.State)
		}
		return nil
	})
}

func TestDocumentedRules(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	singular := strings.NewReplacer(" 1 messages", " 1 message", " 1 runs", " 1 run")
	page := kittest.Read(t, "../../../docs/reference/health.md")
	for _, r := range kittest.Must(n.API.Call(t.Context(), alertapi.ListAlertRules, wire.None{}))(t).Items {
		threshold, delay := "", odb.Duration(r.ForSeconds*float64(time.Second)).String()
		if r.Threshold > 0 {
			threshold = fmt.Sprintf(" %g %s", r.Threshold, r.Unit)
		}
		if r.NoAlert {
			delay = "never"
		}
		_, row, _ := strings.Cut(page, "\n| `"+r.Name+"` |")
		row, _, _ = strings.Cut(row, "\n")
		if want := singular.Replace(fmt.Sprintf("|%s | %s | %s |", threshold, r.Severity, delay)); !r.Defined && !strings.HasSuffix(row, want) {
			t.Errorf("the row of %s is %q, want it to end with %q", r.Name, row, want)
		}
	}

	_, examples, _ := strings.Cut(page, "```yaml\n")
	examples, _, _ = strings.Cut(examples, "```")
	n.Deploy("work", strings.NewReplacer(`"work"`, `"payments.book"`, `"report"`, `"test.report"`).Replace(services))
	n.Apply(examples)
	n.Apply(`
- {kind: channel, name: pay, spec: {path: /pay, method: POST, service: payments.book}}
- {kind: channel, name: try, spec: {path: /try, method: POST, service: test.report}}`)
	post(t, n, 1, "/pay", `{"fail":true}`, http.StatusInternalServerError)
	post(t, n, 9, "/try", `{"fail":true}`, http.StatusInternalServerError)
	expectValue(t, n, "unresolved", 9)
	expect(t, n, healthapi.HealthCritical, "payments service/payments.book", "unresolved service/test.report")

	rules := kittest.Must(n.API.Call(t.Context(), alertapi.ListAlertRules, wire.None{}))(t).Items
	for _, want := range []alertapi.AlertRule{
		{Name: "error-rate", Condition: "error_rate", Severity: "critical", Threshold: 20, Unit: "percent", ForSeconds: 300, Objects: []string{"!test.*"}, BuiltIn: true, Defined: true},
		{Name: "backup-age", Condition: "backup_age", Severity: "warning", Threshold: 7, Unit: "days", Disabled: true, BuiltIn: true, Defined: true},
		{Name: "job-late", Condition: "job_late", Severity: "warning", Threshold: 300, Unit: "seconds", NoAlert: true, BuiltIn: true, Defined: true},
		{Name: "payments", Condition: "unresolved", Severity: "critical", Threshold: 1, Unit: "messages", Objects: []string{"payments.*"}, Defined: true},
	} {
		if !slices.ContainsFunc(rules, func(r alertapi.AlertRule) bool { return fmt.Sprint(r) == fmt.Sprint(want) }) {
			t.Errorf("the rules lack %+v: %+v", want, rules)
		}
	}
}

func TestDiskCertificateAndBackup(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	expect(t, n, healthapi.HealthOK)
	certificate := func(left time.Duration) string {
		c := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"shop.example"}, From: time.Now().Add(-time.Hour), Until: time.Now().Add(left)})
		return fmt.Sprintf("- {kind: certificate, name: shop, spec: {certificate: %q, key: %q}}\n", c.Cert, c.PKCS)
	}
	n.Apply(certificate(84*time.Hour) + `
- {kind: alert, name: disk, spec: {condition: disk, threshold: 0.001}}
- {kind: alert, name: backup-age, spec: {condition: backup_age, threshold: 0.000001}}`)
	cluster := kittest.Must(n.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Cluster
	h := expect(t, n, healthapi.HealthWarning, "disk node/test", "certificate certificate/shop", "backup-age cluster/"+cluster)
	if disk, days := h.Findings[0].Value, h.Findings[1].Value; disk <= 0 || disk > 100 || days < 3 || days > 3.5 || !strings.Contains(h.Findings[2].Message, "never") {
		t.Errorf("the findings are %+v", h.Findings)
	}

	kittest.Must(n.API.Backup(t.Context(), "correct horse battery staple", io.Discard))(t)
	n.Apply(ignoreDisk)
	n.Apply(certificate(90 * 24 * time.Hour))
	await(t, n, func(h healthapi.ClusterHealth) error {
		if len(h.Findings) != 1 || h.Findings[0].Message != "The last backup is 0 days old." {
			return fmt.Errorf("got %d findings, want the age of the backup", len(h.Findings))
		}
		return nil
	})
	n.Apply("kind: alert\nname: backup-age\nspec: {condition: backup_age}\n")
	expect(t, n, healthapi.HealthOK)
}

func TestInactiveDefinitionAndRedis(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	n.Apply("kind: security\nname: partner\nspec: {type: basic, username: partner, password: {ref: 'env:UNSET'}}\n")
	if f := expect(t, n, healthapi.HealthWarning, "inactive security/partner").Findings[0]; !strings.Contains(f.Detail, "UNSET") {
		t.Errorf("the finding is %+v", f)
	}
	n.Apply(fmt.Sprintf("kind: redis\nname: main\nspec: {addresses: [%q]}\n", testkit.Address(t)))
	cluster := kittest.Must(n.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Cluster
	expect(t, n, healthapi.HealthCritical, "redis cluster/"+cluster, "inactive security/partner")
}
