package command

import "signalbox.internal/node/cli/screen"

// WriteExport writes an exported table like [App.WriteAnswer]. On a terminal, its control
// characters are made visible.
func (a *App) WriteExport(table []byte) error {
	if IsTerminal(a.Env.Stdout) {
		table = []byte(screen.CleanText(string(table)))
	}
	return a.WriteAnswer(table)
}
