package upstream

import (
	"net/http"
	"sync"
)

const (
	bufSize      = 32 << 10 // holds most requests and responses, including the body
	smallBufSize = 4 << 10  // for tunnels, and for request bodies that arrive slowly
)

// bufPool and headerPool hold the working memory of exchanges. Idle connections hold none.
var (
	bufPool    = sync.Pool{New: func() any { return new([bufSize]byte) }}
	headerPool = sync.Pool{New: func() any { return http.Header{} }}
)
