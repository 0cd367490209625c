package value

// SlotSize is the memory that a list or an object needs for each of its values.
const SlotSize = 16

// Size estimates the bytes of a value in memory or as JSON. A shared part counts wherever it occurs, because its JSON
// does. It stops counting above limit, so its time is bounded too.
func Size(v any, limit int) int {
	switch v := v.(type) {
	case string:
		return SlotSize + len(v)
	case Number:
		return SlotSize + len(v)
	case []any:
		return sizeOfAll(v, SlotSize, limit)
	case *Object:
		return sizeOfAll(v.Values(), SlotSize+v.Shape().keyBytes, limit)
	}
	return SlotSize
}

func sizeOfAll(values []any, size, limit int) int {
	for _, v := range values {
		switch typed := v.(type) {
		case string:
			size += SlotSize + len(typed)
		case Number:
			size += SlotSize + len(typed)
		default:
			if size > limit {
				return size
			}
			size += Size(v, limit-size)
		}
	}
	return size
}
