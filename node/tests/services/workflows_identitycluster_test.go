package services_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/workflowapi"
)

// beforeRequestIDs is the last release that identifies a request by its correlation ID.
const beforeRequestIDs = "e047736"

func currentBinary(t *testing.T) string {
	t.Helper()
	return kittest.Binary(t)
}

// killDuringRequests sends requests to the first node until the second has started their runs, and then kills that.
func (s *shop) killDuringRequests(f *nodetest.Fleet, phase string, requests ...forwardedRequest) {
	s.T.Helper()
	s.Apply("kind: balancer\nname: default\nspec: {policy: round_robin, local_first: false}")
	responses := make(chan error, 1000)
	var orders []string
	for _, r := range requests {
		testkit.Eventually(s.T, "the second node processes a request", func() bool {
			no, held, release := fmt.Sprint(phase, "-", len(orders)), make(chan struct{}), make(chan struct{})
			orders = append(orders, no)
			s.on("receipt", func(_ http.ResponseWriter, r *http.Request) {
				close(held)
				select {
				case <-release:
				case <-r.Context().Done():
				}
			})
			go func() { responses <- r.send(s, no) }()
			select {
			case <-held:
			case <-time.After(time.Minute): // the request has failed
				s.T.Fatalf("%s has not reached the partner", no)
			}
			forwarded := s.startedOn(no) == f.Boxes[1].Name
			if !forwarded {
				close(release)
			}
			return forwarded
		})
	}
	s.wantBooked("pay", orders[len(orders)-1], 1) // so that the kill interrupts no step
	f.Boxes[1].Kill()
	for range orders {
		s.text(nil, <-responses)
	}
	for _, no := range orders {
		s.wantBooked("pay", no, 1)
	}
}

// startedOn returns the node that has started the latest run.
func (s *shop) startedOn(no string) (node string) {
	s.T.Helper()
	runs, err := s.API.Call(s.T.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{Limit: 1})
	s.text(nil, err)
	testkit.Eventually(s.T, "the start of "+no+" is logged", func() bool {
		page, _ := s.API.Call(s.T.Context(), messageapi.ListMessages, messageapi.MessageQuery{Service: "pay", Key: "run=" + runs.Items[0].ID})
		for _, m := range page.Items {
			node = m.Node // the oldest is last
		}
		return node != ""
	})
	return node
}

type forwardedRequest struct {
	method, path string
	headers      []string
}

func (r forwardedRequest) send(s *shop, no string) error {
	headers := append([]string{"Content-Type", "application/json"}, r.headers...)
	got, err := nodetest.TryDo(s.T.Context(), r.method, s.Traffic+r.path, orderBody(no), headers...)
	if err == nil && got.Status != http.StatusOK {
		err = fmt.Errorf("%s: got %d %s", no, got.Status, got.Body)
	}
	return err
}

// repeatableRequests are those that the balancer sends to another node after a failure.
func repeatableRequests() []forwardedRequest {
	return []forwardedRequest{
		{http.MethodPut, "/put", nil},
		{http.MethodPut, "/put", []string{cidHeader, "chosen-by-the-caller"}},
		{http.MethodPost, "/order", []string{keyHeader, "k"}},
	}
}

func TestIdentitySurvivesTheFailureOfANode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: currentBinary(t), Nodes: 2})
	s := shopOn(t, nodeOf(t, f.Boxes[0]), "")
	s.killDuringRequests(f, "killed", repeatableRequests()...)
}

func TestIdentityAcrossAnUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	older, current := testkit.BinaryOf(t, beforeRequestIDs), currentBinary(t)
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: older, Older: true, Nodes: 1})
	first := f.Boxes[0]
	s := shopOn(t, nodeOf(t, first), "sqlite:"+first.Dir+"/../odb.sqlite")
	s.startPacking("parcel")
	resent := []string{s.failOnTopic("orders", "letter"), s.fail("/order", "logged", keyHeader, "k"), s.fail("/hook", "hook", signed("hook")...), s.fail("/scan", "parcel")}
	expired := s.failOnTopic("orders", "expired")
	s.fail("/order", "retried", cidHeader, "from-a-site", keyHeader, "k")
	s.fail("/scan", "parcel", cidHeader, "from-a-site", keyHeader, "k")
	s.wantBooked("scan", "parcel", 2)

	f.Upgrade(current)
	s.text(nil, first.Stop())
	first.Start()
	s.Node = nodeOf(t, first)
	for _, cid := range resent {
		s.resend(cid)
	}
	for _, key := range []string{"k", "another", "k"} {
		s.send("/order", "retried", 200, cidHeader, "from-a-site", keyHeader, key)
		s.send("/scan", "parcel", 200, cidHeader, "from-a-site", keyHeader, key)
	}
	s.wantBooked("pay", "retried", 2)
	s.wantBooked("scan", "parcel", 3)

	s.text(s.API.ActOnWorkflowRuns(t.Context(), workflowapi.RunSignal, workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: "pack", ID: "parcel"}}, Signal: "end"}))
	s.expireRuns()
	s.resend(expired)
	for _, no := range []string{"letter", "logged", "hook", "expired"} {
		s.wantBooked("pay", no, 1)
	}
}
