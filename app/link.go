package app

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/app/private"
	"signalbox.internal/app/problem"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/odb/message"
)

var (
	appNameLength   = message.Template{Code: "app_name_length", Text: "must be 1 to {max} printable characters"}
	appAddressCount = message.Template{Code: "app_address_count", Text: "must contain 1 to {max} addresses"}
	appColor        = message.Template{Code: "app_color", Text: "must be a colour in the form #rrggbb"}
)

// The limits of what describes a cluster.
const (
	maxPaste = 1 << 20
	maxURLs  = 16 // the link of a node names no more
	maxName  = 100
	maxHost  = 253
	maxWord  = 50
)

// defaultPort is a node's control port.
const defaultPort = "8183"

// fileMark is the first field of an exported list.
const fileMark = "clusters/1"

// parsePaste reads what a user pasted or dropped: strangers' bytes. It asks nobody.
func parsePaste(text string) (Parsed, error) {
	text = strings.TrimSpace(text)
	switch {
	case text == "" || len(text) > maxPaste || !utf8.ValidString(text):
		return Parsed{}, errors.New("no link found; a link starts with signalbox://connect")
	case strings.HasPrefix(text, "{"):
		return parseDocument(text)
	case strings.HasPrefix(strings.ToLower(text), "signalbox:"):
		return parseLink(text)
	}
	address, err := parseAddress(text)
	if err != nil {
		return Parsed{}, err
	}
	u, err := url.Parse(address)
	if err != nil {
		return Parsed{}, errors.New("invalid address")
	}
	return Parsed{Cluster: SaveCluster{Name: printable(u.Hostname(), maxName), URLs: []string{address}}}, nil
}

// parseLink reads signalbox://connect?url=…&ca=…&cluster=…&code=…
func parseLink(text string) (Parsed, error) {
	u, err := url.Parse(text)
	if err != nil || u.Host != "connect" || strings.Trim(u.Path, "/") != "" || u.User != nil {
		return Parsed{}, errors.New("expected a link of the form signalbox://connect?url=…&ca=…")
	}
	q, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return Parsed{}, errors.New("the link is malformed; copy the entire link")
	}
	p := Parsed{Code: printable(q.Get("code"), maxWord), Cluster: SaveCluster{Name: printable(q.Get("cluster"), maxName)}}
	for _, raw := range q["url"] {
		address, err := parseAddress(raw)
		if err != nil {
			return Parsed{}, err
		}
		if isRelay(address) { // any web page can open a link, which must not start a login with the user's SSH keys
			return Parsed{}, errors.New("a link cannot contain a relay address; paste the ssh:// address itself")
		}
		p.Cluster.URLs = append(p.Cluster.URLs, address)
	}
	if len(p.Cluster.URLs) == 0 {
		return Parsed{}, errors.New("the link is incomplete: it has no address; copy the whole line")
	}
	if len(p.Cluster.URLs) > maxURLs {
		return Parsed{}, fmt.Errorf("the link has more than %d addresses", maxURLs)
	}
	if p.Cluster.Fingerprint, err = parseFingerprint(q.Get("ca")); err != nil {
		return Parsed{}, err
	}
	if p.Cluster.Name == "" {
		p.Cluster.Name = printable(hostOf(p.Cluster.URLs[0]), maxName)
	}
	return p, nil
}

// parseDocument reads an exported list, or the run file of a node, which has a link.
func parseDocument(text string) (Parsed, error) {
	var seen struct {
		Signalbox string `json:"signalbox"`
		Link      string `json:"link"`
	}
	if err := json.Unmarshal([]byte(text), &seen); err != nil {
		return Parsed{}, errors.New("the file is not valid JSON")
	}
	if seen.Signalbox == "" && strings.HasPrefix(seen.Link, "signalbox:") {
		return parseLink(seen.Link)
	}
	clusters, err := parseFile(text)
	if err != nil {
		return Parsed{}, err
	}
	return Parsed{Clusters: clusters}, nil
}

// parseFile reads an exported list.
func parseFile(text string) ([]SaveCluster, error) {
	var file ClusterFile
	if err := private.Decode([]byte(text), &file); err != nil || file.Signalbox != fileMark {
		return nil, errors.New("the file is neither a supported cluster list nor a node's run file")
	}
	if len(file.Clusters) == 0 {
		return nil, errors.New("the list contains no clusters")
	}
	for i := range file.Clusters {
		if err := file.Clusters[i].clean(); err != nil {
			return nil, err
		}
	}
	return file.Clusters, nil
}

// parseAddress makes a control address of what people type: host, host:port or URL.
func parseAddress(raw string) (string, error) {
	raw = strings.TrimRight(strings.TrimSpace(raw), "/")
	if isRelay(raw) {
		if _, err := client.ParseRelay(raw); err != nil {
			return "", err
		}
		return raw, nil
	}
	if !strings.Contains(raw, "://") {
		raw = "https://" + raw
	}
	u, err := url.Parse(raw)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" || u.Hostname() != printable(u.Hostname(), maxHost) {
		return "", errors.New("expected an address such as https://node-1.example:8183")
	}
	if u.Port() == "" {
		u.Host = strings.TrimSuffix(u.Host, ":") + ":" + defaultPort
	}
	if _, err := client.New(client.Config{URLs: []string{u.String()}}); err != nil {
		return "", errors.New("expected an address such as https://node-1.example:8183, without a path or credentials")
	}
	return u.String(), nil
}

// isRelay reports whether an address is reached by running ssh.
func isRelay(address string) bool { return strings.HasPrefix(address, "ssh://") }

func hostOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// parseFingerprint reads a SHA-256 as people copy it and writes it in one way.
func parseFingerprint(raw string) (string, error) {
	digits := strings.ToLower(strings.NewReplacer(":", "", " ", "").Replace(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(raw)), "sha256:")))
	if sum, err := hex.DecodeString(digits); err != nil || len(sum) != sha256.Size {
		return "", errors.New("the CA fingerprint must be sha256: followed by 64 hexadecimal digits; signalbox status shows it")
	}
	return "sha256:" + digits, nil
}

// clean checks what describes a cluster and writes it in one way.
func (s *SaveCluster) clean() error {
	var f problem.Faults
	s.Name = strings.TrimSpace(s.Name)
	if s.Name == "" || s.Name != printable(s.Name, maxName) {
		f.Report("/name", appNameLength.New("max", strconv.Itoa(maxName)))
	}
	if len(s.URLs) == 0 || len(s.URLs) > maxURLs {
		f.Report("/urls", appAddressCount.New("max", strconv.Itoa(maxURLs)))
	}
	urls := []string{}
	for _, raw := range s.URLs {
		address, err := parseAddress(raw)
		if err != nil {
			f.Report("/urls", message.Of(err))
		}
		urls = append(urls, address)
	}
	s.URLs = urls
	fingerprint, err := parseFingerprint(s.Fingerprint)
	if err != nil {
		f.Report("/fingerprint", message.Of(err))
	}
	s.Fingerprint = fingerprint
	s.Colour = strings.ToLower(s.Colour)
	if s.Colour != "" && !isColour(s.Colour) {
		f.Report("/colour", appColor.New())
	}
	for pointer, word := range map[string]*string{"/tag": &s.Tag, "/environment": &s.Environment} {
		if *word = strings.TrimSpace(*word); *word != printable(*word, maxWord) {
			f.Add(pointer, "must be at most %d printable characters", maxWord)
		}
	}
	return f.Err()
}

func isColour(s string) bool {
	digits, ok := strings.CutPrefix(s, "#")
	_, err := hex.DecodeString(digits)
	return ok && err == nil && len(digits) == 6
}

func unprintable(r rune) bool { return !unicode.IsPrint(r) }

// printable drops what cannot be printed and what is beyond most characters.
func printable(s string, most int) string {
	s = strings.Map(func(r rune) rune {
		if unprintable(r) || r == utf8.RuneError {
			return -1
		}
		return r
	}, s)
	if r := []rune(s); len(r) > most {
		s = string(r[:most])
	}
	return strings.TrimSpace(s)
}
