//go:build !unix

package upgrade

import (
	"context"
	"errors"
	"os"
	"syscall"
	"time"

	"signalbox.internal/node/wire/upgradeapi"
)

// canHandOver is false where a process cannot give its sockets to another program.
const canHandOver = false

type (
	successor   struct{}
	predecessor struct{}
)

func (p *Process) launch(upgradeapi.Upgrade) (*successor, error) { return nil, errors.ErrUnsupported }
func (p *Process) inherit(string) error                          { return errors.ErrUnsupported }
func keepOpen(syscall.Conn, string) (*os.File, error)            { return nil, errors.ErrUnsupported }

func (*successor) pid() int                                       { return 0 }
func (*successor) takesOver(context.Context, time.Duration) error { return errors.ErrUnsupported }
func (*successor) status() string                                 { return "" }
func (*successor) kill()                                          {}
func (*successor) follow(context.Context) error                   { return errors.ErrUnsupported }
func (*predecessor) failed(error)                                 {}
func (*predecessor) accepts(context.Context) error                { return errors.ErrUnsupported }
func (*predecessor) replaced()                                    {}

// Stderr returns own, because no process inherits a node on this platform.
func Stderr(own *os.File, _ func(string) (string, bool)) *os.File { return own }
