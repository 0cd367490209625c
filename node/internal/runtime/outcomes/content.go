package outcomes

import (
	"cmp"
	"context"
	"regexp"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// omittedWrites replaces the list of writes in a warning, because it has their values.
const omittedWrites = "…"

// quotedWrites matches the stored warnings of all releases; see [listWrites].
var quotedWrites = regexp.MustCompile(`(?s)^(.*?(?:not yet matched:|may have omitted:|starting with) )(.*)(\. (?:Settle it|Releasing) .*)$`)

// cutWrites splits a warning around its list of writes. All of an unknown warning counts as that list.
func cutWrites(warning string) (before, writes, after string) {
	if parts := quotedWrites.FindStringSubmatch(warning); parts != nil {
		return parts[1], parts[2], parts[3]
	}
	return "", warning, ""
}

// extractWrites moves the list of writes from the warning to the confidential part.
func (d *details) extractWrites() {
	for _, warning := range []*string{&d.Later, &d.Held} { // Held has precedence
		if *warning == "" {
			continue
		}
		before, writes, after := cutWrites(*warning)
		if writes != omittedWrites {
			d.Writes = writes
		}
		*warning = before + omittedWrites + after
	}
}

// hidesValues reports whether a channel's settings hide written values. A value has no field name, and
// can be computed from any field, so every redaction hides it.
func (s *Store) hidesValues(channel string) bool {
	rule := s.cfg.ContentRule(channel)
	return rule.Hidden || len(rule.Redact) > 0
}

// setContentRule notes on d whether the message's settings allow storing content.
func (s *Store) setContentRule(d *details, root *service.Call) {
	channel := ""
	if e := root.Exchange; e != nil {
		channel = cmp.Or(e.Channel, e.StartedBy)
	}
	d.Channel = s.channelID(channel)
	d.Hidden = s.hidesValues(channel)
}

// setValue adds a written value to d. Its text is stored only if the message's settings allow that.
func (t *Tracker) setValue(d *details, to service.DeviceWrite) {
	s := t.store
	t.store.setContentRule(d, t.root)
	d.Value = digest(string(to.Value))
	if !d.Hidden {
		d.Text = textlimit.Bytes(s.cfg.Secrets.Mask(to.Text), maxSource)
	}
}

// channelName returns the current name of a channel, or "" if there is none with the ID.
func (s *Store) channelName(id string) string {
	snap := s.snapshot.Load()
	if snap == nil || id == "" {
		return ""
	}
	for _, channel := range snap.List("channel") {
		if channel.ID == id {
			return channel.Name
		}
	}
	return ""
}

// show is [Store.describe] with the business keys and, if p grants them, the written values.
func (s *Store) show(ctx context.Context, o odb.Once, p content.Permission) outcomeapi.OnceRecord {
	r := s.describe(o)
	if result, _ := s.decryptResult(ctx, o); result != nil { //nolint:errcheck // then it has no warning
		r.Warning, r.Cause = resultWarning(result)
	}
	d := detailsOf(o)
	s.decrypt(ctx, &d)
	d.extractWrites()
	mask := s.cfg.Secrets.Mask
	for _, k := range d.Keys {
		r.Keys = append(r.Keys, api.BusinessKey{Name: k.Name, Value: mask(k.Value)})
	}
	switch {
	case d.Encrypted != nil:
		r.Withheld = outcomeapi.WithheldKey
	case !isWrite(o.Key) && !isEffect(o.Key) && !isClaim(o.Key):
	case d.Hidden || s.hidesValues(s.channelName(d.Channel)):
		r.Withheld = outcomeapi.WithheldSettings
	case isClaim(o.Key) && s.channelName(d.Channel) == "": // the settings of a deleted channel are unknown
		r.Withheld = outcomeapi.WithheldSettings
	case !p.Granted():
		r.Withheld = outcomeapi.WithheldRole
	default:
		r.Value, r.Recipients, r.Subject = mask(d.Text), mask(d.Recipients), mask(d.Subject)
		if before, writes, after := cutWrites(r.Warning); writes == omittedWrites {
			writes = mask(cmp.Or(d.Writes, writes))
			r.Warning = before + writes + after
			if r.Cause != nil && r.Cause.Params[writesParam] != "" {
				r.Cause.Params[writesParam] = writes
			}
		}
	}
	return r
}
