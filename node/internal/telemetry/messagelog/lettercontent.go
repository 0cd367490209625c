package messagelog

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
)

// redactedDeadLetter returns the body and metadata of a dead letter with redactFields hidden.
func redactedDeadLetter(d deadletter.Letter, message *connector.Delivery, redactFields []string) (out messageapi.MessageContent) {
	body, changed := redacted(message.Body, redactFields)
	valid := json.Valid(message.Body)
	switch {
	case !d.HasBody && d.Code == service.CodeTooLarge:
		out.Omitted = "the message exceeded the channel's max_body and was too large to store"
	case !d.HasBody:
		out.Omitted = "its source did not provide the body; see the message's error"
	case len(redactFields) > 0 && !valid:
		out.Omitted = "it is not JSON, so the fields in messages.redact cannot be removed"
	case len(redactFields) > 0 && d.Record != nil && gjson.GetBytes(message.Body, UnparsedField).Exists():
		out.Omitted = "the record could not be parsed, so the fields in messages.redact cannot be removed"
	case valid:
		out.Input = APIContent(body, d.Type, true)
	default:
		out.Input = APIContent(body, cmp.Or(d.Type, "application/octet-stream"), true)
	}
	if d.Record != nil { // its metadata is internal
		return out
	}
	if changed { // a key is often the value of a field, which may be the redacted one
		redactFields = append(slices.Clip(redactFields), "key")
	}
	meta := map[string]any{}
	if maps.Copy(meta, message.Meta); message.Key != "" {
		meta["key"] = message.Key
	}
	if text, err := json.Marshal(meta); err == nil && len(meta) > 0 {
		text, _ = redacted(text, redactFields)
		out.Metadata = APIContent(text, "", true)
	}
	return out
}
