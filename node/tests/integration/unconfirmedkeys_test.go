package integration_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/cli"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/todoapi"
)

// unconfirmedKeys expects the integration's question, as in "2 changed", and returns its ID.
func (s *site) unconfirmedKeys(want string) (id string) {
	s.t.Helper()
	got := ""
	for _, item := range kittest.Must(s.API.Call(s.t.Context(), todoapi.ListTodo, wire.None{}))(s.t).Items {
		if item.Kind == todoapi.KindUnconfirmedKeys && item.Subject == s.name {
			got, id = fmt.Sprint(item.Count, " ", item.Unconfirmed.Reason), item.Unconfirmed.ID
		}
	}
	s.equal("unconfirmed keys", got, want)
	return id
}

func (s *site) decideKeys(id, action string) error {
	in := wire.WithNameAndBody(s.name, integrationapi.KeysDecision{ID: id, Action: action})
	_, err := s.API.Call(s.t.Context(), integrationapi.DecideUnconfirmedKeys, in)
	return err
}

func changesAfterUndo(s *site) {
	partner := s.deployChanges("changes-undone")
	s.passes(partner, "A=1 B=2", "A=1 B=2")
	s.saveEdited(false, func(m *model.Model) { m.Targets[0].Fields[1].Value = &model.Value{Constant: "9"} })
	id := s.unconfirmedKeys("2 changed")
	s.equal("an unknown action fails", s.decideKeys(id, "later") != nil, true)
	s.must(s.decideKeys(id, integrationapi.KeysAccept))
	s.equal("a second decision fails", s.decideKeys(id, integrationapi.KeysRedeliver) != nil, true)
	s.passes(partner, "A=1 B=3", "B=9")

	s.saveEdited(false, func(m *model.Model) { m.Targets[0].Fields[1].Value = &model.Value{From: "qty"} })
	s.passes(partner, "A=1 B=3 C=4", "C=4")
	s.must(s.decideKeys(s.unconfirmedKeys("2 changed"), integrationapi.KeysRedeliver))
	s.passes(partner, "A=1 B=3 C=4", "A=1 B=3")
	s.unconfirmedKeys("")
}

func TestChangesAfterRestore(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	partner := s.deployChanges("changes-restored", stockFrom("channel: {path: /restored, method: POST}")...)
	send := func(to *site, qty int) string {
		if got := to.Do(http.MethodPost, "/restored", fmt.Sprintf(`{"sku":"A","qty":%d}`, qty), "Content-Type", "application/json"); got.Status != http.StatusOK {
			s.t.Fatalf("got %d %s", got.Status, got.Body)
		}
		return partner.take()
	}
	s.equal("accepted", send(s, 10), "A=10")
	restored, _ := s.restoredCopy(recovery.RestoreConfig{})
	restored.name = s.name
	kittest.DeliverRestored(t, restored.API)
	s.equal("after the backup", send(s, 8), "A=8")
	s.equal("before the decision", send(restored, 10), "")
	s.must(restored.decideKeys(restored.unconfirmedKeys("1 restored"), integrationapi.KeysRedeliver))
	s.equal("after the decision", send(restored, 10), "A=10")
}

// The commands are those that todo prints.
func TestChangesAfterForcedResend(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	run := func(args ...string) string {
		var output strings.Builder
		env := cli.Env{Args: append(args, "--dir", s.Dir), Stdout: &output, Stderr: &output, LookupEnv: func(string) (string, bool) { return "", false }}
		cli.Main(t.Context(), env)
		return output.String()
	}
	partner := s.deployChanges("changes-forced")
	partner.fail("A", http.StatusUnprocessableEntity)
	s.passes(partner, "A=1 B=1", "B=1")
	partner.fail("", 0)
	rejected := s.rejected(2, "422")
	s.passes(partner, "A=2", "A=2")
	run("messages", "resend", rejected, "--overwrite-newer")
	s.equal("accepted", partner.take(), "A=1")
	id := s.unconfirmedKeys("1 resent")
	for _, verb := range []string{"redeliver", "accept"} {
		if listed := run("todo"); !strings.Contains(listed, "integrations "+verb+" changes-forced "+id) {
			t.Errorf("todo prints %s; want the command %s", listed, verb)
		}
	}
	s.equal("output", run("integrations", "accept", "changes-forced", id), "accepted 1 key of integration changes-forced\n")
	s.unconfirmedKeys("")
}
