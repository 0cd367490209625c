package ldap

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	ber "github.com/go-asn1-ber/asn1-ber"
	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

func TestFilterParameters(t *testing.T) {
	t.Parallel()
	for template, want := range map[string]string{
		"cn=:v":                               `(cn=a\2a,\28)`,
		"(&(cn=*:v*)(mail=:v@example.com))":   `(&(cn=*a\2a,\28*)(mail=a\2a,\28@example.com))`,
		"(cn:dn:=:v)":                         `(cn:dn:=a\2a,\28)`,
		"(|(:dn:2.5.13.5:=:v)(at=12:30 :15))": `(|(:dn:2.5.13.5:=a\2a,\28)(at=12:30 :15))`,
		"(|(proxy=smtp:v)(proxy=smtp::v))":    `(|(proxy=smtp:v)(proxy=smtp:a\2a,\28))`,
		"(member=uid=:v,dc=x)":                `(member=uid=a\2a\5c,\28,dc=x)`,
	} {
		if got, err := newBinder(map[string]connector.Value{"v": []byte("a*,(")}).filter(template); got != want {
			t.Errorf("%s = %s, %v; want %s", template, got, err, want)
		}
	}
}

func TestEmptySubstring(t *testing.T) {
	t.Parallel()
	const want = `(|(cn=*)(sn=a*b)(o=*\2a\2a*))`
	got, err := newBinder(map[string]connector.Value{"v": {}, "stars": []byte("**")}).filter("(|(cn=*:v*)(sn=a*:v*:v*b)(o=*:stars*))")
	if got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

// FuzzParameter checks that the server receives each value unchanged, and no other structure.
func FuzzParameter(f *testing.F) {
	for _, seed := range []string{"*)(uid=*", "a,b=c+d", " x ", "#", "\x00\xff", `\`, ":v"} {
		f.Add(seed)
	}
	f.Fuzz(checkParameter)
}

func TestAllShortParameters(t *testing.T) {
	t.Parallel()
	alphabet := strings.Split(" #,+=\"\\<;*():a0é\x00\n\xff", "")
	for _, a := range alphabet {
		for _, b := range alphabet {
			for _, c := range alphabet {
				checkParameter(t, a+b+c)
			}
		}
	}
}

func checkParameter(t *testing.T, value string) {
	t.Helper()
	b := newBinder(map[string]connector.Value{"v": []byte(value)})
	filter, err := b.filter("(uid=:v)")
	if err != nil {
		t.Fatal(err)
	}
	if p, _ := goldap.CompileFilter(filter); p.Tag != goldap.FilterEqualityMatch || p.Children[1].Data.String() != value {
		t.Errorf("%q becomes the filter %s", value, filter)
	}
	if dn, err := b.dn("dn", "uid=:v,dc=x"); err == nil {
		if parsed, err := goldap.ParseDN(dn); err != nil || len(parsed.RDNs) != 2 || parsed.RDNs[0].Attributes[0].Value != value {
			t.Errorf("%q becomes the DN %s (%v)", value, dn, err)
		}
	}
	_, _ = b.filter(value) // as a template, it must not panic
}

// rangingServer returns at most three values of an attribute at a time, as Active Directory does
// with 1,500.
type rangingServer struct{ members []string }

func (s rangingServer) Search(request *goldap.SearchRequest) (*goldap.SearchResult, error) {
	from := 0
	_, _ = fmt.Sscanf(request.Attributes[0], "member;range=%d-*", &from)
	to := min(from+3, len(s.members))
	name := fmt.Sprintf("member;Range=%d-%d", from, to-1)
	if to == len(s.members) {
		name = fmt.Sprintf("member;range=%d-*", from)
	}
	return &goldap.SearchResult{Entries: []*goldap.Entry{goldap.NewEntry("cn=group", map[string][]string{"member": nil, name: s.members[from:to]})}}, nil
}

func TestRangedAttributes(t *testing.T) {
	t.Parallel()
	l := &link{spec: &odb.OutgoingSpec{LDAP: odb.LDAPConnection{PageSize: 10}}}
	for n := 1; n < 11; n++ {
		s := rangingServer{strings.Split("abcdefghij"[:n], "")}
		result, err := l.search(s, goldap.SearchRequest{Attributes: []string{"member"}}, 10)
		if got := result.Entries[0].Attributes; err != nil || len(got) != 1 || !slices.Equal(got["member"], s.members) {
			t.Errorf("%d members: got %v, %v", n, got, err)
		}
	}
	result, err := l.search(rangingServer{strings.Split("abcdefgh", "")}, goldap.SearchRequest{Attributes: []string{"member;range=3-*"}}, 10)
	if got := fmt.Sprint(result.Entries[0].Attributes); err != nil || got != "map[member;Range=3-5:[d e f]]" {
		t.Errorf("an explicit range: got %s, %v", got, err)
	}
}

func nested(depth int) []byte {
	p := ber.NewString(ber.ClassUniversal, ber.TypePrimitive, ber.TagOctetString, strings.Repeat("\x30", 300), "")
	for range depth - 1 {
		outer := ber.NewSequence("")
		outer.AppendChild(p)
		p = outer
	}
	return p.Bytes()
}

func limitCases() map[string]error {
	return map[string]error{
		string(bytes.Repeat(nested(maxDepth), 20)):              nil,
		"\x30\x84\x00\x00\x00\x04\x30\x00\x04\x00\x30\x00":      nil,
		string(nested(maxDepth + 1)):                            errTooLarge,
		string(bytes.Repeat(nested(2), 300)):                    errTooLarge,
		"\x30\x84\x7f\xff\xff\xff":                              errTooLarge,
		"\x30\x82\x40\x00" + strings.Repeat("\x04\x00", 0x2000): errTooLarge,
		"\x30\x03\x04\x7f":                                      errProtocol,
		"\x30\x80":                                              errProtocol,
		"HTTP/1.1 400 Bad Request":                              errProtocol,
	}
}

func scanInParts(data []byte, size int) error {
	limit := newLimit(nil)
	for part := range slices.Chunk(data, size) {
		if err := limit.scan(part); err != nil {
			return err
		}
	}
	return nil
}

func TestLimitChecksFraming(t *testing.T) {
	t.Parallel()
	for response, want := range limitCases() {
		if err := scanInParts([]byte(response), 4096); !errors.Is(err, want) {
			t.Errorf("%.20q: error = %v, want %v", response, err, want)
		}
	}
}

// FuzzLimit checks that the verdict does not depend on how the data arrives.
func FuzzLimit(f *testing.F) {
	for response := range limitCases() {
		f.Add([]byte(response))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if whole, bytewise := scanInParts(data, 1<<30), scanInParts(data, 1); !errors.Is(whole, bytewise) {
			t.Errorf("at once: %v; byte by byte: %v", whole, bytewise)
		}
	})
}

// fixedServer returns the same page for every request.
type fixedServer goldap.SearchResult

func (s *fixedServer) Search(*goldap.SearchRequest) (*goldap.SearchResult, error) {
	return (*goldap.SearchResult)(s), nil
}

func TestDirSyncPage(t *testing.T) {
	t.Parallel()
	s := &fixedServer{
		Entries:  []*goldap.Entry{goldap.NewEntry("cn=a", map[string][]string{"mail": nil})},
		Controls: []goldap.Control{&goldap.ControlDirSync{Flags: 1, Cookie: []byte{255}}},
	}
	result, err := new(link).dirSync(s, nil)
	if got := fmt.Sprint(result); err != nil || got != "{[{cn=a map[mail:[]] map[]}] /w== true}" {
		t.Errorf("got %s, %v", got, err)
	}
}
