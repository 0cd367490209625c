// Package smb is the connector for Windows and Samba shares (SMB 2 and 3). Its operations and its
// channels are those of node/internal/connector/file. It supports neither DFS nor Kerberos.
package smb

import (
	"cmp"
	"context"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const defaultPort = 445

// Connector opens connections of type smb.
type Connector struct {
	Spool *service.Spool // stores downloads; nil means the system's temporary directory
}

// Type implements [connector.Connector].
func (Connector) Type() string { return "smb" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "file" }

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation { return file.Operations() }

// Open implements [connector.Connector].
func (c Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	l := &link{spec: spec, settings: connector.SettingsOf[settings](spec.Settings), host: h, address: connector.Address(spec, defaultPort, defaultPort)}
	l.Shared = remote.Shared[*session]{Name: h.Name(), Timeout: spec.Timeout.Std(), Login: l.connect}
	l.downloads.Spool = c.Spool
	l.downloads.Origin = "smb://" + l.address + "/" + l.settings.Share + "/" + l.settings.root()
	rules := spec.Upload
	rules.TemporaryName = cmp.Or(rules.TemporaryName, "{random}.part") // Samba marks dot files as hidden, also after a rename
	l.uploads = file.NewUploads(rules)
	return l, nil
}

// link shares one SMB session among all operations.
type link struct {
	remote.Shared[*session]
	spec     *odb.OutgoingSpec
	settings *settings
	host     connector.Host
	address  string

	downloads file.Downloads
	uploads   file.Uploads
}

var _ file.Uploader = (*link)(nil)

// do runs an operation on the open connection; see [session.run].
func (l *link) do(ctx context.Context, op func(*session) error) error {
	s, err := l.Get(ctx)
	if err != nil {
		return err
	}
	return s.run(ctx, new(remote.Progress), func() error { return op(s) })
}

// Ping implements [connector.Link].
func (l *link) Ping(ctx context.Context) error { return l.do(ctx, (*session).checkRoot) }

// Downloads implements [file.Remote].
func (l *link) Downloads() *file.Downloads { return &l.downloads }

// Uploads implements [file.Uploader].
func (l *link) Uploads() *file.Uploads { return &l.uploads }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	return file.Receive(ctx, l, l.host.Node(), channel)
}

// SingleConsumer implements [connector.Singleton]. A rename applies to an open handle, so two nodes
// could both succeed in claiming a file.
func (*link) SingleConsumer(*odb.ChannelSpec) bool { return true }
