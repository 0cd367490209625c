package verdict

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/library/ordered"
)

var (
	// containers are the objects that describe a list.
	containers  = regexp.MustCompile(`^((response)?(meta(data)?|header|status)|pages?|paging|pagination|(page|result)?info|links|cursors?|next(page)?)$`)
	identities  = namesOf("id uuid guid key sku no number orderid orderno ordernumber invoiceid invoiceno invoicenumber")
	moneyNames  = namesOf("currency currencycode subtotal tax totaltax vat net gross")
	amountNames = namesOf("total count pages")
	// positions show that an object is a page, although it has an ID.
	positions      = namesOf("page currentpage offset skip startat perpage pagesize maxresults hasmore jsonrpc resourcetype")
	valueNames     = namesOf("value")
	filteredTotals = namesOf("recordsfiltered")
	linkLists      = namesOf("link links")
	relations      = namesOf("rel relation")
	addresses      = namesOf("url href uri")

	linkInHeader = regexp.MustCompile(`<([^>]*)>((?:"[^"]*"|[^",])*)`)
	nextRelation = regexp.MustCompile(`(?i);\s*rel\s*=\s*("([^"]*\s)?next(\s[^"]*)?"|next\s*(;|$))`)
	// unitRange matches a range of records, such as "items 0-24/26".
	unitRange = regexp.MustCompile(`^(?:\w+ )?(?:\d+-\d+|\*)/(\d+)$`)
)

const failedShards = "failedshards"

// field is a single value around the records of a response.
type field struct {
	path    []string // nil for a header
	header  string
	name    string  // simplified; within a field such as next, it has that as a prefix. Empty in a nested [scope]
	meaning meaning // from the words of its name
	value   any
	size    int // the number of records in the list that it describes; -1 if that is unknown
}

func (f field) String() string {
	if f.path == nil {
		return "the header " + f.header
	}
	return strings.Join(f.path, ".")
}

// envelope is everything in a response except its records, which can contain any field.
type envelope struct {
	Expectation
	isXML    bool
	omitted  int
	listName names // the words of the name of the list

	size       int               // of the list of records; -1 if the response is one record, or lacks the list
	wrapped    int               // the size of the lists in a response that is one record, or -1
	hasData    bool              // it has records
	fields     []field           // with the headers last
	objects    []*ordered.Object // whose signs of an error concern the request
	link       string            // to the next page
	inResource bool              // the list is a part of a resource, whose status it can have
	hasLinks   bool              // it has a list of links with relations
}

func envelopeOf(r Response, e Expectation, d document) *envelope {
	v := &envelope{Expectation: e, isXML: d.isXML, omitted: r.Omitted, size: -1, wrapped: -1}
	if len(e.Records) > 0 {
		v.listName = namesOf(strings.Join(wordsOf(e.Records[len(e.Records)-1]), " "))
	}
	switch root := indexed(d.root, e.Records).(type) {
	case []any:
		v.size = len(root) + r.Omitted
	case *ordered.Object:
		if len(e.Records) > 0 {
			v.follow(root, nil)
		} else {
			v.addRecord(root)
		}
	}
	if d.root == nil && e.Role != Download {
		v.size = 0
	}
	v.hasData = v.hasData || v.size > 0
	v.addHeaders(r.Headers)
	return v
}

// follow adds the objects on the path to the records.
func (v *envelope) follow(object *ordered.Object, path []string) {
	key := v.Records[len(path)]
	if v.isXML {
		key = key[strings.IndexByte(key, ':')+1:]
	}
	value, found := object.Get(key)
	value = indexed(value, v.Records[len(path)+1:])
	inner, isObject := value.(*ordered.Object)
	list, isList := value.([]any)
	switch {
	case isObject && len(path)+1 < len(v.Records):
		v.follow(inner, append(slices.Clip(path), key))
	case isList:
		v.size = len(list) + v.omitted
	case v.isXML:
		v.size = len(elements(value)) + v.omitted
	case found && value == nil:
		v.size = 0
	case isObject:
		v.hasData = inner.Len() > 0
		v.addLists(inner, append(slices.Clip(path), key), false)
	default:
		v.hasData = found
	}
	v.addObject(object, path, key, v.size)
}

// addRecord adds a response that is one record. Its fields are data, unless it only wraps lists.
func (v *envelope) addRecord(object *ordered.Object) {
	if v.isXML && !isErrorDocument(object) {
		_, root := object.At(0)
		object, _ = root.(*ordered.Object)
	}
	if object == nil {
		return
	}
	if isErrorDocument(object) {
		v.objects = append(v.objects, object)
		return
	}
	v.hasData = true
	v.addLists(object, nil, false)
}

func isErrorDocument(object *ordered.Object) bool {
	s := signsOf(object, noEcho)
	isState := is(member(object, statusNames), "failed") // of a job or a payment, which is what the request asks for
	if s.denied && s.reported && member(object, identities) == nil {
		return true
	}
	return (s.isError() || s.failed && !isState) && !hasData(object)
}

// addLists adds the objects in a record that wrap a list, except in the unused fields of a resource.
func (v *envelope) addLists(object *ordered.Object, path []string, inResource bool) {
	size := -1
	isData := isResource(object) || !v.Mirror && member(object, positions) == nil && (inResource || hasOwnValue(object))
	for key, value := range object.All() {
		name := simplified(key)
		if isErrorName(name) || harmless[name] || linkLists[name] || containers.MatchString(name) {
			continue
		}
		switch inner := value.(type) {
		case []any:
			size = max(size, 0) + len(inner)
		case *ordered.Object:
			if len(path) < 5 && !isFacet(key) && (!isData || slices.Contains(v.Match.Fields, key)) {
				v.addLists(inner, append(slices.Clip(path), key), isData)
			}
		}
	}
	switch {
	case size < 0:
	case isData:
		v.addCertainFields(object, path)
	default:
		v.wrapped = max(v.wrapped, size)
		v.addObject(object, path, "", size)
	}
}

// isResource reports whether an object is a thing such as an order, whose total is an amount, instead of a page.
func isResource(object *ordered.Object) bool {
	return member(object, positions) == nil && (member(object, identities) != nil || member(object, moneyNames) != nil)
}

// hasOwnValue reports whether an object has a single value that describes neither a list nor the request.
func hasOwnValue(object *ordered.Object) bool {
	for key, value := range object.All() {
		if name := simplified(key); textOf(value) != "" && !describesOutcome(name) && !protocolNames[name] && !describesPages(name) {
			return true
		}
	}
	return false
}

// addCertainFields adds the fields of a resource that can only describe its list.
func (v *envelope) addCertainFields(object *ordered.Object, path []string) {
	for key, value := range object.All() {
		if name := simplified(key); certainNames.MatchString(name) {
			v.fields = append(v.fields, field{path: append(slices.Clip(path), key), name: name, value: value, size: -1})
		}
	}
}

// addObject adds an object that contains a list, without the field records.
func (v *envelope) addObject(object *ordered.Object, path []string, records string, size int) {
	isData := isResource(object)
	hasAmounts := isData && (!v.Mirror || member(object, moneyNames) != nil)
	v.inResource = v.inResource || isData
	own := &ordered.Object{}
	for key, value := range object.All() {
		if name := simplified(key); key != records && (!hasAmounts || !amountNames[name]) {
			own.Set(key, value)
		}
	}
	countsErrors := !isData || v.Mirror || v.Role == Input
	if countsErrors || size <= 0 || signsOf(own, noEcho).denied {
		v.objects = append(v.objects, own)
	}
	v.addFields(own, path, scope{size: size, doubtful: isData, measures: isData && member(object, moneyNames) != nil})
}

// addLinks adds a list of links with relations, as in FHIR and Atom, and reports whether the value is one.
func (v *envelope) addLinks(value any, path []string) (isList bool) {
	for _, link := range elements(value) {
		relation := member(link, relations)
		isList = isList || relation != nil
		if is(relation, "next") && v.link == "" {
			v.link = textOf(member(link, addresses))
			v.fields = append(v.fields, field{path: path, name: "next", value: v.link})
		}
	}
	v.hasLinks = v.hasLinks || isList
	return isList
}

func (v *envelope) addHeaders(headers map[string]string) {
	for _, header := range slices.Sorted(maps.Keys(headers)) {
		name, value := headerPrefix.ReplaceAllString(header, ""), headers[header]
		if match := unitRange.FindStringSubmatch(value); header == "content-range" && match != nil && !strings.HasPrefix(value, "bytes") {
			name, value = "total", match[1]
		}
		v.addField(field{header: header, value: value}, name, scope{size: max(v.size, v.wrapped)})
	}
	if link := nextInHeader(headers["link"]); link != "" {
		v.link = link
	}
}

func nextInHeader(header string) string {
	for _, match := range linkInHeader.FindAllStringSubmatch(header, -1) {
		if nextRelation.MatchString(match[2]) {
			return match[1]
		}
	}
	return ""
}
