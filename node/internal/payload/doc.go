// Package payload converts the bytes and media type of a message to the input of a service, by the
// [Rules] of the channel that received it. Channels of all transports share it. [Batches] does the
// same for the records of a file.
//
// An error is suitable for the sender. It wraps [ErrTooLarge] if the resulting JSON is too long.
// The caller bounds the size of a body.
package payload
