package opcua

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/common/readings"
)

// fakeServer is a connection that responds to each request, which must fit one chunk.
type fakeServer struct {
	net.Conn
	respond func(request any) any
	pending bytes.Buffer
}

func (f *fakeServer) Read(p []byte) (int, error) { return f.pending.Read(p) }

func (f *fakeServer) Write(p []byte) (int, error) {
	_, request, err := ua.DecodeService(p[24:])
	chunk := chunkOf(f.respond(request))
	copy(chunk[16:24], p[16:24])
	f.pending.Write(chunk)
	return len(p), err
}

func fakeSession(respond func(request any) any) *session {
	return &session{channel: &channel{socket: &fakeServer{respond: respond}, chunkSize: maxChunk, tokens: map[uint32]protection{0: {}}, renewAt: time.Now().Add(time.Hour)}}
}

func readResponse(request any, value func(id uint32) any) *ua.ReadResponse {
	response := &ua.ReadResponse{ResponseHeader: responseHeader(0)}
	for _, item := range request.(*ua.ReadRequest).NodesToRead {
		response.Results = append(response.Results, &ua.DataValue{EncodingMask: ua.DataValueValue, Value: ua.MustVariant(value(item.NodeID.IntID()))})
	}
	return response
}

func TestReadsRespectLimits(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		advertised         any
		actual, rejections int
		status             ua.StatusCode
	}{
		"true":        {uint32(50), 50, 0, ua.StatusBadTooManyOperations},
		"none":        {uint32(0), 50, 1, ua.StatusBadTooManyOperations},
		"false":       {uint32(math.MaxUint32), 7, 3, ua.StatusBadTooManyOperations},
		"no number":   {"many", 1, 1, ua.StatusBadTooManyOperations},
		"large value": {uint32(0), 50, 2, ua.StatusBadResponseTooLarge},
	} {
		rejections := 0
		s := fakeSession(func(request any) any {
			if len(request.(*ua.ReadRequest).NodesToRead) > c.actual {
				rejections++
				return &ua.ServiceFault{ResponseHeader: responseHeader(c.status)}
			}
			return readResponse(request, func(id uint32) any {
				if id >= 60 {
					return c.advertised
				}
				return id
			})
		})
		if err := s.readCapabilities(); err != nil {
			t.Fatal(name, err)
		}
		var items []*ua.ReadValueID
		for i := range uint32(60) {
			items = append(items, valueOf(ua.NewNumericNodeID(1, i)))
		}
		for range 2 {
			values, err := s.read(items...)
			if !slices.EqualFunc(values, items, func(v *ua.DataValue, item *ua.ReadValueID) bool { return v.Value.Value() == item.NodeID.IntID() }) {
				t.Errorf("%s: got %d values and %v, want 60 in order", name, len(values), err)
			}
		}
		if rejections != c.rejections {
			t.Errorf("%s: got %d rejections, want %d", name, rejections, c.rejections)
		}
	}
}

func TestOversizedWriteIsNotSent(t *testing.T) {
	t.Parallel()
	for name, limits := range map[string][2]uint32{"bytes": {9000, 0}, "chunks": {0, 1}} {
		ack, _ := binary.Append([]byte("ACKF"), binary.LittleEndian, []uint32{28, 0, minChunk, minChunk, limits[0], limits[1]})
		c, _ := openChannel(script{Reader: bytes.NewReader(ack)}, "", noSecurity)
		before, value := c.sent, &ua.DataValue{EncodingMask: ua.DataValueValue, Value: ua.MustVariant(make([]byte, 9000))}
		err := c.send("MSG", &ua.WriteRequest{NodesToWrite: []*ua.WriteValue{{NodeID: ua.NewTwoByteNodeID(1), Value: value}}}, nil)
		if !hasStatus(err, ua.StatusBadRequestTooLarge) || !fault(ua.StatusBadRequestTooLarge).unexecuted() || c.sent != before {
			t.Errorf("%s: got %v after %d chunks, want a certain rejection", name, err, c.sent-before)
		}
	}
}

func children(from, count int) (list []*ua.ReferenceDescription) {
	for i := range count {
		list = append(list, &ua.ReferenceDescription{
			ReferenceTypeID: ua.NewTwoByteNodeID(0), NodeID: ua.NewNumericExpandedNodeID(1, uint32(from+i)), NodeClass: ua.NodeClassObject,
			BrowseName: &ua.QualifiedName{Name: fmt.Sprint("N", from+i)}, DisplayName: new(ua.LocalizedText), TypeDefinition: ua.NewTwoByteExpandedNodeID(0),
		})
	}
	return list
}

func TestBrowsingAServerThatPagesForever(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		size, step int // of the server's pages
		query      base.BrowseRequest
		want       string
	}{
		"first page":  {2, 2, base.BrowseRequest{Limit: 3}, "[N0 N1 N2] 3 "},
		"second page": {2, 2, base.BrowseRequest{Limit: 3, Offset: 3}, "[N3 N4 N5] 6 "},
		"search":      {2, 2, base.BrowseRequest{Limit: 2, Offset: 1, Search: "n1"}, "[N10 N11] 3 "},
		"same page":   {2, 0, base.BrowseRequest{Limit: 3}, "[N0 N1] 0 the list may be incomplete"},
		"empty pages": {0, 0, base.BrowseRequest{Limit: 3}, "[] 0 the list may be incomplete"},
		"no end":      {1000, 1000, base.BrowseRequest{Limit: 3, Search: "N99999"}, "[N99999] 0 the list is incomplete"},
	} {
		at, released := 0, false
		s := fakeSession(func(request any) any {
			if _, ok := request.(*ua.ReadRequest); ok {
				return readResponse(request, func(uint32) any { return []string{"", "urn:plant"} })
			}
			results := []*ua.BrowseResult{{ContinuationPoint: []byte{1}, References: children(at, c.size)}}
			at += c.step
			if next, ok := request.(*ua.BrowseNextRequest); ok {
				released = next.ReleaseContinuationPoints
				return &ua.BrowseNextResponse{ResponseHeader: responseHeader(0), Results: results}
			}
			return &ua.BrowseResponse{ResponseHeader: responseHeader(0), Results: results}
		})
		page, err := s.browse(node{id: ua.NewTwoByteNodeID(85)}, c.query)
		var names []string
		for _, item := range page.Items {
			names = append(names, item.Name)
		}
		if got := fmt.Sprintln(names, page.Next, page.Error); err != nil || !released || !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, %v, released %t; want %q", name, got, err, released, c.want)
		}
	}
}

func TestBrowsedIDs(t *testing.T) {
	t.Parallel()
	for want, id := range map[string]*ua.ExpandedNodeID{
		"i=85":                ua.NewTwoByteExpandedNodeID(85),
		"nsu=urn:plant;s=a;b": ua.NewStringExpandedNodeID(1, "a;b"),
		"ns=2;i=1":            ua.NewNumericExpandedNodeID(2, 1),
		"ns=3;i=1":            ua.NewNumericExpandedNodeID(3, 1),
		"ns=9;i=1":            ua.NewNumericExpandedNodeID(9, 1),
		"svr=1;nsu=urn:x;i=1": ua.NewExpandedNodeID(ua.NewTwoByteNodeID(1), "urn:x", 1),
	} {
		if got := formatNode(id, []string{"ua", "urn:plant", "urn:a;b", "urn:plant"}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func FuzzBrowse(f *testing.F) {
	f.Add(chunkOf(&ua.BrowseResponse{ResponseHeader: responseHeader(0), Results: []*ua.BrowseResult{{References: children(0, 3)}}}))
	f.Fuzz(func(t *testing.T, response []byte) {
		s, list := fakeSession(nil), listing{query: base.BrowseRequest{Limit: 2}, seen: map[string]bool{}}
		s.channel.socket = script{Reader: bytes.NewReader(response)}
		err := list.fill(s, ua.NewTwoByteNodeID(85))
		if len(list.page.Items) > 2 {
			t.Errorf("got %v and %v, want at most two items", list.page, err)
		}
	})
}

func TestMissingNotifications(t *testing.T) {
	t.Parallel()
	for messages, want := range map[string]uint32{ // d: data; k: keep-alive
		"k1 d1 d2 k3 k3 d3": 0, "d1 k2 k3 d4": 0, "d1 k1 k1 d2": 0, "d1 k0 d2": 0, "d4294967295 k1 d1 d2": 0,
		"d1 d4": 2, "d1 k3": 1, "d1 k2 k2 d3": 1,
	} {
		var s sequence
		var got, number uint32
		for m := range strings.FieldsSeq(messages) {
			fmt.Sscan(m[1:], &number)
			got += s.missed(number, m[0] == 'k')
		}
		if got != want {
			t.Errorf("%s: got %d missing, want %d", messages, got, want)
		}
	}
}

func TestPartialAndScaledValues(t *testing.T) {
	t.Parallel()
	s := subscriber{values: readings.Values{"v": {Scale: 10}}}
	for want, raw := range map[string]any{
		"[10,null] uncertain element 1: the value is NaN": []float64{1, math.NaN()},
		"null bad element 0: the value is +Inf":           []float64{math.Inf(1)},
		"[10,100000000000000000] good":                    []uint64{1, 1e16},
		`"12" good`:                                       "12",
		"null bad 1e+308 is out of range":                 1e308,
	} {
		c := Change{Name: "v", reading: newReading(node{}, &ua.DataValue{Value: ua.MustVariant(raw)}, time.Now())}
		s.scale(&c)
		value, _ := json.Marshal(c.Value)
		if got := fmt.Sprintln(string(value), c.Quality, c.Error); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
