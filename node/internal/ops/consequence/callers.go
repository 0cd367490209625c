package consequence

import (
	"context"
	"net/netip"
	"slices"

	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	anyAddress = message.Template{
		Code: "change_any_address",
		Text: "The channel {name} then accepts callers from every network address.",
	}
	moreAddresses = message.Template{
		Code: "change_more_addresses",
		Text: "The channel {name} then also accepts callers from {names}.",
	}
	callersExcluded = message.Template{
		Code: "change_callers_excluded",
		Text: "The channel {name} then rejects addresses that have called it recently: {names}.",
	}
	callersUnknown = message.Template{
		Code: "change_callers_unknown",
		Text: "The channel {name} then accepts only callers from {names}. Whether that excludes current callers is unknown, " +
			"because a node does not respond or their messages are not stored.",
	}
	messagesTooLarge = message.Template{
		Code: "change_messages_too_large",
		Text: "The channel {name} then rejects messages above {size}, and it has received larger ones recently.",
	}
	sizesUnknown = message.Template{
		Code: "change_sizes_unknown",
		Text: "The channel {name} then rejects messages above {size}. Whether it receives larger ones is unknown, " +
			"because a node does not respond or its messages are not stored.",
	}
)

// maxRecent is how many of a channel's latest messages show its callers.
const maxRecent = 1000

// recentMessages returns the latest messages that a channel has accepted. complete is false if some may be missing.
func (r *review) recentMessages(ctx context.Context, channel version) (recent []messageapi.Message, complete bool) {
	page, err := r.Messages(ctx, messageapi.MessageQuery{Channel: channel.Name, Outcome: []string{"done", "failed"}, Limit: maxRecent})
	keep := channel.at("messages.keep").String()
	if monitoring, _ := r.all(kindMonitoring); len(monitoring) > 0 && (keep == "" || keep == kindMonitoring) {
		keep = monitoring[0].at("messages.keep").String()
	}
	return page.Items, err == nil && len(page.Coverage.Missing) == 0 && keep != "none" && keep != "failed"
}

func (r *review) reviewAllowlist(ctx context.Context, e edit) {
	if !e.differs("allow_ips") {
		return
	}
	had, has := allowlistOf(e.before.list("allow_ips")), allowlistOf(e.after.list("allow_ips"))
	if has.isOpen() {
		r.stateIf(!had.isOpen(), e, anyAddress)
	} else {
		r.stateEach(has.beyond(had), e, moreAddresses)
	}
	if len(had.beyond(has)) == 0 {
		return
	}
	recent, complete := r.recentMessages(ctx, e.before)
	var excluded []string
	for _, m := range recent {
		if address, ok := clientAddress(m.Client); ok && had.contains(address) && !has.contains(address) {
			excluded = append(excluded, address.String())
		}
	}
	slices.Sort(excluded)
	r.stateEach(slices.Compact(excluded), e, callersExcluded)
	if !complete && len(excluded) == 0 {
		r.stateEach(e.after.list("allow_ips"), e, callersUnknown)
	}
}

// clientAddress reads an address with or without a port.
func clientAddress(client string) (netip.Addr, bool) {
	if at, err := netip.ParseAddrPort(client); err == nil {
		return at.Addr().Unmap(), true
	}
	address, err := netip.ParseAddr(client)
	return address.Unmap(), err == nil
}

func (r *review) reviewBodyLimit(ctx context.Context, e edit) {
	before, after := specs[*odb.ChannelSpec](e)
	if after.MaxBody >= before.MaxBody || after.File.Batch > 0 { // with batches, it limits a record
		return
	}
	recent, complete := r.recentMessages(ctx, e.before)
	exceeds := slices.ContainsFunc(recent, func(m messageapi.Message) bool { return m.BytesIn > int64(after.MaxBody) })
	r.stateIf(exceeds, e, messagesTooLarge, "size", after.MaxBody.String())
	r.stateIf(!exceeds && !complete, e, sizesUnknown, "size", after.MaxBody.String())
}

// networks is a list of addresses and networks.
type networks []netip.Prefix

func networksOf(texts []string) (all networks) {
	for _, text := range texts {
		if network, err := odb.ParsePrefix(text); err == nil {
			all = append(all, network)
		}
	}
	return all
}

// allowlistOf is [networksOf] for a list that allows every address if it is empty.
func allowlistOf(texts []string) networks {
	if len(texts) == 0 {
		return networksOf([]string{"0.0.0.0/0", "::/0"})
	}
	return networksOf(texts)
}

// isOpen reports whether the list has every IPv4 or every IPv6 address.
func (n networks) isOpen() bool {
	return slices.ContainsFunc(n, func(network netip.Prefix) bool { return network.Bits() == 0 })
}

func (n networks) contains(address netip.Addr) bool {
	return slices.ContainsFunc(n, func(network netip.Prefix) bool { return network.Contains(address) })
}

// beyond returns the entries that no entry of another list includes.
func (n networks) beyond(other networks) (texts []string) {
	for _, network := range n {
		switch {
		case slices.ContainsFunc(other, func(o netip.Prefix) bool { return o.Bits() <= network.Bits() && o.Contains(network.Addr()) }):
		case network.IsSingleIP():
			texts = append(texts, network.Addr().String())
		default:
			texts = append(texts, network.String())
		}
	}
	return texts
}
