package crontab

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// script is what the shell command of a line does. It names programs but never their
// arguments, which can contain passwords.
type script struct {
	program     string   // the program that the service replaces, without its folder
	mappedTo    string   // the service that the user named for it
	invalid     bool     // the command cannot be parsed
	conditional bool     // a test or loop decides whether or how often the program runs
	others      []string // further programs that do work of their own
	dropped     []string // notes about minor parts that the job omits
}

// role is how a program is joined to the one before it.
type role int

const (
	sequential role = iota // ; && &
	piped                  // |
	fallback               // ||
)

type step struct {
	program string
	role    role
}

// walker collects the parts of a command.
type walker struct {
	script
	service func(program string) string
	source  string // the text that is being walked
	steps   []step
	checked []string // programs that the command only tests for being installed
}

// maxCommand bounds the parser's recursion. Cron itself accepts about 1,000 bytes.
const maxCommand = 16 << 10

// analyze parses a command. service returns the service that the user named for a program.
func analyze(command string, service func(program string) string) script {
	w := walker{service: service}
	w.parse(command, sequential)
	if len(w.steps) == 0 {
		return w.script
	}
	at := max(0, slices.IndexFunc(w.steps, func(s step) bool { return service(s.program) != "" }))
	main := w.steps[at]
	w.program, w.mappedTo = main.program, service(main.program)
	if main.role == fallback || slices.ContainsFunc(w.checked, func(name string) bool { return name != main.program }) {
		w.conditional = true
	}
	for i, s := range w.steps {
		switch {
		case i == at:
		case w.mappedTo != "" && service(s.program) == w.mappedTo:
			w.drop("the service is called once and must also do the work of " + s.program)
		case i > at && s.role == piped:
			w.drop("the output is not piped to " + s.program)
		case i > at && s.role == fallback && w.mappedTo != "":
			w.drop(s.program + " does not run after a failure; see the job's on_error")
		default:
			w.others = append(w.others, s.program)
		}
	}
	return w.script
}

func (w *walker) drop(note string) {
	if !slices.Contains(w.dropped, note) {
		w.dropped = append(w.dropped, note)
	}
}

func (w *walker) parse(command string, r role) {
	if len(command) > maxCommand {
		w.invalid = true
		return
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(command), "")
	if err != nil {
		w.invalid = true
		return
	}
	outer := w.source
	w.source = command
	w.statements(r, file.Stmts...)
	w.source = outer
}

func (w *walker) statements(r role, list ...*syntax.Stmt) {
	for _, s := range list {
		if s != nil && s.Cmd != nil {
			w.command(s.Cmd, r)
			w.substitutions(s)
		}
	}
}

// formatters only compute a part of an argument, so a job loses no work without them.
var formatters = strings.Fields("date dirname basename hostname pwd echo printf expr cat which readlink realpath id whoami uname")

// substitutions records the programs that a statement runs with $(…), backquotes or <(…).
func (w *walker) substitutions(statement *syntax.Stmt) {
	syntax.Walk(statement, func(n syntax.Node) bool {
		inner := walker{service: w.service, source: w.source}
		switch n := n.(type) {
		case *syntax.Stmt:
			return n == statement // nested statements are walked on their own
		case *syntax.CmdSubst:
			inner.statements(sequential, n.Stmts...)
		case *syntax.ProcSubst:
			inner.statements(sequential, n.Stmts...)
		default:
			return true
		}
		for _, s := range inner.steps {
			if s.role != piped && !slices.Contains(formatters, s.program) {
				w.others = append(w.others, s.program)
			}
		}
		w.others = append(w.others, inner.others...)
		return false
	})
}

func (w *walker) command(cmd syntax.Command, r role) {
	switch cmd := cmd.(type) {
	case *syntax.CallExpr:
		args := make([]string, len(cmd.Args))
		for i, arg := range cmd.Args {
			args[i] = w.text(arg.Parts, unquotedEscape)
		}
		w.call(args, r)
	case *syntax.BinaryCmd:
		w.statements(r, cmd.X)
		w.statements(cmp.Or(r, map[syntax.BinCmdOperator]role{syntax.Pipe: piped, syntax.PipeAll: piped, syntax.OrStmt: fallback}[cmd.Op]), cmd.Y)
	case *syntax.Block:
		w.statements(r, cmd.Stmts...)
	case *syntax.Subshell:
		w.statements(r, cmd.Stmts...)
	case *syntax.TimeClause:
		w.statements(r, cmd.Stmt)
	case *syntax.DeclClause: // export
	case *syntax.IfClause:
		w.conditional = w.conditional || cmd.Else != nil
		w.statements(r, slices.Concat(cmd.Cond, cmd.Then)...)
	default: // [[ ]], (( )), case and loops
		w.conditional = true
		syntax.Walk(cmd, func(n syntax.Node) bool {
			s, isStatement := n.(*syntax.Stmt)
			_, isWord := n.(*syntax.Word)
			w.statements(r, s)
			return !isStatement && !isWord
		})
	}
}

var (
	unquotedEscape = regexp.MustCompile(`\\(.)`)
	quotedEscape   = regexp.MustCompile("\\\\([$`\"\\\\])")
)

// text removes the quoting from a word. Expansions stay as they are written.
func (w *walker) text(parts []syntax.WordPart, escape *regexp.Regexp) string {
	var b strings.Builder
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			b.WriteString(escape.ReplaceAllString(part.Value, "$1"))
		case *syntax.SglQuoted:
			b.WriteString(part.Value)
		case *syntax.DblQuoted:
			b.WriteString(w.text(part.Parts, quotedEscape))
		default:
			end := min(part.End().Offset(), uint(len(w.source)))
			b.WriteString(w.source[min(part.Pos().Offset(), end):end])
		}
	}
	return b.String()
}

// call records a simple command.
func (w *walker) call(args []string, r role) {
	if len(args) == 0 {
		return
	}
	name := programName(args[0])
	switch name {
	case "cd", ".", "source", "export", "true", ":", "umask", "ulimit", "set", "unset":
		return
	case "exit":
		w.conditional = w.conditional || r != fallback && len(w.steps) == 0
		return
	case "sleep":
		w.drop("sleep is omitted; for a delay, use the job's jitter or a seconds field in its cron")
		return
	case "test", "[":
		if args = slices.DeleteFunc(args, func(arg string) bool { return arg == "]" }); len(args) == 3 && args[1] == "-x" {
			w.checked = append(w.checked, programName(args[2]))
		} else {
			w.conditional = true
		}
		return
	case "command":
		if len(args) == 3 && args[1] == "-v" {
			w.checked = append(w.checked, programName(args[2]))
			return
		}
	}
	if !w.unwrap(name, args[1:], r) {
		w.steps = append(w.steps, step{name, r})
	}
}

// programName returns the file name of a program, without the text of command substitutions.
func programName(word string) string {
	if strings.ContainsAny(word, "`(") {
		word = word[:strings.IndexAny(word, "`(")] + "…" + word[strings.LastIndexAny(word, "`()")+1:]
	}
	return path.Base(word)
}
