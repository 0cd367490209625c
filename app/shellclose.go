package app

import (
	"net/http"
	"slices"

	"signalbox.internal/app/problem"
)

// ShellUnsaved is the page's report of whether closing the window would lose input.
type ShellUnsaved struct {
	Unsaved bool `json:"unsaved"`
}

// MayClose reports whether the window may close now. If input would be lost, the page asks the user, and
// quit is called when the user agrees. A page that has not even fetched the previous question is
// unresponsive, and does not prevent a second attempt.
func (a *App) MayClose(quit func()) bool {
	s := a.shell
	if s == nil {
		return true
	}
	s.mu.Lock()
	unresponsive := slices.ContainsFunc(s.inbox, func(e ShellEvent) bool { return e.Type == ShellClose })
	allowed := !s.unsaved || s.closing || unresponsive
	if !allowed {
		s.quit = quit
	}
	s.mu.Unlock()
	if !allowed {
		s.tell(ShellEvent{Type: ShellClose})
	}
	return allowed
}

func (s *shell) putUnsaved(r *http.Request) (any, error) {
	in, err := problem.Decode[ShellUnsaved](r)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved = in.Unsaved
	return nil, nil //nolint:nilnil // 204
}

// confirmClose closes the window if MayClose has asked.
func (s *shell) confirmClose(*http.Request) (any, error) {
	s.mu.Lock()
	quit := s.quit
	s.closing = quit != nil
	s.mu.Unlock()
	if quit != nil {
		quit()
	}
	return nil, nil //nolint:nilnil // 204
}
