// Package imap is the connector for mailboxes: outgoing definitions of type imap, and the source
// of channels with the transport imap. Package mail parses the messages.
package imap

import (
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/library/nodemessage"
	"signalbox.internal/odb"
)

// Connector opens IMAP connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "imap" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "imap" }

// Descriptor implements [connector.Describer]. A delivery retains the original message, so that
// a dead letter contains the attachments.
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{Input: mail.Input, Messages: []nodemessage.Message{nodemessage.Describe("imap", mail.Message{})}}
}

// Operations implements [connector.Connector]. Each one uses a session of its own.
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		fetchOp: connector.Do(fetchOp, effect.Reads, "Returns one page of the mail in a folder, without marking it as read.", fetchPage),
		markOp:  connector.Do(markOp, effect.Writes|effect.Idempotent, "Marks mail as read, or deletes it.", mark),
	}
}

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	l := &link{spec: spec, host: h, address: connector.Address(spec, 143, 993)}
	if spec.TLS.Mode != odb.TLSNone {
		if _, err := connector.TLSConfig(h, spec, l.address); err != nil {
			return nil, err
		}
	}
	return l, nil
}

type link struct {
	spec    *odb.OutgoingSpec
	host    connector.Host
	address string

	sources     openSources
	loginFailed atomic.Bool // the result of the last attempt

	// unsettled holds the verdicts that could not be applied, by channel and message ID. Without
	// it, a full mailbox would make the service process the same mail at every reconnect.
	unsettled sync.Map
	// unreadable holds the [fetchFailures] of the mail that last failed, by channel ID.
	unreadable sync.Map
	// denials holds the last [denial], and flags the last stored [flagRecord], by channel ID.
	denials, flags sync.Map
}

// Close implements [connector.Link].
func (*link) Close() error { return nil }

// SingleConsumer implements [connector.Singleton]. IMAP cannot reserve a message for one client.
func (*link) SingleConsumer(*odb.ChannelSpec) bool { return true }
