package crontab

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// wrapper describes a program that starts another one.
type wrapper struct {
	valued   string // options that take a separate value
	operands int    // arguments between the options and the program
	shell    bool   // -c is followed by a shell command
	inline   string // options that are followed by code instead of a program
	note     string // what the job does differently
}

var wrappers = map[string]wrapper{
	"exec": {}, "command": {}, "nohup": {}, "chronic": {}, "cronic": {}, "setsid": {}, "run-parts": {}, "run-one": {},
	"nice":        {valued: "-n --adjustment"},
	"ionice":      {valued: "-c -n --class --classdata"},
	"env":         {valued: "-u -C --unset --chdir"},
	"time":        {valued: "-f -o --format --output"},
	"systemd-cat": {valued: "-t -p --identifier --priority"},
	"sudo":        {valued: "-u -g -D -p --user --group --chdir"},
	"su":          {valued: "-s -g --shell --group", operands: 1, shell: true},
	"runuser":     {valued: "-u -s -g --user --shell --group", shell: true},
	"timeout":     {valued: "-s -k --signal --kill-after", operands: 1, note: "timeout is omitted; set the job's timeout"},
	"flock": {
		valued: "-w -E --wait --timeout --conflict-exit-code", operands: 1, shell: true,
		note: "flock is omitted; a job never overlaps itself, and jobs that shared the lock need the same group",
	},
	"sh": {valued: "-o", shell: true}, "bash": {valued: "-o", shell: true}, "dash": {valued: "-o", shell: true},
	"zsh": {valued: "-o", shell: true}, "ksh": {valued: "-o", shell: true},
	"python": {valued: "-W -X", inline: "-c"},
	"perl":   {valued: "-I", inline: "-e -E"},
	"php":    {valued: "-c -d", inline: "-r"},
	"ruby":   {valued: "-I -r", inline: "-e"},
	"node":   {valued: "-r", inline: "-e -p"},
}

// utilities take the name of a program as an argument without running it.
var utilities = strings.Fields(`rm cp mv ln chmod chown touch cat ls stat find grep tar gzip rsync scp curl wget git
	pkill pgrep killall pidof echo printf logger mail tee sed awk head tail diff md5sum sha256sum`)

var (
	commandOption = regexp.MustCompile(`^(-[a-z]*c[a-z]*|--command)$`)
	wrapperName   = regexp.MustCompile(`(?i)lock|wrap|run|cron|once|exec|with`)
	programFolder = regexp.MustCompile(`(^|/)(s?bin|scripts?|cronjobs)/`)
)

// unwrap records the command that a wrapper starts. It returns false if name is no wrapper.
func (w *walker) unwrap(name string, args []string, r role) bool {
	known, ok := wrappers[strings.TrimRight(name, "0123456789.")]
	if !ok {
		return w.unwrapUnknown(name, args, r)
	}
	if known.note != "" {
		w.drop(known.note)
	}
	for i := 0; i < len(args); i++ {
		arg := args[i]
		switch {
		case known.shell && commandOption.MatchString(arg) && i+1 < len(args):
			w.parse(args[i+1], r)
			return true
		case slices.Contains(strings.Fields(known.inline), arg):
			return false
		case slices.Contains(strings.Fields(known.valued), arg):
			i++
		case strings.HasPrefix(arg, "-") || setting.MatchString(arg):
		case known.operands > 0:
			known.operands--
		case name == "runuser" && i+1 < len(args) && commandOption.MatchString(args[i+1]): // runuser USER -c COMMAND
		default:
			w.call(args[i:], r)
			return true
		}
	}
	return false
}

// unwrapUnknown treats a program without a service as a wrapper if one of its arguments is
// a program with a service.
func (w *walker) unwrapUnknown(name string, args []string, r role) bool {
	if w.service(name) != "" || slices.Contains(utilities, name) {
		return false
	}
	for i, arg := range args {
		// A folder or data file can have the name of a program.
		runs := func(word string) bool {
			plausible := withoutType(word) != word || path.Ext(word) == ".jar" || programFolder.MatchString(word) || wrapperName.MatchString(name)
			return plausible && w.service(programName(word)) != ""
		}
		words := strings.FieldsFunc(arg, func(r rune) bool { return strings.ContainsRune(" \t;&|", r) })
		if !slices.ContainsFunc(words, runs) {
			continue
		}
		w.drop(name + " is omitted, with any lock or condition that it applies")
		if len(words) > 1 {
			w.parse(arg, r)
		} else {
			w.call(args[i:], r)
		}
		return true
	}
	return false
}
