package xmlmap

import (
	"slices"
	"strings"

	"signalbox.internal/node/library/fault"
)

// Vocabularies whose values are names with prefixes.
const (
	xsiURI    = "http://www.w3.org/2001/XMLSchema-instance"
	schemaURI = "http://www.w3.org/2001/XMLSchema"
	wsdlURI   = "http://schemas.xmlsoap.org/wsdl/"
	soap12URI = "http://www.w3.org/2003/05/soap-envelope"
	arrayURI  = "http://schemas.xmlsoap.org/soap/encoding/"
)

// holdsName says whether an attribute's value is a name of the document's namespaces,
// as xsi:type is. Other values that look like one are text.
func holdsName(space, attrSpace, attr string) bool {
	if attrSpace != "" {
		return attrSpace == xsiURI && attr == "type" || attrSpace == arrayURI && attr == "arrayType"
	}
	switch space {
	case schemaURI:
		return slices.Contains([]string{"type", "base", "ref", "itemType", "memberTypes", "refer", "substitutionGroup"}, attr)
	case wsdlURI:
		return slices.Contains([]string{"type", "binding", "element", "message"}, attr)
	case soap12URI:
		return attr == "qname"
	}
	return false
}

// isNameText says whether an element's text is such a name: the codes of SOAP faults.
func isNameText(space, local, parent string) bool {
	return space == "" && local == "faultcode" && parent == "Fault" || space == soap12URI && local == "Value"
}

// cutSize takes the size off the type of an array, such as xsd:string[2].
func cutSize(word string) (name, size string) {
	if at := strings.LastIndexByte(word, '['); at > 0 && strings.HasSuffix(word, "]") {
		return word[:at], word[at:]
	}
	return word, ""
}

// value gives a value that holds names the prefixes that the result has; a prefix that
// is not declared stays.
func (n *namer) value(text string) (string, error) {
	if n.chosen == nil && !n.strip {
		return text, nil
	}
	list := strings.Fields(text)
	for i, word := range list {
		word, size := cutSize(word)
		prefix, local, prefixed := strings.Cut(word, ":")
		if !prefixed {
			prefix, local = "", word
		}
		if _, known := n.scope.lookup(prefix); !known || !isName(local) {
			return text, nil
		}
		q, err := n.name(prefix, local, false)
		if err != nil {
			return "", err
		}
		list[i] = q.key + size
	}
	return strings.Join(list, " "), nil
}

// value is the way back: a name "{uri}local" gets a prefix, which may need a declaration.
func (w *writer) value(text string) (string, []pair, error) {
	if !strings.Contains(text, "{") {
		return text, nil, nil
	}
	list := strings.Fields(text)
	var decls []pair
	for i, word := range list {
		word, size := cutSize(word)
		space, local, ok := cutSpace(word)
		if !ok {
			continue
		}
		if space == "" {
			if now, _ := w.scope.lookup(""); now != "" {
				return "", nil, fault.New("xml.namespace", "the value %s has no namespace and cannot be written where the default namespace is %s", fault.Quote(word), fault.Quote(now))
			}
			list[i] = local + size
			continue
		}
		name, more, err := w.inSpace(space, local, false)
		if err != nil {
			return "", nil, err
		}
		list[i], decls = name+size, append(decls, more...)
	}
	return strings.Join(list, " "), decls, nil
}
