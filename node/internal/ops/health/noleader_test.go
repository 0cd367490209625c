package health

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
)

func TestMajorityWithoutLeaderHasNotLostQuorum(t *testing.T) {
	t.Parallel()
	members := []placementapi.ODBMember{{Name: "a", Answers: true}, {Name: "b", Answers: true}, {Name: "c"}}
	h := history{t: t, now: time.Now(), group: &placementapi.ODBGroup{AwaitingLeader: true, Members: members}}
	down := &statusapi.Part{State: "down", Since: h.now.Add(-time.Hour)}
	got := h.expect(0, []peer.Reply[report]{reply("a", report{ODB: down}, nil)}, "odb prod").Findings[0]
	if got.Message != "The ODB has no leader." || !strings.Contains(got.Detail, "a majority of the voters responds") {
		t.Errorf("the finding is %+v", got)
	}
}
