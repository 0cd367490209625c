package consumer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/odb"
)

type listenSettings string

func (s listenSettings) ListenAddress() string { return string(s) }

func TestOlderChannelRetainsItsAddress(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		channels []string // oldest first: the address and the nodes
		want     string   // the position of each loser, and of the channel that it names
	}{
		"same address":         {[]string{":1 all", ":1 all", ":1 one"}, "1:0 2:0"},
		"wildcard":             {[]string{"127.0.0.1:1 all", ":1 here", "127.0.0.2:1 all"}, "1:0"},
		"other port":           {[]string{":1 all", ":2 all"}, ""},
		"older is not here":    {[]string{":1 elsewhere", ":1 all"}, ""},
		"older is disabled":    {[]string{":1 disabled", ":1 all", ":1 all"}, "2:1"},
		"older can be elected": {[]string{":1 one", ":1 here"}, "1:0"},
	} {
		var byName []odb.Named[*odb.ChannelSpec] // the newest is first
		for i, text := range tc.channels {
			address, nodes, _ := strings.Cut(text, " ")
			spec := &odb.ChannelSpec{Enabled: nodes != "disabled", Nodes: strings.Replace(nodes, "disabled", "all", 1), Settings: listenSettings(address)}
			d := odb.Definition{ID: odb.NewIDAt(time.Unix(int64(i), 0)), Name: fmt.Sprint(i)}
			byName = append([]odb.Named[*odb.ChannelSpec]{{Definition: d, S: spec}}, byName...)
		}
		conflicts := addressConflicts(byName, "here")
		var got []string
		for _, d := range byName {
			if err := conflicts[d.ID]; err != nil {
				_, rest, _ := strings.Cut(err.Error(), "older channel ")
				got = append([]string{d.Name + ":" + rest[:1]}, got...)
			}
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%s: the conflicts are %q, want %q", name, got, tc.want)
		}
	}
}
