package start

import (
	"bytes"
	"io"
	"log/slog"
	"os/signal"
	"syscall"
	"time"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/logwriter"
	"signalbox.internal/node/internal/platform/winservice"
	"signalbox.internal/node/systemd"
)

// lastLines is how long the end of a process waits for its last lines to be read.
const lastLines = time.Second

// logger returns the log of a node, or of what runs several, in the form that its
// settings say. From the first call on nothing that this process says on standard
// error waits for whoever reads it.
func (a *app) logger(cfg config.Config) *slog.Logger {
	form := logForm(cfg, systemd.IsJournal(a.Env.Stderr, a.Getenv("JOURNAL_STREAM")))
	if a.log == nil {
		signal.Ignore(syscall.SIGPIPE) // a reader that has gone must not end a node
		a.log = logwriter.Open(logwriter.Config{Out: a.Env.Stderr, Lost: func(n int64) []byte {
			var line bytes.Buffer
			form(&line).Warn("log lines dropped: output is not being read fast enough", "component", "log", "lines", n)
			return line.Bytes()
		}})
		a.Err.Redirect(a.log)
		a.AtEnd = func() { a.log.Close(lastLines) }
	}
	return form(a.log)
}

// logFormat returns the log_format setting, or its variable if the settings are invalid.
func (a *app) logFormat() string {
	if cfg, _, err := config.Load(a.NodeDir(), a.Env.LookupEnv, nil); err == nil {
		return cfg.LogFormat
	}
	return a.Getenv("SIGNALBOX_LOG_FORMAT")
}

// logPlace says where administrators find what a node of this process logs.
func (a *app) logPlace() string {
	if systemd.IsJournal(a.Env.Stderr, a.Getenv("JOURNAL_STREAM")) {
		return "in the journal on its host: journalctl -u signalbox"
	}
	if a.inWindowsService() {
		return "on its host, in " + winservice.LogPath(a.NodeDir())
	}
	if command.IsTerminal(a.Env.Stderr) {
		return "in the terminal where it was started"
	}
	return "in its standard error output"
}

// logForm makes loggers that write as the settings say, to the journal in its form.
func logForm(cfg config.Config, journal bool) func(io.Writer) *slog.Logger {
	if !journal {
		return func(w io.Writer) *slog.Logger { return command.NewLogger(w, cfg.LogLevel, cfg.LogFormat) }
	}
	var form func(io.Writer, *slog.HandlerOptions) slog.Handler // nil: text
	if cfg.LogFormat == "json" {
		form = func(w io.Writer, o *slog.HandlerOptions) slog.Handler { return slog.NewJSONHandler(w, o) }
	}
	return func(w io.Writer) *slog.Logger {
		return slog.New(systemd.NewJournal(w, slog.HandlerOptions{Level: command.LogLevel(cfg.LogLevel)}, form))
	}
}
