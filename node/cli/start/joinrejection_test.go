package start

import (
	"errors"
	"net/http"
	"reflect"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
)

func TestRejectionOutranksAnUnreachableAddress(t *testing.T) {
	t.Parallel()
	err := errors.Join(client.ErrUnreachable, &api.Problem{Status: http.StatusForbidden, Code: api.CodeForbidden})
	want := command.Failf(command.ExitNotAllowed, "%w", err).Trying("get a new token (signalbox token create, on a node of the cluster), or contact the administrator")
	if got, _ := errors.AsType[*command.Failure](joinFailure(err, 0)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}
