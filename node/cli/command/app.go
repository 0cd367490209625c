// Package command has what all commands share: the process around them, the flags of every
// command, results and errors with their exit codes, questions, completion, and the way to
// the cluster or to a node's folder.
//
// The commands themselves are in the rooms beside it, one for each heading of the help.
package command

import (
	"cmp"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"golang.org/x/term"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/service"
)

// Env is all that a command sees of the process it runs in.
type Env struct {
	Args      []string // without the program's name
	Stdin     io.Reader
	Stdout    io.Writer
	Stderr    io.Writer
	LookupEnv func(string) (string, bool) // nil: no variable is set
	Program   string                      // path by which this process is started again; empty: it is part of another program
	Version   string                      // stamped into release binaries; empty for others
	Services  []service.Module            // compiled into this program, for the nodes that it runs
	// DiscoveryPort is the UDP port of announcements; 0 means the usual one.
	DiscoveryPort int
}

// App is what the commands share: the process around them, the flags that all of
// them take, and where their output goes.
type App struct {
	Env     Env
	Flags   globalFlags
	Out     *screen.Screen // results
	Err     *screen.Screen // progress, questions and errors
	Started bool           // the arguments were accepted
	AtEnd   func()         // runs when all was said, errors too

	ignoredToken sync.Once // see [App.warnOfIgnoredToken]
}

// globalFlags are taken by every command.
type globalFlags struct {
	Output string
	URLs   []string
	Token  string
	Dir    string
	CA     string
}

// NewApp makes what the commands of one run share.
func NewApp(env Env) *App {
	a := &App{Env: env, AtEnd: func() {}}
	a.Out = screen.New(env.Stdout, a.colored(env.Stdout), terminalWidth(env.Stdout))
	a.Err = screen.New(env.Stderr, a.colored(env.Stderr), terminalWidth(env.Stderr))
	return a
}

// Getenv returns a variable of the environment; empty when it is not set.
func (a *App) Getenv(key string) string {
	v, _ := a.Env.LookupEnv(key)
	return v
}

// colored reports whether output to w may have colour: only on a terminal, and
// never with NO_COLOR (https://no-color.org).
func (a *App) colored(w io.Writer) bool {
	return IsTerminal(w) && a.Getenv("NO_COLOR") == "" && a.Getenv("TERM") != "dumb"
}

// IsTerminal reports whether a reader or writer is a terminal.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// terminalWidth returns how many characters a line has; 0 when w is no terminal.
func terminalWidth(w io.Writer) int {
	f, ok := w.(*os.File)
	if !ok {
		return 0
	}
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return width
}

// Version returns the version of this program: that which was stamped into it, that of
// the module when it was built from a module proxy (go install ...@VERSION), else "dev".
func (a *App) Version() string {
	info, _ := debug.ReadBuildInfo()
	return cmp.Or(a.Env.Version, moduleVersion(info), "dev")
}

// moduleVersion returns the version under which a module proxy had the sources; empty
// for a build of a working copy, whose commit "signalbox version" tells.
func moduleVersion(info *debug.BuildInfo) string {
	if info == nil || !strings.HasPrefix(info.Main.Version, "v") {
		return ""
	}
	if slices.ContainsFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == "vcs" }) {
		return ""
	}
	return info.Main.Version
}
