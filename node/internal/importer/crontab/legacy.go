package crontab

import (
	"path"
	"slices"
	"strings"
)

// This file reproduces how earlier releases named jobs, so that their jobs are recognized.
// Its results must not change.

var legacyWrappers = []string{
	"{", "(", "!", "exec", "nice", "ionice", "nohup", "sudo", "env", "time", "timeout", "chronic", "setsid", "run-parts",
	"sh", "bash", "dash", "python", "python3", "perl", "php", "ruby", "node",
}

// legacyProgram is the word that earlier releases took for the program of a command.
func legacyProgram(command string) string {
	for part := range strings.FieldsFuncSeq(command, func(r rune) bool { return strings.ContainsRune(";&|", r) }) {
		for word := range strings.FieldsSeq(part) {
			word = strings.Trim(word, `"'`)
			name := path.Base(word)
			option := strings.HasPrefix(word, "-") || strings.Trim(word, "0123456789") == ""
			if option || slices.Contains(legacyWrappers, name) || setting.MatchString(word) {
				continue
			}
			if slices.Contains([]string{"cd", "test", "[", ".", "source", "export", "true", "umask", "sleep", "command"}, name) {
				break
			}
			return name
		}
	}
	return ""
}
