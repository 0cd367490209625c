package ldap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

const (
	everything   = "(objectClass=*)"
	noAttributes = "1.1"
	rangeOption  = ";range="
)

type searchArgs struct {
	connector.On
	Filter      string                     `json:"filter" help:"Search filter with :name parameters, such as (uid=:uid)." required:"true"`
	Params      map[string]connector.Value `json:"params" help:"Values of the parameters in filter and base. They are escaped."`
	Base        *string                    `json:"base" help:"DN at which the search starts. Defaults to the connection's base DN. An empty base with the scope base selects the root DSE."`
	Scope       string                     `json:"scope" help:"sub (default): the base and everything below it; one: its children; base: only the base." enum:"sub,one,base"`
	Attributes  []string                   `json:"attributes" help:"Attributes to return. By default, all except operational ones; + selects those."`
	Max         int                        `json:"max" help:"Fail if more entries match. It cannot exceed the connection's max_entries."`
	ShowDeleted bool                       `json:"show_deleted" help:"Also return the deleted entries of Active Directory."`
	Controls    []control                  `json:"controls" help:"Further request controls. Response controls are not returned."`

	request goldap.SearchRequest
}

// Read implements [connector.Reader].
func (a *searchArgs) Read(operation string) error {
	scope, known := map[string]int{"sub": goldap.ScopeWholeSubtree, "one": goldap.ScopeSingleLevel, "base": goldap.ScopeBaseObject}[cmp.Or(a.Scope, "sub")]
	b := newBinder(a.Params)
	filter, filterErr := b.filter(a.Filter)
	base, baseErr := b.dn("base", *cmp.Or(a.Base, new("")))
	controls, controlsErr := a.controls()
	a.request = goldap.SearchRequest{BaseDN: base, Scope: scope, Filter: filter, Attributes: a.Attributes, Controls: controls}
	return wrongArgs(operation, a.On,
		require(a.Filter != "", "filter is required; "+everything+" matches all entries"), filterErr, baseErr, controlsErr, b.unused(),
		require(known, "scope must be sub, one or base"), require(a.Max >= 0, "max must not be negative"))
}

type searchResult struct {
	Entries   []entry  `json:"entries"`
	Referrals []string `json:"referrals" help:"URLs of other servers that may have more entries. They are not followed."`
}

type entry struct {
	DN         string              `json:"dn"`
	Attributes map[string][]string `json:"attributes" help:"Text attributes, named as the server spells them."`
	Binary     map[string][][]byte `json:"binary" help:"Binary attributes."`
}

// searcher runs one search request; [*goldap.Conn] is one.
type searcher interface {
	Search(request *goldap.SearchRequest) (*goldap.SearchResult, error)
}

func runSearch(ctx context.Context, l *link, _ *service.Call, a *searchArgs) (result searchResult, err error) {
	limit := l.spec.LDAP.MaxEntries
	if a.Max > 0 {
		limit = min(limit, a.Max)
	}
	if rootDSE := a.Base != nil && *a.Base == "" && a.Scope == "base"; !rootDSE {
		a.request.BaseDN = cmp.Or(a.request.BaseDN, l.spec.LDAP.BaseDN)
	}
	err = l.do(ctx, fmt.Sprintf("search %q", a.request.BaseDN), func(c *conn) (err error) {
		result, err = l.search(c.client, a.request, limit)
		if errors.Is(err, goldap.ErrSizeLimitExceeded) {
			return l.tooLarge("more than %d entries match; narrow the filter, or raise max or ldap.max_entries", limit)
		}
		return err
	})
	return result, err
}

// search reads all pages. The error is [goldap.ErrSizeLimitExceeded] if more than limit entries match.
func (l *link) search(s searcher, request goldap.SearchRequest, limit int) (searchResult, error) {
	result := searchResult{Entries: []entry{}, Referrals: []string{}}
	paging := goldap.NewControlPaging(uint32(min(l.spec.LDAP.PageSize, limit+1)))
	controls := request.Controls
	request.Controls = append(slices.Clone(controls), paging)
	for {
		page, err := s.Search(&request)
		if err != nil {
			return result, err
		}
		if len(result.Entries)+len(page.Entries) > limit {
			return result, goldap.ErrSizeLimitExceeded
		}
		for _, found := range page.Entries {
			result.Entries = append(result.Entries, l.entryOf(found))
		}
		result.Referrals = append(result.Referrals, page.Referrals...)
		next, _ := goldap.FindControl(page.Controls, goldap.ControlTypePaging).(*goldap.ControlPaging)
		if next == nil || len(next.Cookie) == 0 {
			break
		}
		paging.SetCookie(next.Cookie)
	}
	slices.Sort(result.Referrals)
	result.Referrals = slices.Compact(result.Referrals)
	// Ranges are read last, because some servers keep only one paged search per connection.
	if !slices.ContainsFunc(request.Attributes, func(name string) bool { return strings.Contains(strings.ToLower(name), rangeOption) }) {
		for i := range result.Entries {
			if err := l.completeRanges(s, &result.Entries[i], controls); err != nil {
				return result, err
			}
		}
	}
	return result, nil
}

func (l *link) entryOf(found *goldap.Entry) entry {
	e := entry{DN: found.DN, Attributes: map[string][]string{}, Binary: map[string][][]byte{}}
	for _, a := range found.Attributes {
		l.set(&e, a.Name, a.ByteValues)
	}
	return e
}

// set stores an attribute as text unless it is known to be binary or is not UTF-8.
func (l *link) set(e *entry, name string, values [][]byte) {
	if len(values) == 0 {
		return
	}
	words := strings.Split(strings.ToLower(name), ";")
	if l.binary[words[0]] || slices.Contains(words[1:], "binary") || slices.ContainsFunc(values, func(v []byte) bool { return !utf8.Valid(v) }) {
		e.Binary[name] = values
		return
	}
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = string(v)
	}
	e.Attributes[name] = texts
}

// completeRanges reads the rest of each attribute that Active Directory returned in part, as in
// member;range=0-1499, and stores it under its plain name.
func (l *link) completeRanges(s searcher, e *entry, controls []goldap.Control) error {
	parts := map[string][][]byte{}
	for name, values := range e.Binary {
		if strings.Contains(strings.ToLower(name), rangeOption) {
			parts[name] = values
		}
	}
	for name, texts := range e.Attributes {
		if strings.Contains(strings.ToLower(name), rangeOption) {
			parts[name] = bytesOf(texts)
		}
	}
	for name, values := range parts {
		delete(e.Attributes, name)
		delete(e.Binary, name)
		plain, next := parseRange(name)
		for next > 0 {
			page, err := s.Search(&goldap.SearchRequest{
				BaseDN: e.DN, Scope: goldap.ScopeBaseObject, Filter: everything, Attributes: []string{fmt.Sprintf("%s%s%d-*", plain, rangeOption, next)},
				Controls: controls,
			})
			if err != nil {
				return err
			}
			part := rangeOf(page, plain)
			if part == nil { // the remaining values have been removed meanwhile
				break
			}
			_, following := parseRange(part.Name)
			if following > 0 && following <= next {
				return connector.Rejected(l.host.Name(), fmt.Errorf("the server repeated a range of %.100s in %.200q", plain, e.DN))
			}
			values, next = append(values, part.ByteValues...), following
		}
		l.set(e, plain, values)
	}
	return nil
}

// parseRange returns an attribute's name without its range, and the index at which the next
// range starts; 0 if none follows.
func parseRange(name string) (plain string, next int) {
	options := strings.Split(name, ";")
	options = slices.DeleteFunc(options, func(option string) bool {
		bounds, ranged := strings.CutPrefix(strings.ToLower(option), rangeOption[1:])
		_, last, _ := strings.Cut(bounds, "-")
		if n, err := strconv.Atoi(last); ranged && err == nil {
			next = n + 1
		}
		return ranged
	})
	return strings.Join(options, ";"), next
}

func rangeOf(page *goldap.SearchResult, plain string) *goldap.EntryAttribute {
	for _, found := range page.Entries {
		for _, a := range found.Attributes {
			if name, _ := parseRange(a.Name); name != a.Name && strings.EqualFold(name, plain) {
				return a
			}
		}
	}
	return nil
}

func bytesOf(texts []string) [][]byte {
	values := make([][]byte, len(texts))
	for i, text := range texts {
		values[i] = []byte(text)
	}
	return values
}

// binaryAttributes returns the well-known binary attributes and more, in lower case.
func binaryAttributes(more []string) map[string]bool {
	const known = `audio authorityRevocationList cACertificate certificateRevocationList crossCertificatePair deltaRevocationList
		jpegPhoto photo thumbnailPhoto thumbnailLogo userCertificate userPKCS12 userSMIMECertificate userPassword
		objectGUID objectSid sIDHistory tokenGroups nTSecurityDescriptor logonHours mS-DS-ConsistencyGuid
		msExchMailboxGuid msExchMasterAccountSid schemaIDGUID GUID`
	names := map[string]bool{}
	for _, name := range append(strings.Fields(known), more...) {
		names[strings.ToLower(name)] = true
	}
	return names
}
