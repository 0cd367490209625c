package opcua

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gopcua/opcua/ua"
	"github.com/gopcua/opcua/uapolicy"

	"signalbox.internal/build/testkit"
)

func TestValues(t *testing.T) {
	t.Parallel()
	for _, c := range [][3]string{
		{"boolean", "true"},
		{"byte", "[1,255]"},
		{"float", "21.3"},
		{"int32", "[]"},
		{"int64", `"-9007199254740993"`},
		{"uint64", "7"},
		{"datetime", `"2026-03-01T10:15:00Z"`},
		{"bytestring", `"AQI="`},
		{"string", `["a","ü"]`},
		{"sbyte", "128", "does not fit"},
		{"int32", "1.5", "does not fit"},
		{"double", "null", "does not fit"},
		{"double", "[1,null]", "does not fit"},
		{"int16", "[[1]]", "does not fit"},
		{"guid", `"a"`, "cannot be written"},
	} {
		v, err := toVariant([]byte(c[1]), c[0])
		if err != nil || c[2] != "" {
			if c[2] == "" || !strings.Contains(fmt.Sprint(err), c[2]) {
				t.Errorf("%q: got the error %v", c, err)
			}
			continue
		}
		encoded, _ := v.Encode()
		decoded := new(ua.Variant)
		decoded.Decode(encoded)
		got, _ := json.Marshal(newReading(node{}, &ua.DataValue{Value: decoded}, time.Now()).Value)
		if string(got) != c[1] || writableTypes[decoded.Type()-1].name != c[0] {
			t.Errorf("%q: got %s of the type %v", c, got, decoded.Type())
		}
	}
	if r := newReading(node{}, &ua.DataValue{Value: ua.MustVariant(float32(math.NaN()))}, time.Now()); r.Quality != qualityBad || r.Value != nil {
		t.Errorf("got %+v for NaN, want bad quality", r)
	}
}

func TestNodeIDs(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"i=2259": "i=2259", "ns=3;s=a;b": "ns=3;s=a;b", "s=a;b": "s=a;b", "nsu=urn:plant;i=70000": "ns=1;i=70000", "nsu=urn:other;i=5": "i=0",
		"Level": "", "ns=2;i=x": "", "ns=70000;i=1": "", "nsu=urn:plant": "",
	} {
		got := ""
		if n, err := parseNode(text); err == nil {
			got = n.in([]string{"http://opcfoundation.org/UA/", "urn:plant"}).String()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestAlteredChunksAreRejected(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	a, b := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	for _, policy := range policyURIs {
		client, _ := uapolicy.Symmetric(policy, a, b)
		server, _ := uapolicy.Symmetric(policy, b, a)
		for i := range 100 {
			payload, encrypt := bytes.Repeat([]byte{byte(i)}, 8+random.IntN(100)), i%2 == 0
			chunk, _ := protection{client, true, encrypt}.seal(make([]byte, 16), payload)
			receiver := protection{server, true, encrypt}
			if got, err := receiver.open(slices.Clone(chunk), 16); !bytes.Equal(got, payload) || int(binary.LittleEndian.Uint32(chunk[4:])) != len(chunk) {
				t.Fatalf("got %x, %v; want %x", got, err, payload)
			}
			chunk[random.IntN(len(chunk))] ^= 1 << random.IntN(8)
			if _, err := receiver.open(chunk, 16); err == nil {
				t.Fatalf("%s accepted an altered chunk", policy)
			}
		}
	}
}

// script is a connection that ignores requests and returns prepared bytes.
type script struct {
	net.Conn
	io.Reader
}

func (s script) Read(p []byte) (int, error) { return s.Reader.Read(p) }
func (script) Write(p []byte) (int, error)  { return len(p), nil }

// readFrom reads a variable in an unprotected session whose server sends the given bytes.
func readFrom(response []byte) ([]*ua.DataValue, error) {
	c := &channel{socket: script{Reader: bytes.NewReader(response)}, chunkSize: minChunk, tokens: map[uint32]protection{0: {}}, renewAt: time.Now().Add(time.Hour)}
	return (&session{channel: c}).read(valueOf(ua.NewTwoByteNodeID(1)))
}

// chunkOf returns the first chunk that a server would send with the message.
func chunkOf(message any) []byte {
	b := ua.NewBuffer([]byte{1, 0, 0, 0, 1, 0, 0, 0})
	b.WriteStruct(ua.NewFourByteExpandedNodeID(0, ua.ServiceTypeID(message)))
	b.WriteStruct(message)
	chunk, _ := protection{}.seal(append([]byte("MSGF"), make([]byte, 12)...), b.Bytes())
	return chunk
}

func responseHeader(status ua.StatusCode) *ua.ResponseHeader {
	return &ua.ResponseHeader{ServiceResult: status, ServiceDiagnostics: new(ua.DiagnosticInfo)}
}

func validResponse() []byte {
	return chunkOf(&ua.ReadResponse{ResponseHeader: responseHeader(0), Results: []*ua.DataValue{{EncodingMask: ua.DataValueValue, Value: ua.MustVariant([]int16{7})}}})
}

func TestBadResponses(t *testing.T) {
	t.Parallel()
	altered := func(at int, value byte) []byte {
		chunk := validResponse()
		chunk[at] = value
		return chunk
	}
	for want, response := range map[string][]byte{
		"<nil>":                     validResponse(),
		"unexpected EOF":            validResponse()[:30],
		"uses opc.tcp":              []byte("HTTP/1.1 400 Bad Request"),
		"security checks":           altered(12, 9),
		"is out of sequence":        altered(16, 2),
		"out of sequence":           altered(20, 2),
		"0 results instead of 1":    chunkOf(&ua.ReadResponse{ResponseHeader: responseHeader(0)}),
		"WriteResponse instead":     chunkOf(&ua.WriteResponse{ResponseHeader: responseHeader(0)}),
		"BadTooManyOperations":      chunkOf(&ua.ServiceFault{ResponseHeader: responseHeader(ua.StatusBadTooManyOperations)}),
		"malformed":                 chunkOf(&ua.OpenSecureChannelRequest{RequestHeader: &ua.RequestHeader{AuthenticationToken: ua.NewTwoByteNodeID(0)}}),
		`reports BadTimeout "slow"`: []byte("ERRF\x14\x00\x00\x00\x00\x00\x0a\x80\x04\x00\x00\x00slow"),
	} {
		if _, err := readFrom(response); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func FuzzResponse(f *testing.F) {
	f.Add(validResponse())
	f.Fuzz(func(t *testing.T, response []byte) {
		values, _ := readFrom(response)
		for _, v := range values {
			if _, err := json.Marshal(newReading(node{}, v, time.Now())); err != nil {
				t.Error(err)
			}
		}
	})
}
