package loop

import (
	"fmt"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/response"
	"signalbox.internal/node/internal/runtime/pipeline/store"
)

// A response is stored with its mark, under the ID of its request, which survives a correction of the record's other
// values. A second entry leads from the record to that ID, which survives a new mapping and another order of equal
// requests.

// sentRequest is a request of an item that its target has received.
type sentRequest struct {
	item  *pipeline.Item
	place int
	ids   []string // of all requests of the item
}

// add adds a response to the commit of its request's mark.
func (l *lateDelivery) add(item *pipeline.Item, o *outlet, id string, fields any) {
	text := response.StoredText(fields, l.mapping.usedOf(o.index))
	ids := o.resultIDsOf(item)
	request := sentRequest{item, slices.Index(ids, id), ids}
	setResponse(item, o, request.place, &store.Response{ID: id, Text: text})
	l.progress.addResponse(o.identity.ID+"/"+id, text)
	l.progress.addResponse(l.placeKey(o, request), id)
}

func setResponse(item *pipeline.Item, o *outlet, place int, r *store.Response) {
	if item.Responses == nil {
		item.Responses = map[int][]*store.Response{}
	}
	all := item.Responses[o.index]
	for len(all) <= place {
		all = append(all, nil)
	}
	all[place], item.Responses[o.index] = r, all
}

// placeKey omits the ID of a resent record, which changes with each correction.
func (l *lateDelivery) placeKey(o *outlet, request sentRequest) string {
	record := request.item.ID
	if l.resend != nil {
		record = strconv.Itoa(len(request.ids))
	}
	return fmt.Sprintf("%s/%s/%d", o.identity.ID, record, request.place)
}

// load gives the items the responses to the requests that a target does not receive again. Call it before that target
// receives the batch.
func (l *lateDelivery) load(o *outlet, items []*pipeline.Item) error {
	var sent []sentRequest
	for _, item := range items {
		if !l.isFinished(item) {
			sent = append(sent, sentRequests(o, item)...)
		}
	}
	links, err := l.progress.responses(mapped(sent, func(request sentRequest) string { return l.placeKey(o, request) })...)
	if err != nil {
		return err
	}
	var inherited []*store.Response
	if l.resend != nil {
		inherited = l.resend.state.Responses[o.identity.ID]
	}
	ids := make([]string, len(sent))
	for i, request := range sent {
		ids[i] = l.storedID(o, request, links[i], inherited)
	}
	texts, err := l.progress.responses(mapped(ids, func(id string) string { return o.identity.ID + "/" + id })...)
	if err != nil {
		return err
	}
	for i, request := range sent {
		if texts[i] != nil {
			setResponse(request.item, o, request.place, &store.Response{ID: ids[i], Text: *texts[i]})
		} else if j := slices.IndexFunc(inherited, func(r *store.Response) bool { return r != nil && r.ID == ids[i] }); j >= 0 {
			setResponse(request.item, o, request.place, inherited[j])
		}
	}
	return nil
}

// storedID returns the ID under which the response to a request is stored. link is the one stored for its place, if any.
func (l *lateDelivery) storedID(o *outlet, request sentRequest, link *string, inherited []*store.Response) string {
	own := request.ids[request.place]
	if l.resend == nil && link != nil {
		return *link
	}
	if l.resend == nil || o.received[own] {
		return own
	}
	// The request has changed, and is skipped. It replaces the one in its place, unless the list has changed.
	if link == nil && len(inherited) == len(request.ids) && inherited[request.place] != nil {
		link = &inherited[request.place].ID
	}
	if link == nil || slices.Contains(request.ids, *link) {
		return own
	}
	return *link
}

func sentRequests(o *outlet, item *pipeline.Item) (sent []sentRequest) {
	isDelivered, ids := item.IsDelivered(o.Name), o.resultIDsOf(item)
	// The mapping can reject a record that an earlier attempt has delivered. Its rejection needs the response too.
	if item.Results == nil && isDelivered && len(o.Response.Each) == 0 {
		ids = []string{""}
	}
	for i, id := range ids {
		if isDelivered || o.received[id] {
			sent = append(sent, sentRequest{item, i, ids})
		}
	}
	return sent
}

// inheritedResponses returns those of a rejected item by the ID of their target, each with the ID that its request has
// in a resend.
func (l *lateDelivery) inheritedResponses(item *pipeline.Item) (all map[string][]*store.Response, err error) {
	for index, responses := range item.Responses {
		o, ids := l.outlets[index], []string{""}
		if item.Results != nil {
			if ids, err = o.idsAlone(l.run, o.identity, item); err != nil {
				return nil, err
			}
		}
		all = merged(all, map[string][]*store.Response{o.identity.ID: withIDs(responses, ids)})
	}
	return all, nil
}

// withIDs returns a response or nil for each ID.
func withIDs(responses []*store.Response, ids []string) []*store.Response {
	renamed := make([]*store.Response, len(ids))
	for i, r := range responses[:min(len(responses), len(ids))] {
		if r != nil {
			renamed[i] = &store.Response{ID: ids[i], Text: r.Text}
		}
	}
	return renamed
}
