package integration_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
)

func TestJoinAfterKill(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	binary, dir := kittest.Binary(t), testkit.DataDir(t)
	process, s := siteOn(t, binary, dir)
	s.deploy("join")
	s.drop("monday.csv", joinedArticles)
	s.await(integrationapi.RunRunning)
	process.Kill()

	s.drop("stock.txt", joinedStock)
	_, restarted := siteOn(t, binary, dir)
	restarted.name, restarted.in = s.name, s.in
	restarted.done(3, 0, 0)
	s.equal("the result", s.takeOutput("result-*"), joinedResult)
}
