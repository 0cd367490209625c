package hl7

import (
	"regexp"
	"strings"
)

// standardSegments are the names that start a segment after a line feed. Accepting any three capital letters
// would cut off free text whose last line is "NEG". PCR is omitted because it is far more common in such text.
const standardSegments = "ABS ACC ADD ADJ AFF AIG AIL AIP AIS AL1 APR ARQ ARV AUT BHS BLC BLG BPO BPX BTS BTX BUI " +
	"CDM CDO CER CM0 CM1 CM2 CNS CON CSP CSR CSS CTD CTI DB1 DG1 DMI DON DPS DRG DSC DSP ECD ECR EDU EQL EQP EQU ERQ ERR EVN " +
	"FAC FHS FT1 FTS GOL GP1 GP2 GT1 IAM IAR IIM ILT IN1 IN2 IN3 INV IPC IPR ISD ITM IVC IVT LAN LCC LCH LDP LOC LRL " +
	"MCP MFA MFE MFI MRG MSA MSH NCK NDS NK1 NPU NSC NST NTE OBR OBX ODS ODT OM1 OM2 OM3 OM4 OM5 OM6 OM7 OMC ORC ORG OVR " +
	"PAC PCE PD1 PDA PDC PEO PES PID PKG PM1 PMT PR1 PRA PRB PRC PRD PRT PSG PSH PSL PSS PTH PV1 PV2 PYE " +
	"QAK QID QPD QRD QRF QRI RCP RDF RDT REL RF1 RFI RGS RMI ROL RQ1 RQD RXA RXC RXD RXE RXG RXO RXR RXV " +
	"SAC SCD SCH SCP SDD SFT SGH SGT SHP SID SLT SPM SPR STF STZ TCC TCD TQ1 TQ2 TXA UAC UB1 UB2 URD URS VAR VND VTQ"

// standardHeader starts a message with the recommended delimiters.
const standardHeader = "MSH" + standardDelimiters

// maxHeaderStart is the maximum length of MSH-1 to MSH-12.
const maxHeaderStart = 1024

var (
	encodingCharacters  = regexp.MustCompile(`^[[:punct:]]{2,5}$`)
	messageTypeStart    = regexp.MustCompile(`^[A-Z]{3}([[:punct:]]|$)`)
	messageTypeAndEvent = regexp.MustCompile(`^[A-Z]{3}[[:punct:]][A-Z]\d\d([[:punct:]][A-Z]{3}(_\w{3})?)?$`)
	processingID        = regexp.MustCompile(`^[PTD]([[:punct:]][A-Z]?)?$`)
	versionStart        = regexp.MustCompile(`^2\.\d(\.\d)?($|[^\d.])`)
	timestampStart      = regexp.MustCompile(`^(19|20)\d{6}`)
)

// normalizeTerminators replaces each LF that ends a segment with CR. Other line feeds are text.
func normalizeTerminators(text string, field byte) string {
	first := strings.IndexByte(text, '\n')
	if first < 0 {
		return text
	}
	if !strings.Contains(text[:first], "\r") { // the header ends with LF
		return strings.ReplaceAll(text, "\n", "\r")
	}
	data := []byte(text)
	for i := first; i < len(text); i++ {
		if text[i] != '\n' {
			continue
		}
		next := strings.TrimLeftFunc(text[i:], func(r rune) bool { return r <= ' ' || r == '\ufeff' })
		end := len(text) - len(next)
		if next == "" || !strings.Contains(text[i:end], "\r") && startsSegment(next, field) {
			data[i] = '\r'
		}
		i = end - 1
	}
	return string(data)
}

// startsSegment reports whether text starts with a standard segment, a Z segment, or a header with other delimiters.
func startsSegment(text string, field byte) bool {
	if len(text) < 4 || !isSegmentName(text[:3]) {
		return false
	}
	if text[3] == field {
		return text[0] == 'Z' || strings.Contains(standardSegments, text[:3])
	}
	if text[:3] != "MSH" {
		return false
	}
	encoding, _, closed := strings.Cut(text[4:min(len(text), len(standardHeader+"#|"))], text[3:4])
	_, err := newDelimiters(text[3:4] + encoding)
	return closed && err == nil
}

// indexHeader returns where another message starts inside a segment, as it does if messages without a final
// terminator are concatenated, or -1. header is "MSH" and the delimiters of the first message.
func indexHeader(segment, header string) int {
	for rest := segment[1:]; ; rest = rest[len("MSH"):] {
		i := strings.Index(rest, "MSH")
		if i < 0 {
			return -1
		}
		if rest = rest[i:]; strings.HasPrefix(rest, header) || strings.HasPrefix(rest, standardHeader) || startsHeader(rest) {
			return len(segment) - len(rest)
		}
	}
}

// startsHeader tells a header with unusual or invalid delimiters from a value that ends with MSH. text starts
// with MSH. A header has a message type in MSH-9, and other fields that confirm it.
func startsHeader(text string) bool {
	if len(text) < 5 || isAlphanumeric(text[3]) {
		return false
	}
	var msh [14]string // by field number
	copy(msh[1:], strings.SplitN(text[:min(len(text), maxHeaderStart)], text[3:4], len(msh)-1))
	hasEvent, hasMode, hasVersion := messageTypeAndEvent.MatchString(msh[9]), processingID.MatchString(msh[11]), versionStart.MatchString(msh[12])
	if hasEvent && (hasMode || hasVersion || timestampStart.MatchString(msh[7])) {
		return true
	}
	if hasMode && hasVersion && len(msh[9]) >= 3 && isSegmentName(msh[9][:3]) { // no event, or a letter as its separator
		return true
	}
	return messageTypeStart.MatchString(msh[9]) && !isAlphanumeric(text[4]) &&
		(encodingCharacters.MatchString(msh[2]) || timestampStart.MatchString(msh[7]))
}
