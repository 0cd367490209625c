package command

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/cluster/clock"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/textfile"
)

// defaultDir is the folder of the node that up makes, and where the other
// commands look for a running node when nothing else is said.
const defaultDir = "signalbox-data"

// remote is the body of a command that works on a cluster.
type remote func(ctx context.Context, c *client.Client, args []string) error

// Remote makes a command's RunE of a body that needs a client.
func (a *App) Remote(body remote) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		if err := typedText(a.Env.Args); err != nil {
			return err
		}
		for i := range args {
			if strings.Contains(cmd.Use, "KIND") && (i == 0 || cmd.Name() == "export") {
				args[i] = oneKind(args[i])
			}
		}
		c, err := a.Connect()
		if err != nil {
			return err
		}
		defer c.Close()
		return body(cmd.Context(), c, args)
	}
}

// Connect makes a client of what flags and environment say: --url, else --dir,
// else SIGNALBOX_URL, else SIGNALBOX_DIR, else the folder that up makes.
func (a *App) Connect() (*client.Client, error) { return a.ClientOf(a.targetWithWarning) }

func (a *App) targetWithWarning() (Target, error) {
	t, err := a.Target()
	if err == nil {
		a.warnOfIgnoredToken(t)
	}
	return t, err
}

// warnOfIgnoredToken warns once if a data directory's token has replaced SIGNALBOX_TOKEN, whose role may be lower.
func (a *App) warnOfIgnoredToken(t Target) {
	token := a.Getenv("SIGNALBOX_TOKEN")
	if token == "" || token == t.Token || a.Flags.Token != "" || isAdminTokenOf(t.dir, token) {
		return
	}
	a.ignoredToken.Do(func() {
		a.Warn("SIGNALBOX_TOKEN is ignored, and the data directory's token has the admin role; to use yours, set --url or pass it with --token")
	})
}

// isAdminTokenOf reports whether a token is the first administrator's, which up prints. In a
// directory with several nodes, only the first one stores it.
func isAdminTokenOf(dir, token string) bool {
	return slices.ContainsFunc(OpenBox(dir).Folders, func(node string) bool { return datadir.Token(node, datadir.AdminToken) == token })
}

// ClientOf makes a client of a target.
func (a *App) ClientOf(find func() (Target, error)) (*client.Client, error) {
	t, err := find()
	if err != nil {
		return nil, err
	}
	cfg := client.Config{URLs: t.URLs, Token: t.Token, Now: clock.Now, UserAgent: "signalbox-cli/" + a.Version()}
	if t.CA != "" {
		if cfg.CAs, cfg.AnyHost, err = readCA(t.CA); err != nil {
			return nil, err
		}
	}
	c, err := client.New(cfg)
	if err != nil {
		return nil, Usagef("%w", err)
	}
	return c, nil
}

// Target is where a cluster is and how to sign in to it.
type Target struct {
	URLs  []string
	Token string
	CA    string // path of a PEM file; empty: the system's certificates

	dir string // the data directory that flags or environment name, if any
}

// Target finds the cluster that flags and environment name, as Connect does.
func (a *App) Target() (Target, error) {
	var t Target
	var err error
	switch dir := a.Getenv("SIGNALBOX_DIR"); {
	case len(a.Flags.URLs) > 0:
		t = Target{URLs: a.Flags.URLs}
	case a.Flags.Dir != "":
		t, err = a.boxTarget(a.Flags.Dir)
	case a.Getenv("SIGNALBOX_URL") != "":
		t = Target{URLs: strings.Split(a.Getenv("SIGNALBOX_URL"), ",")}
	case dir != "":
		t, err = a.boxTarget(dir)
	case IsDir(defaultDir):
		t, err = a.boxTarget(defaultDir)
	default:
		return t, Usagef("no cluster specified: neither --url nor --dir is set, and the directory %s does not exist here", defaultDir).
			Trying("signalbox up to start a local cluster, --url https://HOST:8183 with SIGNALBOX_TOKEN, or --dir DIR on a node's host")
	}
	if err != nil {
		return t, err
	}
	if a.Flags.Token != "" {
		t.Token = a.Flags.Token
	}
	if t.Token == "" {
		t.Token = a.Getenv("SIGNALBOX_TOKEN")
	}
	if a.Flags.CA != "" {
		t.CA = a.Flags.CA
	}
	if t.CA == "" {
		t.CA = a.Getenv("SIGNALBOX_CA")
	}
	return t, nil
}

// runFile is what a running node says about itself in DIR/run/node.json.
type runFile struct {
	PID     int    `json:"pid"`
	Name    string `json:"name"`
	Traffic string `json:"traffic"`
	Control string `json:"control"`
	CA      string `json:"ca"`
}

// boxTarget returns the target of a data directory.
func (a *App) boxTarget(dir string) (Target, error) {
	t, err := a.runningNode(dir)
	t.dir = dir
	return t, err
}

// runningNode finds a running node of a folder: of a node's own, or of one with
// several, where the first that answers is taken.
func (a *App) runningNode(dir string) (Target, error) {
	var running []string
	for _, one := range OpenBox(dir).Folders {
		if _, err := os.Stat(filepath.Join(one, datadir.Info)); err == nil {
			running = append(running, one)
		}
	}
	if len(running) == 0 {
		return a.NodeTarget(dir)
	}
	if len(running) > 1 {
		for _, one := range running {
			if t, err := a.NodeTarget(one); err == nil && answers(t) {
				return t, nil
			}
		}
	}
	return a.NodeTarget(running[0])
}

// answerTime is how long a node on this box may take to show its certificate.
const answerTime = 2 * time.Second

// answers reports whether a node of this cluster listens where its folder says.
// One that was killed left its addresses behind, and another program may have the
// port now.
func answers(t Target) bool {
	pool, _, err := readCA(t.CA)
	if err != nil {
		return false
	}
	u, err := url.Parse(t.URLs[0])
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerTime)
	defer cancel()
	d := tls.Dialer{Config: &tls.Config{RootCAs: pool, Time: clock.Now, MinVersion: tls.VersionTLS13}}
	c, err := d.DialContext(ctx, "tcp", u.Host)
	if err != nil {
		return false
	}
	_ = c.Close()
	return true
}

// NodeTarget is the running node of a node's own folder. Its token is readable
// only by whoever runs the node; others need one of their own.
func (a *App) NodeTarget(dir string) (Target, error) {
	path := filepath.Join(dir, datadir.Info)
	text, err := hostfs.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return Target{}, Failf(ExitUnreachable, "no node is running in %s: %s does not exist", dir, path).
			Trying("signalbox up --dir %s", screen.Quote(dir))
	}
	if err != nil {
		return Target{}, notReadable(err)
	}
	var run runFile
	if err := json.Unmarshal(text, &run); err != nil || run.Control == "" {
		return Target{}, Failf(ExitFailed, "read %s: the file does not describe a running node", path).
			Trying("restart the node")
	}
	t := Target{URLs: []string{run.Control}, CA: run.CA}
	if t.CA != "" && !filepath.IsAbs(t.CA) {
		t.CA = filepath.Join(dir, t.CA)
	}
	token, err := hostfs.ReadFile(filepath.Join(dir, datadir.LocalToken))
	switch {
	case err == nil:
		t.Token = strings.TrimSpace(string(token))
	case a.Flags.Token == "" && a.Getenv("SIGNALBOX_TOKEN") == "":
		return Target{}, notReadable(err)
	}
	return t, nil
}

// notReadable is the error for a file of the node's folder that this user may
// not read, or that is not there.
func notReadable(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return Failf(ExitNotAllowed, "%w", err).Trying("run the command as the node's user, or use --url with SIGNALBOX_TOKEN")
	}
	return Failf(ExitFailed, "%w", err)
}

// clusterCAPrefix starts the common name of every cluster's CA.
const clusterCAPrefix = "Signalbox cluster "

// readCA reads a PEM file of CA certificates. ofCluster reports that each of them is the CA of a
// cluster, which certifies only that cluster's members.
func readCA(path string) (pool *x509.CertPool, ofCluster bool, err error) {
	text, err := hostfs.ReadFile(path)
	if err != nil {
		return nil, false, notReadable(fmt.Errorf("read CA certificate: %w", err))
	}
	pool, text = x509.NewCertPool(), textfile.PEM(text)
	if !pool.AppendCertsFromPEM(text) {
		return nil, false, Failf(ExitFailed, "read CA certificate %s: no PEM certificate found", path)
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		cert, err := x509.ParseCertificate(block.Bytes)
		if err == nil && !strings.HasPrefix(cert.Subject.CommonName, clusterCAPrefix) {
			return pool, false, nil
		}
	}
	return pool, true, nil
}

// IsDir reports whether there is a folder.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// NodeDir is the folder of the node that up, run, init and config are about.
func (a *App) NodeDir() string {
	if a.Flags.Dir != "" {
		return a.Flags.Dir
	}
	if dir := a.Getenv("SIGNALBOX_DIR"); dir != "" {
		return dir
	}
	return defaultDir
}

// oneKind returns what was typed with the name of a kind in the place of its plural:
// channels is channel, and channels/hello is channel/hello.
func oneKind(typed string) string {
	plural, _, _ := strings.Cut(typed, "/")
	for _, kind := range odb.KindNames() {
		if plural == kind+"s" || plural == strings.TrimSuffix(kind, "y")+"ies" {
			return kind + strings.TrimPrefix(typed, plural)
		}
	}
	return typed
}
