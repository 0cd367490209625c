package app

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/wire/alertapi"
)

// alertList parses IDs with the suffixes ~ (muted) and ! (acknowledged); ? marks an incomplete list.
func alertList(text string) (list alertapi.Alerts) {
	for word := range strings.FieldsSeq(text) {
		alert := alertapi.Alert{ID: word[:1]}
		switch word[len(word)-1] {
		case '?':
			list.Warning = "the ODB is unavailable"
			continue
		case '~':
			alert.MutedUntil = time.Unix(1, 0)
		case '!':
			alert.AcknowledgedBy = "admin"
		}
		list.Items = append(list.Items, alert)
	}
	return list
}

func TestIncidentTracker(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ lists, want string }{
		"once, and once on recovery":    {",a,a,a b,b,,", ",+a,,+b,-a,-b,"},
		"open at the start":             {"a,a,", ",,-a"},
		"muted throughout":              {",a~,a~,", ",,,"},
		"the mute expires":              {",a~,a,", ",,+a,-a"},
		"muted after the notification":  {",a,a~,a,a~,", ",+a,,,,"},
		"acknowledged before the check": {",a!,", ",,-a"},
		"incomplete list":               {",a,?,? b,a b,", ",+a,,+b,,-a-b"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var tracker incidentTracker
			var got []string
			for list := range strings.SplitSeq(c.lists, ",") {
				fired, resolved := tracker.update(alertList(list))
				var news strings.Builder
				for _, alert := range fired {
					news.WriteString("+" + alert.ID)
				}
				for _, alert := range resolved {
					news.WriteString("-" + alert.ID)
				}
				got = append(got, news.String())
			}
			if strings.Join(got, ",") != c.want {
				t.Errorf("got %q, want %q", strings.Join(got, ","), c.want)
			}
		})
	}
}
