package recordops

import (
	"context"
	"encoding/json"

	"signalbox.internal/node/library/sqleffect"
	"signalbox.internal/node/service"
)

// judgeStatement returns the [sqleffect.Effect] of a lookup's statement.
func judgeStatement(_ context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
	var statement sqleffect.Statement
	if err := service.DecodeArgs("records.effect", raw, &statement); err != nil {
		return nil, err
	}
	return sqleffect.Of(statement), nil
}
