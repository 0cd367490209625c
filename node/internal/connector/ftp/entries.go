package ftp

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/jlaffaye/ftp"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

// truncation matches how servers such as Pure-FTPd report that a listing has reached their limit.
var truncation = regexp.MustCompile(`(?im)^226[- ].*\btruncated\b[^\r\n]*`)

// listText runs a listing command. With [file.ErrIncomplete], it returns what the server has sent.
func (s *session) listText(command func() error) (string, error) {
	replies, text, err := s.tap.record(command)
	switch {
	case text == "" && (code(err) == ftp.StatusFileActionIgnored || denied(err) && strings.Contains(strings.ToLower(err.Error()), "no files")):
		return "", nil // how some servers report an empty folder
	case text == "" && denied(err):
		return "", fs.ErrPermission
	case err != nil:
		return "", err
	case strings.Count(text, "\n") > remote.MaxEntries:
		return "", remote.ErrListing
	}
	if reply := truncation.FindString(replies); reply != "" {
		return text, fmt.Errorf("%w: the server responded %.100q; move old files to other folders, or raise the server's limit", file.ErrIncomplete, s.hidden.Clean(reply))
	}
	return text, nil
}

// entries lists a folder, which is the current one, or the files in it that match an argument.
// If the listing cannot be read, it examines the names that wanted accepts one by one. With
// [file.ErrIncomplete], it returns the entries that it has found.
func (s *session) entries(folder, argument string, wanted func(name string) bool) ([]entry, error) {
	text, err := s.listText(func() error { _, err := s.conn.List(argument); return err })
	if s.retryLIST = unsupported(err) && s.conn.IsTimePreciseInList(); s.retryLIST { // MLSD can be announced without being implemented
		s.link.noMLSD.Store(true)
		s.close(err) // the library chooses the command at the login
		return nil, err
	}
	if unsupported(err) {
		return s.byName(folder, nil, wanted, fmt.Sprintf("the server rejects the command (%v)", s.describe(err)))
	}
	entries, unreadable := parseListing(text, time.Now())
	if len(unreadable) == 0 || argument != "" {
		return entries, err
	}
	entries, failed := s.byName(folder, entries, wanted, fmt.Sprintf("%d lines have an unknown format, such as %.200q", len(unreadable), s.hidden.Clean(unreadable[0])))
	return entries, cmp.Or(failed, err)
}

// byName adds the entries that only NLST shows. why is the reason for using it.
func (s *session) byName(folder string, entries []entry, wanted func(string) bool, why string) ([]entry, error) {
	s.link.fallback.Do(func() { s.link.host.Log().Info("cannot read the server's listing; using NLST", "reason", why) })
	text, incomplete := s.listText(func() error { _, err := s.conn.NameList(""); return err })
	if errors.Is(incomplete, fs.ErrPermission) || code(incomplete) != 0 && !unusable(incomplete) {
		return entries, fmt.Errorf("%w: %s, and NLST fails (%v); enable MLSD or Unix-style listings on the server", file.ErrIncomplete, why, s.describe(incomplete).Error())
	}
	seen := make(map[string]bool, len(entries))
	for _, e := range entries {
		seen[e.name] = true
	}
	for line := range strings.Lines(text) {
		name := path.Base(strings.TrimRight(line, "\r\n")) // some servers send paths
		if seen[name] || !remote.Plain(name) || !wanted(name) {
			continue
		}
		seen[name] = true
		switch e, err := s.examine(folder, name); {
		case err == nil:
			entries = append(entries, e)
		case code(err) != 0 && !unusable(err), errors.Is(err, errLineBreak):
			incomplete = fmt.Errorf("%w: %s, and %.200q is neither a readable file nor a folder; check its permissions", file.ErrIncomplete, why, name)
		default:
			return nil, err
		}
	}
	if err := s.enter(folder); err != nil {
		return nil, err
	}
	return entries, incomplete
}

// examine describes a name in a folder without a listing. It can change the current folder.
func (s *session) examine(folder, name string) (e entry, err error) {
	e.name, name = name, path.Join(folder, s.link.names.decode(name))
	err = s.enter(name) // first, because some servers report a size for folders
	if e.folder, e.link = err == nil, errors.Is(err, fs.ErrPermission); e.folder || e.link {
		return e, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return e, err
	}
	wire, err := s.absolute(name)
	if err != nil {
		return e, err
	}
	if e.size, err = s.conn.FileSize(wire); err != nil && !unsupported(err) {
		return e, err
	}
	if s.conn.IsTimePreciseInList() && s.conn.IsGetTimeSupported() { // otherwise List asks for it
		e.modified, err = s.conn.GetTime(wire)
		return e, err
	}
	return e, nil
}

// entry finds a file in its folder, which is the current one; nil if it is not listed. It lists
// the whole folder only if listing the name finds nothing, as with a link on vsftpd.
func (s *session) entry(folder, wire string) (*entry, error) {
	name, arguments := path.Base(wire), []string{""}
	if !strings.ContainsAny(name, `*?[]{}\`) {
		arguments = []string{"./" + name, ""}
	}
	if strings.HasPrefix(name, ".") {
		arguments = append(arguments, "-a")
	}
	for _, argument := range arguments {
		entries, err := s.entries(folder, argument, func(listed string) bool { return listed == name })
		for _, e := range entries {
			if strings.TrimPrefix(e.name, "./") == name {
				return &e, nil
			}
		}
		if err != nil && (argument == "" || !errors.Is(err, fs.ErrPermission)) {
			return nil, err
		}
	}
	return nil, nil
}

// facts describes a file with MLST.
func (s *session) facts(wire string) (*entry, error) {
	replies, _, err := s.tap.record(func() error { _, err := s.conn.GetEntry(wire); return err })
	if code(err) != 0 || err != nil && s.control.failed {
		return nil, err
	}
	var all []string // the facts can be on several lines
	for line := range strings.Lines(replies) {
		if facts, _, _ := strings.Cut(strings.TrimSpace(line), " "); strings.Contains(facts, "=") {
			all = append(all, strings.TrimPrefix(facts, "250-"))
		}
	}
	if e, ok := parseFacts(strings.Join(all, ";") + "; name"); ok {
		return &e, nil
	}
	return nil, errNoFacts
}

var errNoFacts = errors.New("the response to MLST has neither a type nor a size")
