package ldap

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// dirSyncBytes is the requested size of a page. Active Directory raises smaller values to it.
const dirSyncBytes = 1 << 20

type dirSyncArgs struct {
	connector.On
	Filter         string                     `json:"filter" help:"Search filter with :name parameters, such as (objectClass=user)." required:"true"`
	Params         map[string]connector.Value `json:"params" help:"Values of the parameters in filter and base. They are escaped."`
	Base           string                     `json:"base" help:"The root of a directory partition, such as the domain. Defaults to the connection's base DN."`
	Attributes     []string                   `json:"attributes" help:"Attributes whose changes are returned. By default, all. Include isDeleted to see deletions."`
	Cookie         string                     `json:"cookie" help:"The cookie of the previous result. Without it, all matching entries are returned."`
	ObjectSecurity bool                       `json:"object_security" help:"Return only what the user may read. Without it, the user needs the right Replicating Directory Changes."`

	request goldap.SearchRequest
}

// Read implements [connector.Reader].
func (a *dirSyncArgs) Read(operation string) error {
	b := newBinder(a.Params)
	filter, filterErr := b.filter(a.Filter)
	base, baseErr := b.dn("base", a.Base)
	cookie, cookieErr := base64.StdEncoding.DecodeString(a.Cookie)
	var flags int64
	if a.ObjectSecurity {
		flags = goldap.DirSyncObjectSecurity
	}
	a.request = goldap.SearchRequest{
		BaseDN: base, Scope: goldap.ScopeWholeSubtree, Filter: filter, Attributes: a.Attributes,
		Controls: []goldap.Control{goldap.NewRequestControlDirSync(flags, dirSyncBytes, cookie)},
	}
	return wrongArgs(operation, a.On,
		require(a.Filter != "", "filter is required; "+everything+" matches all entries"), filterErr, baseErr, b.unused(),
		require(cookieErr == nil, "cookie must be the unchanged cookie of an earlier result"))
}

type dirSyncResult struct {
	Entries []entry `json:"entries" help:"The changed entries with their changed attributes. A removed attribute has an empty list in attributes."`
	Cookie  string  `json:"cookie" help:"The position after these changes. Store it when they have been processed."`
	More    bool    `json:"more" help:"Whether further changes are waiting."`
}

func runDirSync(ctx context.Context, l *link, _ *service.Call, a *dirSyncArgs) (result dirSyncResult, err error) {
	a.request.BaseDN = cmp.Or(a.request.BaseDN, l.spec.LDAP.BaseDN)
	err = l.do(ctx, fmt.Sprintf("read the changes of %q with DirSync", a.request.BaseDN), func(c *conn) (err error) {
		result, err = l.dirSync(c.client, &a.request)
		return err
	})
	return result, err
}

// dirSync reads one page of changes.
func (l *link) dirSync(s searcher, request *goldap.SearchRequest) (dirSyncResult, error) {
	page, err := s.Search(request)
	if err != nil {
		return dirSyncResult{}, err
	}
	state, _ := goldap.FindControl(page.Controls, goldap.ControlTypeDirSync).(*goldap.ControlDirSync)
	if state == nil || len(state.Cookie) == 0 {
		return dirSyncResult{}, connector.Rejected(l.host.Name(), errors.New("the server returned no DirSync cookie; only Active Directory supports dirSync"))
	}
	result := dirSyncResult{Entries: []entry{}, Cookie: base64.StdEncoding.EncodeToString(state.Cookie), More: state.Flags != 0}
	for _, found := range page.Entries {
		e := l.entryOf(found)
		if err := l.completeRanges(s, &e, []goldap.Control{showDeleted()}); err != nil {
			return dirSyncResult{}, err
		}
		for _, a := range found.Attributes {
			if plain, _ := parseRange(a.Name); e.Attributes[plain] == nil && e.Binary[plain] == nil {
				e.Attributes[plain] = []string{}
			}
		}
		result.Entries = append(result.Entries, e)
	}
	return result, nil
}
