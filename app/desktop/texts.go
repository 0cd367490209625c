package desktop

import (
	"html"
	"runtime"
	"strconv"
	"strings"

	"signalbox.internal/frontend/api"
	"signalbox.internal/odb/textlimit"
)

// english are the texts of the window before its page has said them in its own language;
// the same stand in the page's catalogue.
func english() map[string]string {
	return map[string]string{
		"window.file":     "File",
		"window.add":      "Add a cluster…",
		"window.open":     "Open files…",
		"window.folder":   "Open a folder…",
		"window.settings": "Preferences…",
		"window.quit":     "Quit",
		"window.view":     "View",
		"window.find":     "Find anything…",
		"window.switch":   "Switch cluster…",
		"window.home":     "All clusters",
		"window.back":     "Back",
		"window.forward":  "Forward",
		"window.reload":   "Reload",
		"window.larger":   "Zoom in",
		"window.smaller":  "Zoom out",
		"window.normal":   "Actual size",
		"window.full":     "Full screen",
		"window.copyLink": "Copy a link to this screen",
		"window.help":     "Help",
		"window.keys":     "Keyboard shortcuts",
		"window.about":    "About Signalbox",
		"window.down":     "{name} is not responding",
		"window.downMany": "{n} clusters are not responding",
		"window.back1":    "{name} has recovered",
		"window.backMany": "{n} clusters have recovered",

		"window.fired":        "Alert on {name}",
		"window.firedMany":    "{n} alerts on {name}",
		"window.resolved":     "Alert resolved on {name}",
		"window.resolvedMany": "{n} alerts resolved on {name}",
		"window.todo":         "New to-do item on {name}",
		"window.todoMany":     "{n} new to-do items on {name}",
	}
}

// text returns a text in the page's language.
func (s settings) text(key string) string {
	if t := s.Texts[key]; t != "" {
		return t
	}
	return english()[key]
}

// message is the text of an alert: its head and what is below.
func (s settings) message(one, many string, clusters []api.Cluster) (title, body string) {
	if len(clusters) == 1 {
		title = strings.ReplaceAll(s.text(one), "{name}", clusters[0].Name)
		return title, plain(clusters[0].Why)
	}
	var names []string
	for _, c := range clusters {
		names = append(names, c.Name)
	}
	return strings.ReplaceAll(s.text(many), "{n}", strconv.Itoa(len(clusters))), plain(strings.Join(names, ", "))
}

// plain escapes what a notification of Linux would take for markup.
func plain(s string) string {
	s = textlimit.Runes(s, 300)
	if runtime.GOOS == "linux" {
		return html.EscapeString(s)
	}
	return s
}
