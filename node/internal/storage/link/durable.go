package link

import "signalbox.internal/odb"

// Durable runs a call on the queues, dead letters and cursors of the database in use. The call
// runs again if the ODB has moved, in which case its first attempt had no effect. op names the operation
// in errors.
func (l *Link) Durable(op string, call func(odb.Durable) error) error {
	return l.do(op, func(s odb.Store) error {
		d, ok := s.(odb.Durable)
		if !ok {
			return odb.Errorf(odb.Internal, op, "", "this store does not support durable messages")
		}
		return call(d)
	})
}
