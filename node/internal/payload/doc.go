// Package payload makes the input of a service from the bytes and the media type of a
// message, by the rules of the channel that took it. Channels of all transports share it.
//
// It offers [Rules]. A body that cannot be read is a [*library.Error] or another error
// that is fit for the sender; one whose JSON would be too long is [ErrTooLarge].
//
// It reads nothing itself: whoever has the bytes bounds them. It imports odb, node/library
// and node/service.
package payload
