package messagelog

import (
	"encoding/json"
	"errors"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/messageapi"
)

// errHasSecret rejects a trial, whose code could reveal its input by returning it.
var errHasSecret = errors.New("it contains a secret, which undeployed code must not read; use sample input instead")

// masked hides secrets in content for display, and adds the HL7 view. Inputs are stored intact, so that they
// can be resent.
func (l *Log) masked(channel string, m messageapi.MessageContent) messageapi.MessageContent {
	for _, c := range []*messageapi.Content{m.Input, m.Output, m.Metadata, m.Original, m.Corrected} {
		if c == nil {
			continue
		}
		c.Text = l.cfg.Secrets.Mask(c.Text)
		if c.Base64 != nil {
			c.Base64 = []byte(l.cfg.Secrets.Mask(string(c.Base64)))
		}
		c.HL7 = hl7ViewOf(c, l.rules.Load().forChannel(channel).charset, l.cfg.Secrets.Mask)
	}
	return m
}

// containsSecret reports whether a service could read a secret from a message.
func (l *Log) containsSecret(m *connector.Delivery) bool {
	metadata, err := json.Marshal([]any{m.Key, m.Meta, m.Origin})
	return err != nil || l.cfg.Secrets.In(metadata) || l.cfg.Secrets.In(m.Body)
}
