package odb

import (
	"strconv"
	"strings"
	"unicode"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var pubsubEntry = message.Template{Code: "pubsub_entry", Text: "must have 1 to {max} bytes, without control characters or surrounding spaces"}

// PubSubSpec is a client of the publish/subscribe API: its permissions and the topics that it pulls.
type PubSubSpec struct {
	Enabled     bool     `json:"enabled" title:"Enabled" help:"A disabled client has no access. Its subscriptions keep storing messages." default:"true" class:"site"`
	Security    string   `json:"security" title:"Credential" help:"The HTTP Basic credential that identifies the client. If empty, only services can read its messages." ref:"security" types:"basic" class:"portable"`
	Publish     []string `json:"publish" title:"May publish to" help:"Patterns of topics, ignoring case. * matches within a segment, and ** across segments. Dots and slashes separate segments." example:"orders.*" class:"portable"`
	Subscribe   []string `json:"subscribe" title:"May subscribe to" help:"Patterns of the topics that the client may subscribe itself to." example:"orders.**" class:"portable"`
	Topics      []string `json:"topics" title:"Subscriptions" help:"Topics whose messages are stored until the client pulls them. They need no matching pattern." example:"orders.new" literal:"true" class:"portable"`
	Subscribed  []string `json:"subscribed" title:"Own subscriptions" help:"Topics that the client has subscribed itself to. Each is active only while a pattern in subscribe matches it." literal:"true" advanced:"true" class:"runtime"`
	DenyPublish []string `json:"deny_publish" title:"Must not publish to" help:"Patterns of exceptions from publish. The client receives 403." advanced:"true" class:"portable"`
	MaxMessages int      `json:"max_messages" title:"Max backlog messages" help:"How many messages are stored for each subscription. At the limit, publishers are rejected; nothing is dropped." default:"1000000" min:"1" max:"1000000000" advanced:"true" class:"portable"`
	MaxBytes    Size     `json:"max_bytes" title:"Max backlog size" help:"Total size of the messages of each subscription. At the limit, publishers are rejected; nothing is dropped." default:"2GiB" advanced:"true" class:"portable"`
	Description string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"portable"`

	bindings
}

// Limits of each list in a [PubSubSpec].
const (
	maxPubSubEntries   = 1000
	maxPubSubEntrySize = 200
)

// Validate checks the topics and patterns.
func (s *PubSubSpec) Validate() Faults {
	var f Faults
	check := func(field string, list []string) {
		if len(list) > maxPubSubEntries {
			f.Add(field, "has %d entries, but the limit is %d", len(list), maxPubSubEntries)
			return
		}
		for i, entry := range list {
			if entry == "" || len(entry) > maxPubSubEntrySize || entry != strings.TrimSpace(entry) || strings.ContainsFunc(entry, unicode.IsControl) {
				f.Report(field+"/"+strconv.Itoa(i), pubsubEntry.New("max", strconv.Itoa(maxPubSubEntrySize)))
			}
		}
	}
	check("/publish", s.Publish)
	check("/subscribe", s.Subscribe)
	check("/topics", s.Topics)
	check("/subscribed", s.Subscribed)
	check("/deny_publish", s.DenyPublish)
	if s.MaxBytes == 0 {
		f.Report("/max_bytes", invalid.Positive.New())
	}
	return f
}

// Claims makes a credential identify at most one client.
func (s *PubSubSpec) Claims() []string {
	if s.Security == "" {
		return nil
	}
	return []string{"uses the credential " + s.Security}
}
