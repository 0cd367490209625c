package start

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/ops/demo"
	"signalbox.internal/node/internal/platform/datadir"
)

// readyLine is what up tells scripts. Its form is fixed.
type readyLine struct {
	Ready   bool        `json:"ready"`
	Traffic string      `json:"traffic"`
	Control string      `json:"control"`
	CA      string      `json:"ca"`
	Link    string      `json:"link"`
	Browser string      `json:"browser,omitempty"` // opens the user interface; with the one-time code, as long as there is one
	Token   string      `json:"token,omitempty"`   // of the first administrator, as long as it is there
	Claim   string      `json:"claim,omitempty"`   // one-time code, as long as no account has a password
	Partner string      `json:"partner,omitempty"` // of the demo: the stand-in for a partner's API
	Notice  string      `json:"notice,omitempty"`  // what is not as it should be
	Nodes   []readyNode `json:"nodes"`
}

type readyNode struct {
	Name    string `json:"name"`
	Traffic string `json:"traffic"`
	Control string `json:"control"`
	Dir     string `json:"dir"`
	PID     int    `json:"pid"`
}

func ready(info node.Info) readyLine {
	return readyLine{
		Ready: true, Traffic: info.Traffic, Control: info.Control, CA: info.CA, Link: linkWithCode(info), Browser: browserLink(info),
		Token: info.Token, Claim: info.Claim, Partner: info.Partner, Notice: info.Notice,
		Nodes: []readyNode{{info.Name, info.Traffic, info.Control, info.Dir, info.PID}},
	}
}

// linkWithCode is the link for the desktop app, with the one-time code of a
// cluster that nobody has claimed.
func linkWithCode(info node.Info) string {
	if info.Claim == "" {
		return info.Link
	}
	return info.Link + "&code=" + url.QueryEscape(info.Claim)
}

// withAddresses is a link for the desktop app with the control addresses of nodes, in
// this order, in place of those that it has.
func withAddresses(link string, nodes []readyNode) string {
	u, err := url.Parse(link)
	if err != nil || len(nodes) == 0 {
		return link
	}
	q := u.Query()
	q.Del("url")
	for _, n := range nodes[:min(len(nodes), node.MostLinkAddresses)] {
		q.Add("url", n.Control)
	}
	u.RawQuery = q.Encode()
	return u.String()
}

// browserLink is the address of the user interface; empty when the binary was built
// without it. The one-time code stands after the #, which browsers send to nobody.
func browserLink(info node.Info) string {
	switch {
	case !info.UI:
		return ""
	case info.Claim == "":
		return info.Control + "/"
	}
	return info.Control + "/#/claim/" + url.PathEscape(info.Claim)
}

// showBrowser says how to open the user interface and what the browser's warning is.
func showBrowser(o *screen.Screen, r readyLine) {
	if r.Browser == "" {
		o.Line("This binary was built without the web console. Build with make run or make dist to include it.")
		return
	}
	o.Line("Open it in a browser:            %s", o.Paint(screen.Bold, r.Browser))
	link, err := url.Parse(r.Link)
	if err != nil {
		return
	}
	o.Line("  The browser will show a warning, because the cluster has its own certificate authority (CA).")
	o.Line("  Check that the certificate was issued by %s", link.Query().Get("ca"))
	o.Line("  or import %s into the browser to remove the warning.", screen.Quote(command.ShownDir(r.CA)))
}

// writeReady writes the ready line, on one line, for those who read line by line.
func (a *app) writeReady(r readyLine) error {
	if a.Flags.Output == command.OutputYAML {
		return a.Show(r, nil)
	}
	text, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("write ready line: %w", err)
	}
	a.Out.Line("%s", text)
	return a.Out.Err
}

// started is what up has brought up.
type started struct {
	line   readyLine
	dir    string // what --dir of other commands takes
	first  string // folder of the first node
	deploy string // the deploy folder; empty: it is off
	demo   bool
	took   time.Duration
}

func deployFolder(dir string) string { return filepath.Join(dir, datadir.Deploy) }

// announce tells people that all is ready and what they can do with it.
func (a *app) announce(s started) error {
	if s.demo {
		if err := writeSamples(s.samples()); err != nil {
			return err
		}
	}
	if a.Flags.Output != command.OutputTable {
		return a.writeReady(s.line)
	}
	o := a.Out
	o.Line("")
	o.Line("%s", o.Paint(screen.Green, fmt.Sprintf("Signalbox is ready (started in %s).", s.took.Round(10*time.Millisecond))))
	if s.line.Notice != "" {
		o.Line("%s", o.Paint(screen.Red, "Note: "+s.line.Notice+"."))
	}
	o.Line("")
	o.Facts(
		[2]string{"  Traffic", s.line.Traffic + "   channel requests"},
		[2]string{"  Control", s.line.Control + "   admin API" + screen.Pick(s.line.Browser == "", "", " and web console")},
		[2]string{"  Desktop", s.line.Link},
		[2]string{"  Data", s.dir},
	)
	if len(s.line.Nodes) > 1 {
		o.Line("")
		rows := make([][]screen.Cell, len(s.line.Nodes))
		for i, n := range s.line.Nodes {
			rows[i] = screen.Row("  "+n.Name, n.Traffic, n.Control, n.PID, n.Dir)
		}
		o.Table([]string{"  NODE", "TRAFFIC", "CONTROL", "PROCESS", "DIRECTORY"}, rows)
	}
	o.Line("")
	if s.line.Claim != "" {
		showClaim(o, node.Info{Claim: s.line.Claim, Dir: s.first})
		o.Line("")
	}
	showBrowser(o, s.line)
	o.Line("")
	if s.line.Token != "" {
		o.Line("Sign in as %s with the token in %s.", bootstrap.FirstAdmin, filepath.Join(s.first, datadir.AdminToken))
	}
	o.Line("Local commands need no token:    signalbox status --dir %s", screen.Quote(command.ShownDir(s.dir)))
	if s.deploy != "" {
		o.Line("Deploy a service:                copy it to %s", s.deploy)
	}
	if s.demo {
		tryDemo(o, s)
	}
	o.Line("")
	o.Line("Press Ctrl-C to stop. Run the same command again to resume with the same data.")
	return o.Err
}

// tried is how many commands of the demo's tour are shown.
const tried = 3

// samples is the folder with the files that the demo's commands send.
func (s started) samples() string { return filepath.Join(s.dir, "samples") }

// tryDemo shows commands to try.
func tryDemo(o *screen.Screen, s started) {
	o.Line("")
	o.Line("Try the demo, in this order:")
	for _, c := range demo.Tour(s.line.Traffic, command.ShownDir(s.samples()))[:tried] {
		o.Line("  %s", c)
	}
	o.Line("")
	o.Line("The demo calls a mock partner API at %s.", s.line.Partner)
	o.Line("Make its next two calls fail:")
	o.Line("  %s", demo.FailTwice(s.line.Partner))
}

func writeSamples(dir string) error {
	samples, err := demo.Samples()
	if err != nil {
		return fmt.Errorf("read the demo's samples: %w", err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("write the demo's samples: %w", err)
	}
	return fs.WalkDir(samples, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(samples, name)
		if err != nil {
			return fmt.Errorf("read the demo's samples: %w", err)
		}
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(name)), text, 0o600); err != nil {
			return fmt.Errorf("write the demo's samples: %w", err)
		}
		return nil
	})
}

// showClaim tells whoever is at the node's console how to claim the cluster.
func showClaim(o *screen.Screen, info node.Info) {
	o.Line("%s", o.Paint(screen.Yellow, "No account in this cluster has a password yet. Anyone with this one-time code can"))
	o.Line("%s", o.Paint(screen.Yellow, "become its administrator. The code is valid for an hour and is shown only here:"))
	o.Line("")
	o.Line("    %s", o.Paint(screen.Bold, info.Claim))
	o.Line("")
	o.Line("Enter it in the desktop app, or run:    signalbox claim --dir %s", screen.Quote(command.ShownDir(info.Dir)))
	if link := browserLink(info); link != "" && info.Control != "" {
		o.Line("Or open it in a browser:                %s", link)
	}
}
