package health

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// Findings are the source of alerts and their notifications.
func TestRedactionWithholdsServiceErrors(t *testing.T) {
	t.Parallel()
	const thrown = "no account for DE02120300000000202051"
	for name, tc := range map[string]struct{ kind, spec, want string }{
		"nothing is redacted": {"monitoring", `{}`, thrown},
		"redacted field":      {"monitoring", `{"messages":{"redact":["iban"]}}`, Withheld},
		"no content":          {"monitoring", `{"messages":{"content":"none"}}`, Withheld},
		"one channel redacts": {"channel", `{"path":"/a","service":"s","messages":{"redact":["iban"]}}`, Withheld},
	} {
		snap, err := odb.NewSnapshot(1, []odb.Definition{{Kind: tc.kind, Name: "main", Spec: []byte(tc.spec)}})
		if err != nil {
			t.Fatal(err)
		}
		e := newEvaluation("prod", snap)
		e.now = time.Now()
		for _, condition := range []string{healthapi.ConditionErrorRate, healthapi.ConditionJobFailed, healthapi.ConditionUnresolved} {
			o := observe(condition, "service", "s", "")
			o.Value, o.Detail = 100, thrown
			e.add(o)
		}
		if len(e.findings) != 3 {
			t.Fatalf("%s: findings %+v", name, e.findings)
		}
		for _, f := range e.findings {
			if f.Detail != tc.want {
				t.Errorf("%s: %s has the detail %q, want %q", name, f.Condition, f.Detail, tc.want)
			}
		}
	}
}

func TestQuorumAdviceOnFullDisks(t *testing.T) {
	t.Parallel()
	stopped := placementapi.ODBMember{Name: "a", Answers: true, Stopped: "disk", Error: "the disk is full"}
	if got := quorumAdvice(&placementapi.ODBGroup{Members: []placementapi.ODBMember{stopped}}); !strings.Contains(got, stopped.Error) || strings.Contains(got, "missing") {
		t.Errorf("with all replicas running: %q", got)
	}
	if got := quorumAdvice(&placementapi.ODBGroup{Members: []placementapi.ODBMember{stopped, {Name: "b"}}}); !strings.Contains(got, "start the missing replicas") {
		t.Errorf("with a missing replica: %q", got)
	}
}
