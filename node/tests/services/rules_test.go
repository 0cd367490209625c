package services_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// rule is a contract that every kind of work must meet.
type rule struct {
	check func(c *cell)
	// nodes starts a cluster that the rule needs for itself; nil shares a node with other rules.
	nodes func(t *testing.T) []*nodetest.Node
	// inTurn runs one cell at a time, because the check changes the whole node.
	inTurn bool
}

// TestSameRulesForAllWork crosses every rule with every kind of work. A new kind needs one entry in
// kindsOfWork, and a new rule one entry here.
func TestSameRulesForAllWork(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	rules := map[string]rule{
		"identity":     {check: checkIdentity},
		"drain":        {check: checkDrain, nodes: startPlainNode, inTurn: true},
		"admission":    {check: checkAdmission},
		"pause":        {check: checkPause, nodes: startPausedCluster},
		"verification": {check: checkVerification, nodes: startPlainNode, inTurn: true},
		"attention":    {check: checkAttention},
		"content":      {check: checkContent},
	}
	shared := startPlainNode(t)
	var all sync.WaitGroup // cells mostly wait, so t.Parallel would run too few at a time
	for name, r := range rules {
		all.Go(func() { t.Run(name, func(t *testing.T) { r.checkAllKinds(t, name, shared) }) })
	}
	all.Wait()
}

func (r rule) checkAllKinds(t *testing.T, name string, nodes []*nodetest.Node) {
	if r.nodes != nil {
		nodes = r.nodes(t)
	}
	var cells sync.WaitGroup
	for kind, w := range kindsOfWork() {
		cells.Go(func() {
			t.Run(kind, func(t *testing.T) {
				if why := w.exempt[name]; why != "" {
					t.Log("does not apply: " + why)
					return
				}
				r.check(newCell(t, nodes, name+"-"+kind, w))
			})
		})
		if r.inTurn {
			cells.Wait()
		}
	}
	cells.Wait()
}

// checkIdentity: work retains its identity when an operator repeats it, and equal work has another one.
func checkIdentity(c *cell) {
	c.showsIdentity = true
	c.define()
	c.fail()
	c.repair()
	c.remote.await(c.t, 2)
	c.send()
	if keys := c.remote.await(c.t, 3); keys[0] == "" || keys[1] != keys[0] || keys[2] == keys[0] {
		c.t.Errorf("the failed attempt, its repetition and other work have the keys %q; want only the first two equal", keys)
	}
}

// checkDrain: a draining node names its running work until that ends, and starts no more.
func checkDrain(c *cell) {
	c.define()
	release := c.remote.block()
	defer release()
	c.send()
	c.remote.await(c.t, 1)
	c.setRotation(odb.Draining)
	defer c.setRotation(odb.Online)
	work := c.runningWork()
	named := func(i base.WorkItem) bool {
		return i.Kind == c.work.listedAs && i.Count == 1 && (c.owns(i.Name) || c.owns(i.Service))
	}
	if !slices.ContainsFunc(work.Items, named) {
		c.t.Fatalf("the node reports %s; want one of the kind %s", work.Describe(), c.work.listedAs)
	}
	release()
	testkit.Eventually(c.t, "the node is idle", func() bool { return c.runningWork().Count == 0 })
	c.send()
	c.remote.staysAt(c.t, 1)
	c.setRotation(odb.Online)
	c.remote.await(c.t, 2)
}

// checkAdmission: the service does not start while its partner is throttled. It then runs once.
func checkAdmission(c *cell) {
	c.define()
	c.Deploy(c.name+"-hold", fmt.Sprintf(holdCode, c.name))
	if _, err := c.API.Invoke(c.t.Context(), c.name+"-hold", []byte("null"), ""); err == nil {
		c.t.Fatal("the partner has not throttled the connection")
	}
	c.send()
	c.remote.staysAt(c.t, 0)
	c.remote.wantStarts(c.t, 0)
	c.changeConnection()
	c.remote.await(c.t, 1)
	c.remote.wantStarts(c.t, 1)
}

// checkPause: no node of a paused cluster runs the work, and a code says why.
func checkPause(c *cell) {
	c.define()
	c.send()
	testkit.Succeeds(c.t, func() error { return c.work.paused(c) })
	c.remote.staysAt(c.t, 0)
	c.resume(func(kind string) bool { return kind == "outgoing" }) // first, because a job's run fails on a paused connection
	c.resume(func(string) bool { return true })
	c.remote.await(c.t, 1)
	c.remote.staysAt(c.t, 1)
}

// checkVerification: failures after a change count against it.
func checkVerification(c *cell) {
	c.define()
	c.changeConnection()
	request := promotionapi.VerifyRequest{Revision: kittest.Must(c.API.Call(c.t.Context(), statusapi.GetStatus, wire.None{}))(c.t).Revision}
	request.Checkpoint = kittest.Must(c.API.Call(c.t.Context(), promotionapi.VerifyRevision, wire.WithBody(request)))(c.t).Checkpoint
	c.remote.failing.Store(true)
	for range 5 {
		c.send()
	}
	testkit.Succeeds(c.t, func() error {
		v, err := c.API.Call(c.t.Context(), promotionapi.VerifyRevision, wire.WithBody(request))
		failed := func(i promotionapi.VerifiedCalls) bool {
			return i.Kind == c.work.verifiedAs && c.owns(i.Name) && i.Result == promotionapi.VerificationFailed
		}
		if v.Result != promotionapi.VerificationFailed || !slices.ContainsFunc(v.Items, failed) {
			return fmt.Errorf("no %s has failed in %s %+v: %w", c.work.verifiedAs, v.Result, v.Items, err)
		}
		return nil
	})
}

// checkAttention: a failure raises a finding and one item of the to-do list, whose action removes it.
func checkAttention(c *cell) {
	c.define()
	c.fail()
	testkit.Succeeds(c.t, func() error {
		status, err := c.API.Call(c.t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(status.Health.Findings, func(f healthapi.Finding) bool { return f.Condition == c.work.finding && c.owns(f.Name) }) {
			return fmt.Errorf("no finding has the condition %s: %+v", c.work.finding, status.Health.Findings)
		}
		return nil
	})
	c.repair()
	c.remote.await(c.t, 2)
	testkit.Succeeds(c.t, func() error {
		if items := c.todoItems(); len(items) > 0 {
			return fmt.Errorf("the to-do list still has %+v", items)
		}
		return nil
	})
}

// checkContent: only a role with the permission can read a value of failed work, or search for it.
func checkContent(c *cell) {
	c.define()
	c.fail()
	c.awaitTodoItem()
	value := regexp.MustCompile(fmt.Sprintf(`.{0,80}[^\w.]%d[^\w.].{0,20}`, workValue))
	testkit.Eventually(c.t, "an administrator can read the value", func() bool { return value.MatchString(c.readAll(c.API)) })

	account := kittest.Must(c.API.Call(c.t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: c.name, Role: odb.Support})))(c.t)
	token := kittest.Must(c.API.Call(c.t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: account.Name, NoExpiry: true})))(c.t)
	support := nodetest.NewClient(c.t, c.Control, c.CA, token.Secret)
	if found := value.FindString(c.readAll(support)); found != "" {
		c.t.Errorf("the support role can read the value in %s", found)
	}
	if found, _ := support.Call(c.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Search: fmt.Sprint("value=", workValue)}); len(found.Items) > 0 {
		c.t.Errorf("the support role can search for the value: %+v", found.Items)
	}
}

// readAll returns what a client can read about the cell's work. A denied request adds nothing.
func (c *cell) readAll(reader *client.Client) string {
	ctx := c.t.Context()
	var all strings.Builder
	add := func(response any, _ error) { all.WriteString(kittest.JSON(c.t, response) + "\n") }
	var ids []string
	for _, m := range kittest.Must(c.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Service: c.service}))(c.t).Items {
		ids = append(ids, m.ID)
		trace, err := reader.Call(ctx, messageapi.GetTrace, messageapi.TraceInput{CID: m.CID})
		add(trace, err)
		for _, run := range trace.Runs {
			add(reader.Call(ctx, jobapi.ShowRun, wire.ID{ID: run.ID}))
		}
	}
	for _, record := range c.awaitTodoItem().Records {
		ids = append(ids, record.ID)
	}
	for _, id := range ids {
		add(reader.Call(ctx, messageapi.GetMessageContent, wire.ID{ID: id}))
	}
	for _, run := range c.awaitTodoItem().Runs {
		add(reader.Call(ctx, workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: c.name, ID: run.ID}))
	}
	add(reader.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Service: c.service}))
	add(reader.Call(ctx, outcomeapi.ListOnce, outcomeapi.ListOnceInput{Service: c.service}))
	add(reader.Call(ctx, integrationapi.ListRejectedRecords, integrationapi.ListRejectedRecordsInput{Name: c.name}))
	for _, op := range []wire.Op[wire.None, todoapi.TodoList]{todoapi.ListTodo, todoapi.ListTodoWithContent} {
		list, err := reader.Call(ctx, op, wire.None{})
		add(c.ownItems(list), err)
	}
	return all.String()
}
