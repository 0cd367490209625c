package sftp

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"sync/atomic"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file/remote"
)

// session is one SSH connection with its SFTP subsystem.
type session struct {
	*remote.Session
	client    *sftp.Client
	root      string       // absolute, unless a drop box does not resolve it
	writeOnly bool         // the folder need not be visible
	listed    atomic.Int64 // bytes of listings received
}

func (l *link) connect(shared *remote.Session) (*session, error) {
	client, err := l.login(shared.Life)
	if err != nil {
		return nil, err
	}
	s := &session{Session: shared, writeOnly: l.spec.Upload.Direct}
	return s, s.start(client, l.spec.SFTP.Folder)
}

// start opens the subsystem and resolves the connection's folder.
func (s *session) start(client *ssh.Client, folder string) error {
	channel, requests, err := client.OpenChannel("session", nil)
	if err == nil {
		go ssh.DiscardRequests(requests)
		go io.Copy(io.Discard, channel.Stderr()) //nolint:errcheck // unread output would block the channel
		var accepted bool
		if accepted, err = channel.SendRequest("subsystem", true, ssh.Marshal(struct{ Name string }{"sftp"})); err == nil && !accepted {
			err = errors.New("the server rejected the request")
		}
	}
	if err == nil {
		p := &pipe{channel: channel, session: s}
		s.client, err = sftp.NewClientPipe(p, p)
	}
	if err != nil {
		return connector.AtStep(connector.StepPermission, fmt.Errorf("start the SFTP subsystem: %w; check that the user may use SFTP", err))
	}
	if folder == "" {
		folder = "."
	}
	if s.root, err = s.client.RealPath(folder); s.writeOnly && unavailable(err) {
		s.root = folder
	} else if err != nil {
		return folderError(folder, err)
	}
	return s.checkRoot()
}

// checkRoot accepts a denial as the response of a drop box.
func (s *session) checkRoot() error {
	_, err := s.rootInfo()
	if s.writeOnly && unavailable(err) {
		return nil
	}
	return err
}

func (s *session) rootInfo() (fs.FileInfo, error) {
	info, err := s.client.Stat(s.root)
	if err == nil && !mayBeFolder(info) {
		err = remote.ErrNotFolder
	}
	switch {
	case err == nil:
		return asFolder{info}, nil
	case s.writeOnly && unavailable(err):
		return nil, err
	}
	return nil, folderError(s.root, err)
}

func folderError(folder string, err error) error {
	remedy := "check sftp.folder"
	if unavailable(err) {
		remedy += ", or set upload.direct=true for a write-only drop box"
	}
	return connector.AtStep(connector.StepPermission, fmt.Errorf("cannot use the folder %s: %s; %s", folder, connector.Redactor{}.Clean(quoted(err).Error()), remedy))
}

// run is [remote.Session.Run], because the library has no contexts.
func (s *session) run(ctx context.Context, own *remote.Progress, op func() error) error {
	return s.Run(ctx, own, func() error { return quoted(op()) })
}

// The types of the packets that carry a status, content and listings.
const (
	packetStatus = 101
	packetData   = 103
	packetName   = 104
)

// pipe is the channel of the subsystem. It records progress, and ends the session on any error.
type pipe struct {
	channel ssh.Channel
	session *session

	header [5]byte // length and type of the current packet
	filled int     // bytes of header
	rest   int64   // bytes of the packet that follow
	offset int64   // of the next byte, after the header
}

// Read implements [io.Reader].
func (p *pipe) Read(buffer []byte) (int, error) {
	n, err := p.channel.Read(buffer)
	if err != nil {
		err = p.lost()
	}
	for data := buffer[:n]; len(data) > 0; {
		if p.rest <= 0 {
			copied := copy(p.header[p.filled:], data)
			if data, p.filled = data[copied:], p.filled+copied; p.filled == len(p.header) {
				p.filled, p.offset, p.rest = 0, 0, int64(binary.BigEndian.Uint32(p.header[:]))-1
			}
			continue
		}
		size := min(p.rest, int64(len(data)))
		const lastCodeByte = 7 // the request's ID and the code have four bytes each
		if at := lastCodeByte - p.offset; p.header[4] == packetStatus && at >= 0 && at < size && data[at] == statusDenied {
			data[at] = statusRenamed
		}
		data, p.rest, p.offset = data[size:], p.rest-size, p.offset+size
		if p.header[4] == packetName {
			p.session.listed.Add(size)
		}
		if p.header[4] == packetName || p.header[4] == packetData {
			p.session.Transfers.Touch()
		}
	}
	return n, err
}

// Write implements [io.Writer].
func (p *pipe) Write(data []byte) (int, error) {
	n, err := p.channel.Write(data)
	if err != nil {
		err = p.lost()
	}
	if len(data) >= 8<<10 { // only content is this large, and the server's window limits it
		p.session.Transfers.Touch()
	}
	return n, err
}

// lost ends the session. Its result replaces the channel's io.EOF, which would pass for the end of a file.
func (p *pipe) lost() error {
	p.session.End(remote.ErrLost)
	return remote.ErrLost
}

// Close implements [io.Closer].
func (p *pipe) Close() error {
	p.session.End(remote.ErrLost)
	return nil
}
