// Package tunnel makes the control port reachable through SSH servers, the relays.
//
// Every node logs in to each relay and retries binding the same port there. The port is the lock:
// when the relay drops the node that holds it, another one succeeds, without the ODB or a quorum.
// Forwarded connections are passed to the control server in-process, so that they keep the client's
// address. TLS ends at that server.
package tunnel
