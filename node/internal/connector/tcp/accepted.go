package tcp

import (
	"container/list"
	"sync"
)

// What one connection retains of its accepted messages. The oldest ones are forgotten first.
const (
	maxAccepted      = 10_000
	maxAcceptedBytes = 16 << 20
)

// acceptedMessage is an HL7 message for which the server has sent CA, and which it can still reject.
type acceptedMessage struct {
	controlID string
	content   []byte // the argument of its call, as JSON; nil if it is unknown which message is meant
	sender    sender
}

// acceptedMessages are those of one connection. It is safe for concurrent use.
type acceptedMessages struct {
	mu        sync.Mutex
	byID      map[string]*list.Element
	byAge     list.List // of acceptedMessage, oldest first
	bytes     int
	forgotten *sender // of the last message that was dropped for the limits
}

func (a *acceptedMessages) add(m acceptedMessage) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byID == nil {
		a.byID = map[string]*list.Element{}
	}
	a.byID[m.controlID] = a.byAge.PushBack(m)
	a.bytes += len(m.content)
	for a.byAge.Len() > maxAccepted || a.bytes > maxAcceptedBytes && a.byAge.Len() > 1 {
		a.forgotten = new(a.remove(a.byAge.Front()).sender)
	}
}

func (a *acceptedMessages) remove(e *list.Element) acceptedMessage {
	m, _ := a.byAge.Remove(e).(acceptedMessage)
	delete(a.byID, m.controlID)
	a.bytes -= len(m.content)
	return m
}

func (a *acceptedMessages) isEmpty() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.byAge.Len() == 0
}

func (a *acceptedMessages) has(controlID string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.byID[controlID] != nil
}

// take removes the message with a control ID. An unknown ID counts as that of a forgotten message, if there is one.
func (a *acceptedMessages) take(controlID string) (m acceptedMessage, found bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if e := a.byID[controlID]; e != nil {
		return a.remove(e), true
	}
	if a.forgotten != nil {
		return acceptedMessage{controlID: controlID, sender: *a.forgotten}, true
	}
	return m, false
}

// takeUnnamed returns the message that a reply without a control ID concerns. Among several, only a
// sender is known. It finds none if the only one is current, whose call still waits.
func (a *acceptedMessages) takeUnnamed(current string) (m acceptedMessage, found bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	oldest := a.byAge.Front()
	if oldest == nil || oldest == a.byID[current] {
		return m, false
	}
	if a.byAge.Len() == 1 {
		return a.remove(oldest), true
	}
	m, _ = oldest.Value.(acceptedMessage)
	return acceptedMessage{sender: m.sender}, true
}
