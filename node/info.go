package node

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"time"

	"signalbox.internal/frontend"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb/sqldb"
)

// Info is what people and scripts need to reach a running node.
type Info struct {
	Name    string    `json:"name"`
	Dir     string    `json:"dir"`
	Traffic string    `json:"traffic"` // URL
	Control string    `json:"control"` // URL
	CA      string    `json:"ca"`      // path of the CA's certificate
	Link    string    `json:"link"`    // connects a desktop app; carries no secret
	PID     int       `json:"pid"`
	Version string    `json:"version"`
	Started time.Time `json:"started"`
	Claim   string    `json:"-"` // one-time code for the first administrator, made at the start; empty when the cluster is claimed
	UI      bool      `json:"-"` // the control port has the user interface: the binary was built with it
	Notice  string    `json:"-"` // what is not as it should be; empty: nothing
	Partner string    `json:"-"` // URL of the stand-in for a partner's API; empty without the demo
	Token   string    `json:"-"` // bearer token of the first administrator; empty when it was taken away
}

// Info describes the node. It may be called once Open has returned.
func (n *Node) Info() Info {
	control := n.reach.ControlURL()
	link := url.URL{
		Scheme: "signalbox",
		Host:   "connect",
		RawQuery: url.Values{
			"url":     n.roster.ControlURLs(control, MostLinkAddresses),
			"ca":      {"sha256:" + n.authority.Fingerprint()},
			"cluster": {n.cfg.Cluster},
		}.Encode(),
	}
	partner := ""
	if n.demo != nil {
		partner = n.demo.Partner()
	}
	return Info{
		Name:    n.cfg.Name,
		Dir:     n.cfg.Dir,
		Traffic: n.reach.TrafficURL(),
		Control: control,
		CA:      n.authority.CertPath(),
		Link:    link.String(),
		PID:     os.Getpid(),
		Version: n.opts.Version,
		Started: n.started,
		Claim:   n.claim,
		UI:      frontend.Built,
		Partner: partner,
		Token:   datadir.Token(n.cfg.Dir, datadir.AdminToken),
		Notice:  n.notice(),
	}
}

// MostLinkAddresses is how many addresses a link for the desktop app names at most; the
// app takes no more of a cluster.
const MostLinkAddresses = 16

// ODBSchema returns the version of the ODB's schema that this program makes and speaks.
func ODBSchema() int { return sqldb.SchemaVersion() }

// writeRunFile leaves the node's addresses in its folder, for the CLI.
func (n *Node) writeRunFile() error {
	text, err := json.MarshalIndent(n.Info(), "", "  ")
	if err != nil {
		return fmt.Errorf("write run file: %w", err)
	}
	n.folder.Keep(datadir.Info, append(text, '\n'))
	return nil
}
