package datadir

// RenewLocalToken stores a fresh [LocalToken] and returns the token that is valid from now on. That
// is the existing one, if there is one, when retain is set or the file cannot be written.
func (f *Folder) RenewLocalToken(fresh string, retain bool) string {
	if old := Token(f.dir, LocalToken); old != "" && retain {
		return old
	}
	content := []byte(fresh + "\n")
	if f.Write(LocalToken, content) != nil {
		if old := Token(f.dir, LocalToken); old != "" {
			return old
		}
		f.Keep(LocalToken, content)
	}
	return fresh
}
