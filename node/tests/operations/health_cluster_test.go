package operations_test

import (
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func stop(t *testing.T, n *nodetest.Node) {
	t.Helper()
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
}

// A cluster with a replicated ODB degrades step by step, until it has no quorum.
func TestClusterIncident(t *testing.T) {
	first := startHealthNode(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
	first.Deploy("work", services)
	first.Apply(workChannel + "---\nkind: job\nname: nightly\nspec: {service: report, at: '2999-01-01 00:00', payload: {fail: true}}\n")
	nodes := join(t, first, "second", "third")
	second, third := nodes[1], nodes[2]
	testkit.Succeeds(t, func() error {
		g, err := first.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		if err == nil && g.Spare != 1 {
			err = fmt.Errorf("the group is %+v", g)
		}
		return err
	})
	expect(t, first, healthapi.HealthOK)

	// The rate is that of the cluster, although the calls fail on one node.
	post(t, second, 30, "/work", `{}`, http.StatusOK)
	post(t, first, 10, "/work", `{"fail":true}`, http.StatusInternalServerError)
	kittest.Must(third.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("third", nodeapi.SetRotation{Rotation: odb.Draining})))(t)
	kittest.Must(first.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{})))(t)
	expectValue(t, third, "error-rate", 25)
	expectValue(t, third, "unresolved", 10)
	incident := []string{"error-rate service/work", "job-failed job/nightly", "unresolved service/report", "unresolved service/work"}
	h := expect(t, first, healthapi.HealthCritical, append(incident, "node-drained node/third")...)
	if !h.Findings[4].NoAlert {
		t.Errorf("a drained node alerts: %+v", h.Findings[4])
	}
	testkit.Succeeds(t, func() error {
		var all []healthapi.ClusterHealth
		for _, n := range nodes {
			all = append(all, *kittest.Must(n.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Health)
		}
		if !reflect.DeepEqual(all[0], all[1]) || !reflect.DeepEqual(all[0], all[2]) {
			return fmt.Errorf("the nodes disagree: %+v", all)
		}
		return nil
	})
	for _, n := range kittest.Must(first.API.List(t.Context(), statusapi.ListNodes, wire.None{}))(t) {
		if r := n.Resources; n.Drained != (n.Name == "third") || r == nil || r.CPUs < 1 || r.MemoryBytes < 1<<20 || r.DiskUsedBytes < 1 || r.DiskUsedBytes > r.DiskTotalBytes {
			t.Errorf("%s is drained: %t, with the resources %+v", n.Name, n.Drained, r)
		}
	}

	stop(t, third)
	h = expect(t, first, healthapi.HealthCritical, slices.Insert(slices.Clone(incident), 1, "node-down node/third")...)
	if f := h.Findings[1]; !f.NoAlert || f.Severity != healthapi.HealthWarning || slices.Contains(h.Unchecked, "error_rate") || !slices.Contains(h.Unchecked, "unresolved") {
		t.Errorf("after stopping the drained node: %+v, unchecked %v", f, h.Unchecked)
	}
	if why := health.WhyUnchecked(h.Gaps, "unresolved", "service/work"); !strings.Contains(why, "node third is ") {
		t.Errorf("unresolved messages are unchecked because %q, want the stopped node", why)
	}

	stop(t, second)
	await(t, first, func(h healthapi.ClusterHealth) error {
		h.Findings = slices.DeleteFunc(h.Findings, func(f healthapi.Finding) bool { return f.Rule == "unresolved" }) // the job ran on any node
		var got []string
		for _, f := range h.Findings {
			got = append(got, fmt.Sprint(f.Rule, " ", f.NoAlert))
		}
		if want := []string{"odb false", "node-down false", "error-rate false", "node-down true"}; !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		if h.Findings[0].Message != "The ODB has no quorum." || !slices.Contains(h.Unchecked, "job_failed") {
			return errors.New("want no quorum and unchecked jobs")
		}
		return nil
	})
}
