package upgrade

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

const (
	operation   = "upgrade"
	checkTime   = 15 * time.Second // for the new program to answer a question
	usualReady  = 30 * time.Second
	longestWait = 10 * time.Minute
	maxReason   = 1000 // bytes of a binary's error message
)

// TryFlag asks a program, beside the arguments of the node that runs, whether it could go
// on with that node. It starts nothing, reads a [Question] and answers an [Answer].
const TryFlag = "try"

// Question is what a program must know to say whether it could go on with a node.
type Question struct {
	ODB string `json:"odb"` // the DSN in use
	// Running is the path of the binary that a cluster upgrade would roll back to. Earlier releases
	// omit it.
	Running string `json:"running,omitempty"`
}

// Answer is what a program says that could.
type Answer struct {
	Migrations []string `json:"migrations"` // that it will make, by name
	// RestoresStderr means that the binary calls [Stderr], so its standard error may be a pipe that
	// closes after the handover.
	RestoresStderr bool `json:"restores_stderr,omitempty"`
}

// Begin looks at the program of in.File and has the node make room for it. The error says
// what speaks against it; then nothing has changed.
func (p *Process) Begin(ctx context.Context, in upgradeapi.BeginUpgrade, q Question) (upgradeapi.Upgrade, error) {
	if err := p.able(); err != nil {
		return upgradeapi.Upgrade{}, err
	}
	within := cmp.Or(time.Duration(in.TimeoutSeconds)*time.Second, usualReady)
	var faults odb.Faults
	if !filepath.IsAbs(in.File) {
		faults.Add("/file", "must be an absolute path")
	}
	if within < time.Second || within > longestWait {
		faults.Add("/timeout_seconds", "is %d; expected 1 to %d", in.TimeoutSeconds, int(longestWait.Seconds()))
	}
	if in.WorkTimeoutSeconds < 0 || in.WorkTimeoutSeconds > maxWorkSeconds {
		faults.Add("/work_timeout_seconds", "is %d; expected 1 to %d", in.WorkTimeoutSeconds, maxWorkSeconds)
	}
	if err := faults.Err(operation, ""); err != nil {
		return upgradeapi.Upgrade{}, err
	}
	next := upgradeapi.Upgrade{State: upgradeapi.UpgradeLeaving, File: in.File, From: p.cfg.Version, Begun: time.Now()}
	if !in.Interrupt {
		next.WorkTimeoutSeconds = cmp.Or(in.WorkTimeoutSeconds, defaultWorkSeconds)
	}
	file, err := fileOf(in.File)
	if err == nil {
		file.restoresStderr, err = p.look(ctx, &next, q)
	}
	if err == nil {
		err = file.unchanged()
	}
	if err != nil {
		return upgradeapi.Upgrade{}, odb.Errorf(odb.Conflict, operation, "", "%w; nothing was changed", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.before != nil || !p.state.Over() {
		return upgradeapi.Upgrade{}, odb.Errorf(odb.Conflict, operation, "", "another upgrade is in progress")
	}
	next.Next = p.comes(in.File)
	p.state, p.program, p.within = next, file, within
	p.sockets.setUpgrading(true)
	p.wanted <- struct{}{}
	return next, nil
}

// able says why this process cannot hand its node to another program.
func (p *Process) able() error {
	refuse := func(why string) error { return odb.Errorf(odb.Conflict, operation, "", "%s", why) }
	switch {
	case p == nil:
		return refuse("the node is embedded in another application and cannot be upgraded separately")
	case !canHandOver:
		return refuse("on " + runtime.GOOS + " a process cannot hand its ports over to another; stop the node and replace the binary")
	case os.Getpid() == 1:
		return refuse("the node is the first process in a container, so its binary comes from the image; start a container from the new image")
	}
	return nil
}

// program is a file that was looked at.
type program struct {
	path string
	info os.FileInfo

	restoresStderr bool // see Answer
}

func fileOf(path string) (program, error) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return program{}, fmt.Errorf("the node cannot find %s; a systemd service cannot see home directories and has a private /tmp, so put the binary in a directory such as /usr/local/bin", path)
	case err != nil:
		return program{}, err
	case !info.Mode().IsRegular():
		return program{}, fmt.Errorf("%s is not a regular file", path)
	}
	return program{path: path, info: info}, nil
}

// unchanged fails when the file is another one by now, or was written to.
func (f program) unchanged() error {
	now, err := os.Stat(f.path)
	if err != nil || !os.SameFile(f.info, now) || !now.ModTime().Equal(f.info.ModTime()) || now.Size() != f.info.Size() {
		return fmt.Errorf("%s was replaced while it was being checked; try again when it is no longer changing", f.path)
	}
	return nil
}

// description is the output of the version command.
type description struct {
	Version  string `json:"version"`
	Platform string `json:"platform"`
	Schema   int    `json:"odb_schema"`
}

// describe runs a binary to check that it is a signalbox binary for this platform.
func (p *Process) describe(ctx context.Context, file string) (about description, err error) {
	here := runtime.GOOS + "/" + runtime.GOARCH
	out, err := p.ask(ctx, file, nil, "version", "-o", "json")
	switch {
	case errors.Is(err, fs.ErrPermission):
		return about, fmt.Errorf("the node cannot run %s: it needs read and execute permission, and its file system must not be mounted with noexec", file)
	case errors.Is(err, errNotStarted):
		return about, fmt.Errorf("%s is not an executable for this platform (%s): %w", file, here, err)
	case errors.Is(err, context.DeadlineExceeded):
		return about, fmt.Errorf("%s did not report its version: %w", file, err)
	case err != nil:
		return about, fmt.Errorf("%s is not a signalbox binary, or is broken: it did not report its version: %w", file, err)
	case json.Unmarshal(out, &about) != nil || about.Version == "" || about.Schema == 0:
		return about, fmt.Errorf("%s is not a signalbox binary: it did not report its version", file)
	case about.Platform != here:
		return about, fmt.Errorf("%s is built for %s, but this host is %s", file, about.Platform, here)
	}
	return about, nil
}

// look asks the binary of u for its version and whether it could take over, and completes u.
func (p *Process) look(ctx context.Context, u *upgradeapi.Upgrade, q Question) (restoresStderr bool, err error) {
	about, err := p.describe(ctx, u.File)
	if err != nil {
		return false, err
	}
	u.To = about.Version
	question, err := json.Marshal(q)
	if err != nil {
		return false, err
	}
	out, err := p.ask(ctx, u.File, question, append(slices.Clip(p.cfg.Args), "--"+TryFlag)...)
	var a Answer
	if err == nil {
		err = json.Unmarshal(out, &a)
	}
	if err != nil {
		return false, fmt.Errorf("signalbox %s cannot take over this node: %w", u.To, err)
	}
	u.Migrations = a.Migrations
	return a.RestoresStderr, nil
}

var errNotStarted = errors.New("it cannot be started")

// ask runs the program with arguments, and returns what it writes. The error has what it
// says went wrong.
func (p *Process) ask(ctx context.Context, file string, in []byte, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, file, args...)
	cmd.Env, cmd.WaitDelay = p.environ(), time.Second
	out, said := &limited{most: 1 << 20}, new(binstore.Output)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(in), out, said
	err := cmd.Start()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNotStarted, err)
	}
	err = cmd.Wait()
	if ctx.Err() != nil {
		return nil, fmt.Errorf("it did not respond within %s: %w%s", checkTime, ctx.Err(), said.Explain(""))
	}
	if err == nil {
		return out.Bytes(), nil
	}
	if _, why, ok := strings.Cut("\n"+said.String(), "\n"+api.TextCommandFailed+" "); ok {
		why, _, _ = strings.Cut(why, "\n")
		return nil, errors.New(textlimit.Bytes(redact.Text(why), maxReason))
	}
	return nil, errors.New(said.Explain(err.Error()))
}

// limited keeps the first bytes that are written to it.
type limited struct {
	bytes.Buffer
	most int
}

// Write implements io.Writer.
func (l *limited) Write(b []byte) (int, error) {
	if l.Len() < l.most {
		_, _ = l.Buffer.Write(b[:min(len(b), l.most-l.Len())]) // it never fails
	}
	return len(b), nil
}

// environ is the environment of this process without what concerns it alone.
func (p *Process) environ() []string {
	var out []string
	for _, pair := range p.cfg.Environ {
		name, _, _ := strings.Cut(pair, "=")
		if name != Env && name != "WATCHDOG_PID" {
			out = append(out, pair)
		}
	}
	return out
}

// comes says what runs when the node is started the next time.
func (p *Process) comes(file string) upgradeapi.ProgramToCome {
	next := upgradeapi.ProgramToCome{Program: cmp.Or(p.state.Next.Program, p.cfg.Program)}
	switch {
	case p.cfg.Manager != nil:
		next.Manager = "systemd"
	case p.cfg.Supervised:
		next.Manager = "supervisor"
	}
	next.Same = sameFile(next.Program, file)
	return next
}

// sameFile reports whether two files have the same content.
func sameFile(a, b string) bool {
	one, err := os.Open(a)
	if err != nil {
		return false
	}
	defer one.Close() //nolint:errcheck // only read
	other, err := os.Open(b)
	if err != nil {
		return false
	}
	defer other.Close() //nolint:errcheck // only read
	left, right := make([]byte, 1<<20), make([]byte, 1<<20)
	for {
		n, err := io.ReadFull(one, left)
		m, otherErr := io.ReadFull(other, right)
		if !bytes.Equal(left[:n], right[:m]) {
			return false
		}
		if err != nil || otherErr != nil {
			return err != nil && otherErr != nil
		}
	}
}
