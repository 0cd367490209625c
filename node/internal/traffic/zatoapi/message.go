package zatoapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/library"
)

const (
	// reportedExpiration is Zato's default, in seconds. It is reported for messages that never expire.
	reportedExpiration = 365 * 24 * 3600
	previewLength      = 100
	isoLayout          = "2006-01-02T15:04:05.000000-07:00"
	isoLayoutV3        = "2006-01-02T15:04:05.000000"
)

// messageID adds the prefix of Zato's message IDs.
func messageID(id string) string { return "zpsm." + id }

// idOf returns the ID that the message's publisher received.
func idOf(m topics.Message) string {
	if m.External {
		return messageID(m.ID)
	}
	return m.ID
}

func convert(messages []topics.Message, subKey string, format func(topics.Message, string) object) []object {
	all := make([]object, len(messages))
	for i, m := range messages {
		all[i] = format(m, subKey)
	}
	return all
}

// attributes returns the fields that all formats share.
func attributes(m topics.Message, layout string) object {
	expiration, received := cmp.Or(m.Expiration, reportedExpiration), m.Received.UTC()
	out := object{
		"msg_id": idOf(m), "topic_name": strings.ToLower(m.Topic), "priority": m.Rank(), "expiration": expiration,
		"pub_time_iso": cmp.Or(m.PubTime, received.Format(layout)), "recv_time_iso": received.Format(layout),
		"expiration_time_iso": received.Add(time.Duration(expiration) * time.Second).Format(layout),
	}
	addIfSet(out, map[string]string{"correl_id": m.CorrelID, "in_reply_to": m.InReplyTo, "ext_client_id": m.ExtClientID})
	return out
}

func addIfSet(to object, fields map[string]string) {
	for name, value := range fields {
		if value != "" {
			to[name] = value
		}
	}
}

// envelope is a message as the REST API of Zato 4.1 returns it. Text that is valid JSON is returned parsed.
func envelope(m topics.Message, subKey string) object {
	text, data, meta := serialized(m), m.Body, attributes(m, isoLayout)
	if raw := []byte(text); data[0] == '"' && library.CheckDepth(raw, 0) == nil && json.Valid(raw) {
		data = raw
	}
	published, ok := parseTime(m.PubTime)
	if !ok {
		published = m.Received
	}
	meta["size"], meta["sub_key"] = size(text), subKey
	meta["time_since_pub"], meta["time_since_recv"] = timedelta(time.Since(published)), timedelta(time.Since(m.Received))
	return object{"data": data, "meta": meta}
}

// record is a message as Zato 4.1 pushes it and returns it to services.
func record(m topics.Message) object {
	text, out := serialized(m), attributes(m, isoLayout)
	out["data"], out["data_size"], out["data_preview"] = text, size(text), fmt.Sprintf("%.*s", previewLength, text)
	out["data_class"], out["sequence_id"] = m.DataClass, m.Seq
	addIfSet(out, map[string]string{"publisher": m.Publisher, "cid": m.CID})
	return out
}

// recordV3 is a message as Zato 3 returns it.
func recordV3(m topics.Message, subKey string) object {
	text, out := serialized(m), attributes(m, isoLayoutV3)
	out["data"], out["size"], out["sub_key"], out["topic_name"] = text, size(text), subKey, m.Topic
	out["mime_type"], out["delivery_count"] = "application/json", 0
	return out
}

// size counts characters, as Python does.
func size(text string) int { return utf8.RuneCountInString(text) }

// serialized returns a message's data as Zato stores it: text unchanged, and other values as Python's
// json.dumps formats them.
func serialized(m topics.Message) string {
	var text string
	if m.Body[0] == '"' && json.Unmarshal(m.Body, &text) == nil {
		return text
	}
	var out strings.Builder
	var quoted, escaped bool
	for _, r := range string(m.Body) {
		switch {
		case r > unicode.MaxASCII:
			for _, unit := range utf16.AppendRune(nil, r) {
				fmt.Fprintf(&out, `\u%04x`, unit)
			}
		case !quoted && unicode.IsSpace(r):
		case !quoted && (r == ',' || r == ':'):
			out.WriteString(string(r) + " ")
		default:
			out.WriteRune(r)
		}
		quoted, escaped = quoted != (r == '"' && !escaped), r == '\\' && !escaped
	}
	return out.String()
}

// parseTime reads an ISO 8601 timestamp. One without an offset is in UTC.
func parseTime(text string) (time.Time, bool) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04:05Z0700", "2006-01-02T15:04", time.DateOnly} {
		if t, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil && len(text) < 64 {
			return t, true
		}
	}
	return time.Time{}, false
}

// timedelta formats a duration as Python does. A negative one becomes zero.
func timedelta(d time.Duration) string {
	const day = 24 * time.Hour
	d = max(d, 0)
	clock := fmt.Sprintf("%d:%02d:%02d.%06d", d%day/time.Hour, d%time.Hour/time.Minute, d%time.Minute/time.Second, d%time.Second/time.Microsecond)
	switch days := d / day; days {
	case 0:
		return clock
	case 1:
		return "1 day, " + clock
	default:
		return fmt.Sprintf("%d days, %s", days, clock)
	}
}
