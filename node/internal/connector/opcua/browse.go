package opcua

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gopcua/opcua/id"
	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb/textlimit"
)

const (
	objectsFolder  = "i=85"
	maxChildren    = 100_000
	maxBrowseBytes = 64 << 20
	maxEmptyPages  = 20 // consecutive responses without a new child
	maxName        = 256
	maxNodeID      = 4096
)

var _ connector.Browser = (*link)(nil)

// Browse implements [connector.Browser].
func (l *link) Browse(ctx context.Context, q base.BrowseRequest) (page base.BrowseResult, err error) {
	parent, err := parseNode(cmp.Or(q.Parent, objectsFolder))
	if err != nil {
		return page, fmt.Errorf("the parent %w", err)
	}
	err = l.query(ctx, func(s *session) (err error) {
		page, err = s.browse(parent, q)
		return err
	})
	if e, ok := errors.AsType[*untrustedError](err); ok {
		page.Untrusted = &e.ServerCertificate
	}
	if hasStatus(err, ua.StatusBadNodeIDUnknown, ua.StatusBadNodeIDInvalid) {
		err = fmt.Errorf("the server has no node %.200q; browse without a node ID to start at the top", parent.text)
	}
	return page, err
}

// listing collects one page of a node's children.
type listing struct {
	query      base.BrowseRequest // with Search in lowercase
	namespaces []string
	page       base.BrowseResult
	ids        []*ua.NodeID // of page.Items
	seen       map[string]bool
	matches    int
}

// browse starts at the first child for each page, because a continuation point belongs to one
// session and servers have few of them.
func (s *session) browse(parent node, q base.BrowseRequest) (base.BrowseResult, error) {
	if err := s.readNamespaces(); err != nil {
		return base.BrowseResult{}, err
	}
	q.Search = strings.ToLower(q.Search)
	list := listing{query: q, namespaces: s.namespaces, seen: map[string]bool{}}
	err := list.fill(s, parent.in(s.namespaces))
	if err == nil {
		err = s.describe(list.page.Items, list.ids)
	}
	return list.page, err
}

func (l *listing) fill(s *session, parent *ua.NodeID) error {
	start := s.channel.bytesReceived.Load()
	result, err := s.browseFirst(parent)
	for empty := 0; err == nil; result, err = s.browseNext(result.ContinuationPoint) {
		before := len(l.seen)
		for _, reference := range result.References {
			l.add(reference)
		}
		empty++
		if len(l.seen) > before {
			empty = 0
		}
		switch {
		case len(result.ContinuationPoint) == 0:
			return nil
		case l.page.Next > 0:
		case empty >= maxEmptyPages:
			l.page.Error = "the list may be incomplete: the server announces more children, but sends no new ones"
		case len(l.seen) >= maxChildren, s.channel.bytesReceived.Load()-start > maxBrowseBytes:
			l.page.Error = fmt.Sprintf("the list is incomplete: only the first %d children were examined; enter other node IDs manually", len(l.seen))
		default:
			continue
		}
		_, err = s.call(&ua.BrowseNextRequest{ReleaseContinuationPoints: true, ContinuationPoints: [][]byte{result.ContinuationPoint}})
		return ignoreFault(err)
	}
	return err
}

func (l *listing) add(r *ua.ReferenceDescription) {
	text := formatNode(r.NodeID, l.namespaces)
	if l.page.Next > 0 || l.seen[text] {
		return
	}
	l.seen[text] = true
	item := base.BrowseItem{ID: text, Name: textlimit.Bytes(cmp.Or(r.DisplayName.Text, r.BrowseName.Name, text), maxName), Class: base.BrowseObject}
	if r.NodeClass == ua.NodeClassVariable {
		item.Class = base.BrowseVariable
	} else if r.NodeClass != ua.NodeClassObject {
		return
	}
	if !strings.Contains(strings.ToLower(item.Name+"\n"+text), l.query.Search) {
		return
	}
	n, err := parseNode(text)
	if err != nil || len(text) > maxNodeID {
		l.page.Error = fmt.Sprintf("children that are on another server or have an invalid node ID are omitted, such as %q", item.Name)
		return
	}
	if len(l.ids) == l.query.Limit {
		l.page.Next = l.matches
	} else if l.matches++; l.matches > l.query.Offset {
		l.page.Items, l.ids = append(l.page.Items, item), append(l.ids, n.in(l.namespaces))
	}
}

func (s *session) browseFirst(parent *ua.NodeID) (*ua.BrowseResult, error) {
	for size := uint32(maxNodes); ; size /= 4 {
		r, err := expect[*ua.BrowseResponse](s.call(&ua.BrowseRequest{
			View: &ua.ViewDescription{ViewID: ua.NewTwoByteNodeID(0)}, RequestedMaxReferencesPerNode: size,
			NodesToBrowse: []*ua.BrowseDescription{{
				NodeID: parent, BrowseDirection: ua.BrowseDirectionForward, ReferenceTypeID: ua.NewNumericNodeID(0, id.HierarchicalReferences), IncludeSubtypes: true,
				NodeClassMask: uint32(ua.NodeClassObject | ua.NodeClassVariable), ResultMask: uint32(ua.BrowseResultMaskAll),
			}},
		}))
		if err == nil {
			return soleResult(r.Results)
		}
		if !tooLarge(err) || size < 4 {
			return nil, err
		}
	}
}

func (s *session) browseNext(point []byte) (*ua.BrowseResult, error) {
	r, err := expect[*ua.BrowseNextResponse](s.call(&ua.BrowseNextRequest{ContinuationPoints: [][]byte{point}}))
	if err != nil {
		return nil, err
	}
	return soleResult(r.Results)
}

func soleResult(results []*ua.BrowseResult) (*ua.BrowseResult, error) {
	if err := checkCount(len(results), 1); err != nil {
		return nil, err
	}
	if status := results[0].StatusCode; qualityOf(status) == qualityBad {
		return nil, fault(status)
	}
	return results[0], nil
}
