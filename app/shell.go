package app

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/go-chi/chi/v5"

	"signalbox.internal/app/problem"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
)

// Shell is the window around the page. Its methods may be called from any goroutine;
// those that ask the user return when he has answered.
type Shell interface {
	// Info says what the window can do.
	Info() api.ShellInfo
	// PickFiles returns the paths of files or of one folder; none when the user cancels.
	PickFiles(ctx context.Context, p PickFiles) ([]string, error)
	// PickTarget returns the path to save at; empty when the user cancels.
	PickTarget(ctx context.Context, s SaveFile) (string, error)
	// Browse opens an address in the system's browser.
	Browse(url string) error
	// Copy puts a text on the clipboard.
	Copy(text string) error
	// Settings returns what the user has set; SetSettings keeps it.
	Settings() WindowSettings
	SetSettings(s WindowSettings) error
	// SetPage tells how the page is.
	SetPage(p ShellPage) error
	// Alert tells the user that clusters went down or came back.
	Alert(a Alert)
	// Announce notifies the user of a cluster's new and resolved alerts, and of its new to-do items.
	Announce(i Incidents)
	// Resized tells that the page has another size.
	Resized()
	// Loaded tells that the page runs.
	Loaded()
}

const (
	maxInbox = 64
	maxTexts = 200
	maxText  = 200
)

// shell answers below /api/shell, which only a window has.
type shell struct {
	Shell
	app   *App
	files *shellFiles
	saves *shellSaves
	// binaries maps the ID of each binary that the user has chosen to its path.
	binaries sync.Map
	// uploads maps a cluster's ID to the *os.File that is being uploaded to it.
	uploads sync.Map

	mu      sync.Mutex
	inbox   []ShellEvent
	unsaved bool   // closing the window would lose input
	quit    func() // set once the page was told to ask before closing
	closing bool   // the user has agreed to close
}

func newShell(a *App, s Shell) *shell {
	return &shell{Shell: s, app: a, files: newShellFiles(a.cfg.Now), saves: newShellSaves(a.cfg.Now)}
}

// routes adds what only a window has.
func (s *shell) routes(r chi.Router) {
	get, post, put, del := http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete
	for _, rt := range []struct {
		method, path string
		handle       answer
	}{
		{post, "/api/shell/take", s.take},
		{post, "/api/shell/open", s.open},
		{post, "/api/shell/save", s.save},
		{put, "/api/shell/saves/{id}", s.write},
		{post, "/api/shell/saves/{id}", s.finish},
		{del, "/api/shell/saves/{id}", s.drop},
		{post, "/api/shell/download", s.download},
		{post, "/api/shell/choose-binaries", s.chooseBinaries},
		{post, "/api/shell/upload-binaries", s.uploadBinaries},
		{post, "/api/shell/upload-progress", s.uploadProgress},
		{get, "/api/shell/settings", s.getSettings},
		{put, "/api/shell/settings", s.putSettings},
		{put, "/api/shell/page", s.putPage},
		{put, "/api/shell/unsaved", s.putUnsaved},
		{post, "/api/shell/close", s.confirmClose},
		{post, "/api/shell/browse", s.browse},
		{post, "/api/shell/copy", s.copy},
		{post, "/api/shell/resized", s.resized},
		{post, "/api/shell/waiting-rollouts/{id}", s.announceRollout},
		{post, "/api/shell/fault", s.fault},
	} {
		r.Method(rt.method, rt.path, s.app.handle(rt.handle))
	}
	r.Get("/api/shell/files/{id}", s.file)
}

// tell puts an event into the inbox of the page, which takes it when it runs. Of very
// many that nobody takes, the oldest go.
func (s *shell) tell(e ShellEvent) {
	s.mu.Lock()
	s.inbox = append(s.inbox, e)
	if over := len(s.inbox) - maxInbox; over > 0 {
		s.inbox = s.inbox[over:]
		s.app.log.Warn("page event queue is full; dropping oldest event")
	}
	s.mu.Unlock()
	s.app.changes.add(api.ChangeShell, "")
}

func (s *shell) take(*http.Request) (any, error) {
	s.Loaded()
	s.mu.Lock()
	defer s.mu.Unlock()
	out := adminapi.List[ShellEvent]{Items: append([]ShellEvent{}, s.inbox...)}
	s.inbox = nil
	for _, e := range out.Items {
		s.app.log.Debug("event queued for page", "type", e.Type, "command", e.Command)
	}
	return out, nil
}

func (s *shell) getSettings(*http.Request) (any, error) { return s.Settings(), nil }

func (s *shell) putSettings(r *http.Request) (any, error) {
	in, err := problem.Decode[WindowSettings](r)
	if err != nil {
		return nil, err
	}
	switch in.GPU {
	case GPUNever, GPUOnDemand, GPUAlways:
	default:
		var f problem.Faults
		f.Add("/gpu", "must be never, on-demand or always")
		return nil, f.Err()
	}
	return in, s.SetSettings(in)
}

func (s *shell) putPage(r *http.Request) (any, error) {
	in, err := problem.Decode[ShellPage](r)
	if err != nil {
		return nil, err
	}
	var f problem.Faults
	if len(in.Texts) > maxTexts || in.Language != printable(in.Language, maxWord) {
		f.Add("/texts", "must contain at most %d texts, with a short language name", maxTexts)
	}
	for key, text := range in.Texts {
		if text != printable(text, maxText) || key != printable(key, maxWord) || !utf8.ValidString(key) {
			f.Add("/texts/"+printable(key, maxWord), "must be at most %d printable characters", maxText)
		}
	}
	if err := f.Err(); err != nil {
		return nil, err
	}
	return nil, s.SetPage(in)
}

func (s *shell) browse(r *http.Request) (any, error) {
	in, err := problem.Decode[Browse](r)
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(in.URL)
	if err != nil || !isWebAddress(u) {
		var f problem.Faults
		f.Add("/url", "only https:// and http:// URLs can be opened")
		return nil, f.Err()
	}
	return nil, s.Browse(u.String())
}

// isWebAddress says whether u names a site and nobody's credentials.
func isWebAddress(u *url.URL) bool {
	return (u.Scheme == "https" || u.Scheme == "http") && u.Host != "" && u.User == nil
}

func (s *shell) copy(r *http.Request) (any, error) {
	in, err := problem.Decode[CopyText](r)
	if err != nil {
		return nil, err
	}
	return nil, s.Copy(in.Text)
}

func (s *shell) resized(*http.Request) (any, error) {
	s.Resized()
	return nil, nil //nolint:nilnil // 204
}

func (s *shell) fault(r *http.Request) (any, error) {
	in, err := problem.Decode[PageFault](r)
	if err != nil {
		return nil, err
	}
	s.app.reports.page(in)
	return nil, nil //nolint:nilnil // 204
}

// DialogOpen is what a window answers that has a dialog open already.
func DialogOpen() error {
	return problem.Refuse(http.StatusConflict, adminapi.CodeUnavailable, "a file dialog is already open")
}

// Command tells the page that an item of the menu was chosen.
func (a *App) Command(id string) { a.tell(ShellEvent{Type: ShellCommand, Command: id}) }

// OpenLink tells the page that a link was opened: a stranger's text, which the page has
// parsed before anything is done with it.
func (a *App) OpenLink(link string) {
	if len(link) <= maxPaste && utf8.ValidString(link) {
		a.tell(ShellEvent{Type: ShellLink, Link: link})
	}
}

// ShowCluster tells the page that the notification of a cluster was clicked.
func (a *App) ShowCluster(id string) { a.tell(ShellEvent{Type: ShellCluster, Cluster: id}) }

// Drop tells the page that files and folders were dropped on the window. An empty path
// stands for something else, such as a link.
func (a *App) Drop(paths []string) {
	paths = slices.DeleteFunc(paths, func(p string) bool { return p == "" })
	if a.shell != nil && len(paths) > 0 {
		picked := a.shell.files.add(paths)
		a.tell(ShellEvent{Type: ShellDrop, Dropped: &picked})
	}
}

func (a *App) tell(e ShellEvent) {
	if a.shell != nil {
		a.shell.tell(e)
	}
}
