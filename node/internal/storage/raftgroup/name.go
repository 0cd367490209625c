package raftgroup

import (
	"errors"
	"io"
	"net"
	"time"
)

// greeting bounds how long a connection may take to say which group it is about.
const greeting = 10 * time.Second

// greet begins a connection with the name of the group: a node that was off may still
// believe in one that the others have left, and nothing of that may get into the next one.
func greet(conn net.Conn, group string) error {
	_, err := conn.Write(append([]byte{byte(len(group))}, group...)) // it has 32 letters at most
	return err
}

// groupOf reads which group a connection is about.
func groupOf(conn net.Conn) (string, error) {
	err := conn.SetReadDeadline(time.Now().Add(greeting))
	var size [1]byte
	if err == nil {
		_, err = io.ReadFull(conn, size[:])
	}
	name := make([]byte, size[0])
	if err == nil {
		_, err = io.ReadFull(conn, name)
	}
	return string(name), errors.Join(err, conn.SetReadDeadline(time.Time{}))
}
