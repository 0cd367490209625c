package opcua

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gopcua/opcua/ua"
)

// node is a node ID whose namespace may be named by its URI.
type node struct {
	text, uri, identifier string
	id                    *ua.NodeID // if uri is empty
}

var nodeSyntax = regexp.MustCompile(`^(?:(ns=\d+;)|nsu=([^;]+);)?([isgb]=.+)$`)

func parseNode(text string) (node, error) {
	if m := nodeSyntax.FindStringSubmatch(text); m != nil {
		namespace := m[1]
		if namespace == "" {
			namespace = "ns=0;"
		}
		if id, err := ua.ParseNodeID(namespace + m[3]); err == nil {
			return node{text, m[2], m[3], id}, nil
		}
	}
	return node{}, fmt.Errorf("must be a node ID such as nsu=urn:plant;s=Level or ns=2;i=1001, got %.80q", text)
}

// formatNode returns the text of an ID, with the namespace's URI if the syntax permits that.
func formatNode(id *ua.ExpandedNodeID, namespaces []string) string {
	text, index, uri := id.NodeID.String(), int(id.NodeID.Namespace()), id.NamespaceURI
	if uri == "" && index > 0 && index < len(namespaces) {
		uri = namespaces[index]
		if strings.Contains(uri, ";") || slices.Index(namespaces, uri) != index {
			uri = ""
		}
	}
	if uri != "" {
		text = "nsu=" + uri + ";" + strings.TrimPrefix(text, fmt.Sprintf("ns=%d;", index))
	}
	if id.ServerIndex != 0 {
		text = fmt.Sprintf("svr=%d;%s", id.ServerIndex, text)
	}
	return text
}

// in returns the ID on a server with these namespaces, or the null ID.
func (n node) in(namespaces []string) *ua.NodeID {
	if n.uri == "" {
		return n.id
	}
	id, err := ua.ParseNodeID(fmt.Sprintf("ns=%d;%s", slices.Index(namespaces, n.uri), n.identifier))
	if err != nil {
		return ua.NewTwoByteNodeID(0)
	}
	return id
}
