package odb

import (
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	imapFolderName = message.Template{Code: "imap_folder_name", Text: "must be a folder name without control characters"}
	imapSameFolder = message.Template{Code: "imap_same_folder", Text: "must differ from imap.folder, or the same mail would be processed again"}
	imapFlag       = message.Template{Code: "imap_flag", Text: `must be \Seen, \Flagged, \Answered or a keyword such as Processed`}
	imapBody       = message.Template{Code: "imap_body", Text: "must be auto for the parsed mail, or blob for the original message"}
)

// DefaultIMAPFlag is the default of [IMAPSource.Flag].
const DefaultIMAPFlag = "SignalboxDone"

// IMAPSource holds the settings of a channel with the transport imap.
type IMAPSource struct {
	Folder  string   `json:"folder" title:"Folder" help:"The mailbox folder that is read. Separate nested names as the server does, usually with / or a dot." default:"INBOX" class:"portable"`
	After   string   `json:"after" title:"After processing" help:"move: move the mail to the done folder; flag: set the flag, and skip mail that has it; delete: delete the mail; keep: leave the mailbox unchanged and store the position in the ODB." enum:"move,flag,delete,keep" default:"move" class:"portable"`
	Done    string   `json:"done" title:"Done folder" help:"Folder for processed mail. It is created if missing." default:"Done" when:"after=move" class:"portable"`
	Failed  string   `json:"failed" title:"Failed folder" help:"Folder for mail that could not be processed. It is created if missing." default:"Failed" when:"after=move,delete" class:"portable"`
	Flag    string   `json:"flag" title:"Flag" help:"Marks processed mail. The default is a keyword, which mail programs do not set. If the server has no keywords, choose \\Flagged, \\Answered or \\Seen; mail that a person marks that way is then skipped." default:"SignalboxDone" was:"\\Seen" when:"after=flag" class:"portable"`
	Start   string   `json:"start" title:"Start with" help:"all: also process the mail that is in the folder when the channel first starts; new: only mail that arrives later." enum:"all,new" default:"all" when:"after=keep" class:"portable"`
	Every   Duration `json:"every" title:"Poll interval" help:"How often the folder is searched. Servers that support IDLE also announce new mail immediately." default:"1m" advanced:"true" class:"portable"`
	MaxSize Size     `json:"max_size" title:"Max mail size" help:"Largest mail that is processed, including its encoded attachments. max_body limits only its text, HTML and headers." default:"25MiB" advanced:"true" class:"portable"`
	Charset string   `json:"charset" title:"Character set" help:"Encoding of text that declares none and is not valid UTF-8." default:"windows-1252" advanced:"true" class:"portable"`
}

func (s *ChannelSpec) validateIMAP(f *Faults) {
	m := &s.IMAP
	folder := func(at, name string, applies bool) {
		switch {
		case !applies:
		case name == "" || strings.ContainsFunc(name, unicode.IsControl):
			f.Report(at, imapFolderName.New().Extended(", got %.100q", name))
		case at != "/imap/folder" && strings.EqualFold(name, m.Folder):
			f.Report(at, imapSameFolder.New())
		}
	}
	folder("/imap/folder", m.Folder, true)
	folder("/imap/done", m.Done, m.After == "move")
	folder("/imap/failed", m.Failed, m.After == "move" || m.After == "delete")
	if m.After == "flag" && !validIMAPFlag(m.Flag) {
		f.Report("/imap/flag", imapFlag.New().Extended(", got %.100q", m.Flag))
	}
	if m.Every == 0 {
		f.Report("/imap/every", invalid.Positive.New())
	}
	if m.MaxSize == 0 {
		f.Report("/imap/max_size", invalid.Positive.New())
	}
	if m.Charset == "" || strings.ContainsAny(m.Charset, "; \"\t") {
		f.Report("/imap/charset", invalid.Syntax.New("subject", "a character set", "example", "windows-1252").Extended(", got %.100q", m.Charset))
	}
	if s.Body != "auto" && s.Body != "blob" {
		f.Report("/body", imapBody.New())
	}
}

func validIMAPFlag(flag string) bool {
	if slices.Contains([]string{`\seen`, `\flagged`, `\answered`}, strings.ToLower(flag)) {
		return true
	}
	return flag != "" && !strings.ContainsFunc(flag, func(r rune) bool { return !isAlnum(r) && !strings.ContainsRune("$_-.", r) })
}
