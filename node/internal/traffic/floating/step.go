package floating

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

const (
	stepEvery = 200 * time.Millisecond
	lookEvery = time.Second
	// late is by how much the kernel may be late to take an address off.
	late = 300 * time.Millisecond
	// lingers is how long a node that is alone leaves the address on when it ends: an upgrade
	// takes less.
	lingers = 30 * time.Second
	// worthIt is by how much the kernel is to keep the address longer to be asked for it.
	worthIt = 900 * time.Millisecond
	// usualTell is how often the neighbours are told when they had many occasions to hear it.
	usualTell = time.Minute
)

// right returns until when this node may have the address.
func (f *Floating) right() time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.held == nil || f.backed.After(f.held.Until()) {
		return f.backed
	}
	return f.held.Until()
}

// step puts the address on, renews it or takes it off, as this node's right is.
func (f *Floating) step(context.Context) {
	f.kernel.Lock()
	defer f.kernel.Unlock()
	until := f.right()
	left := min(time.Until(until.Add(-late)), f.pace.term-time.Second)
	switch on := f.isOn(); {
	case on && left <= 0:
		f.off()
	case left < time.Second: // which is the least that the kernel counts: it ends by itself
	case on:
		f.renew(left, until)
	case f.isAble() && !f.isLeft():
		f.takeOn(left, until)
	}
}

// isLeft reports whether this node has promised the address to another one.
func (f *Floating) isLeft() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.promised.holds()
}

func (f *Floating) isOn() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.on
}

// takeOn puts the address on when no other device has it. The caller holds kernel.
func (f *Floating) takeOn(left time.Duration, until time.Time) {
	n, err := f.card.neighbours()
	if err != nil {
		f.because(err)
		return
	}
	defer n.close()
	if f.usedBy(n) {
		return
	}
	f.told, f.tellAt, f.ends = 0, time.Now(), time.Time{}
	f.renew(left-f.pace.hear, until)
	if f.isOn() {
		f.log.Info("floating address acquired", "interface", f.card.Name)
	}
}

// usedBy reports whether another device has the address, and notes which.
func (f *Floating) usedBy(n neighbours) bool {
	by := ""
	for range 2 { // one question may get lost
		if n.ask() != nil {
			break
		}
		if device, _ := n.hear(time.Now().Add(f.pace.hear / 2)); device != nil {
			by = cmp.Or(device.String(), "unknown")
			break
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if by != "" && by != f.used {
		f.log.Warn("floating address is in use by another device", "hardware_address", by)
	}
	f.used = by
	return by != ""
}

// renew has the kernel keep the address for so long, at most until the right to it ends. The
// caller holds kernel.
func (f *Floating) renew(left time.Duration, until time.Time) {
	left = max(left.Truncate(time.Second), time.Second)
	ends := time.Now().Add(left)
	if ends.Sub(f.ends) < worthIt {
		f.tell()
		return
	}
	err := f.card.keep(left)
	if err != nil || time.Until(until) <= 0 { // this process was frozen meanwhile, and the address may be another node's
		f.off()
		f.because(err)
		return
	}
	f.mu.Lock()
	f.on = true
	f.mu.Unlock()
	f.ends = ends
	f.tell()
}

// tell tells the neighbours that the address is here, when it is time to. The caller holds
// kernel.
func (f *Floating) tell() {
	if time.Until(f.tellAt) > 0 {
		return
	}
	n, err := f.card.neighbours()
	if err == nil {
		err = n.tell()
		n.close()
	}
	if err != nil {
		f.log.Warn("cannot announce floating address to neighbors", "error", err)
	}
	f.tellAt = time.Now().Add(min(usualTell, stepEvery<<min(f.told, 10)))
	f.told++
}

// off takes the address off. The caller holds kernel.
func (f *Floating) off() {
	if f.card.Interface == nil {
		return
	}
	if err := f.card.drop(); err != nil && !isDenied(err) {
		f.log.Warn("cannot remove floating address; it will expire in a few seconds", "error", err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.on {
		f.log.Info("floating address released")
	}
	f.on = false
}

// linger leaves the address to the kernel for a while: nobody else is there to have it, and the
// next process of this node finds it where clients have their connections to.
func (f *Floating) linger() {
	f.kernel.Lock()
	defer f.kernel.Unlock()
	f.mu.Lock()
	on := f.on
	f.held, f.on = nil, false
	f.mu.Unlock()
	if on && f.card.keep(lingers) != nil {
		f.off()
	}
}

// takeOff takes the address off.
func (f *Floating) takeOff() {
	f.kernel.Lock()
	defer f.kernel.Unlock()
	f.off()
}

// look finds out whether this node could have the address.
func (f *Floating) look() {
	f.kernel.Lock()
	defer f.kernel.Unlock()
	c, err := find(f.cfg.Address, f.cfg.Interface)
	if err == nil && !f.isOn() {
		f.card = c
		err = f.obstacle(c)
	}
	f.because(err)
}

// obstacle says why this node could not have the address on an interface.
func (f *Floating) obstacle(c card) error {
	address := f.cfg.Address.Addr()
	host, _, _ := net.SplitHostPort(f.cfg.Traffic.String())
	ip := net.ParseIP(host)
	isOther := ip != nil && !ip.IsUnspecified() && host != address.String()
	if isOther || host == "0.0.0.0" && address.Is6() {
		return fmt.Errorf(`the traffic port listens only on %s, so it would not accept connections to this address; set traffic = ":%d"`, host, portOf(f.cfg.Traffic))
	}
	if isFixed(address) {
		return errors.New("it is statically assigned to this host; remove it from the system's network configuration")
	}
	err := c.allowed()
	if isDenied(err) {
		return fmt.Errorf("this process lacks the CAP_NET_ADMIN and CAP_NET_RAW capabilities; run as root: signalbox config rights --dir %s (%w)", f.cfg.Dir, err)
	}
	return err
}

func portOf(a net.Addr) int {
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.Port
	}
	return 0
}

// because notes what keeps this node from having the address; nil: nothing.
func (f *Floating) because(err error) {
	why := ""
	if err != nil {
		why = err.Error()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if why != "" && why != f.why {
		f.log.Warn("cannot acquire floating address", "why", why)
	}
	f.why = why
}

// hindrance says what keeps this node from having the address; empty: nothing. The caller
// holds mu.
func (f *Floating) hindrance() string {
	if f.why == "" && f.used != "" {
		return "another device on the network is using it (hardware address " + f.used + ")"
	}
	return f.why
}

// Problems returns what keeps this node from having the address.
func (f *Floating) Problems() []odb.Problem {
	f.mu.Lock()
	defer f.mu.Unlock()
	if why := f.hindrance(); why != "" {
		return []odb.Problem{{Reason: fmt.Sprintf("this node cannot hold the floating address %s: %s", f.cfg.Address.Addr(), why)}}
	}
	return nil
}

// View tells who has the address, as this node knows it; nil: there is none.
func (f *Floating) View() *api.Floating {
	if !f.cfg.Address.IsValid() {
		return nil
	}
	seen := f.keeper.Seen()
	f.mu.Lock()
	defer f.mu.Unlock()
	out := &api.Floating{Address: f.cfg.Address.Addr().String(), Why: f.hindrance()}
	holder := seen.Holder[:max(0, strings.LastIndexByte(seen.Holder, ' '))]
	switch {
	case f.on:
		out.Node = f.cfg.Node
	case f.promised.holds():
		out.Node = f.promised.name
	case seen.Left > 0 && holder != f.cfg.Node:
		out.Node = holder
	}
	return out
}
