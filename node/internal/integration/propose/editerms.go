package propose

import "signalbox.internal/node/library/edi"

// Terms has the usual names of what orders, invoices and dispatch advices contain, by their standard. A key is a segment, a
// value, or a value with one of its codes. The app translates the names, and new columns get them. It is read-only.
var Terms = map[string]map[string]string{
	edi.EDIFACT: {
		"UNB": "interchange", "UNB-2.1": "sender", "UNB-3.1": "recipient", "UNB-5.1": "interchange_number",
		"UNB-11.1": "test_indicator", "UNH-1.1": "message_number",
		"UNH-2.1": "message_type", "UNH-2.3": "version", "BGM-1.1": "document_type", "BGM-2.1": "document_number", "BGM-3.1": "purpose",
		"DTM": "dates", "DTM-1.1": "date_type", "DTM-1.2": "date", "DTM-1.3": "date_format", "DTM-1.1=2": "delivery_date",
		"DTM-1.1=4": "order_date", "DTM-1.1=11": "dispatch_date", "DTM-1.1=13": "due_date", "DTM-1.1=17": "estimated_delivery",
		"DTM-1.1=35": "actual_delivery", "DTM-1.1=63": "latest_delivery", "DTM-1.1=64": "earliest_delivery", "DTM-1.1=137": "document_date",
		"DTM-1.1=171": "reference_date", "DTM-1.1=361": "best_before", "FTX": "notes", "FTX-4.1": "note", "RFF": "references",
		"RFF-1.1": "reference_type", "RFF-1.2": "reference", "RFF-1.1=ON": "order_number", "RFF-1.1=DQ": "delivery_note", "RFF-1.1=CT": "contract",
		"RFF-1.1=VA": "vat_number", "NAD": "parties", "NAD-1.1": "role", "NAD-2.1": "party_id", "NAD-3.1": "address", "NAD-4.1": "name",
		"NAD-5.1": "street", "NAD-6.1": "city", "NAD-8.1": "postal_code", "NAD-9.1": "country", "NAD-1.1=BY": "buyer", "NAD-1.1=SU": "supplier",
		"NAD-1.1=SE": "supplier", "NAD-1.1=DP": "ship_to", "NAD-1.1=ST": "ship_to", "NAD-1.1=IV": "bill_to", "CTA-2.2": "contact",
		"COM-1.1": "contact_details", "CUX-1.2": "currency", "PAT": "payment_terms", "PYT": "payment_terms", "TDT": "transport",
		"LOC-2.1": "location", "ALC": "allowances", "CPS": "packing", "PAC": "packing", "PAC-1.1": "packages", "GIN-2.1": "package_id",
		"LIN": "lines", "LIN-1.1": "line_number", "LIN-3.1": "item_number", "LIN-3.2": "item_number_type", "PIA-2.1": "other_item_number",
		"IMD-3.4": "description", "QTY": "quantities", "QTY-1.1": "quantity_type", "QTY-1.2": "quantity", "QTY-1.3": "unit",
		"QTY-1.1=12": "dispatched_quantity", "QTY-1.1=21": "ordered_quantity", "QTY-1.1=47": "invoiced_quantity",
		"QTY-1.1=46": "delivered_quantity", "QTY-1.1=52": "quantity_per_pack", "QTY-1.1=59": "consumer_units", "QTY-1.1=192": "free_quantity",
		"PRI": "prices", "PRI-1.1": "price_type", "PRI-1.2": "price",
		"PRI-1.5": "price_basis", "PRI-1.1=AAA": "net_price", "PRI-1.1=AAB": "gross_price", "MOA": "amounts", "MOA-1.1": "amount_type",
		"MOA-1.2": "amount", "MOA-1.1=77": "total", "MOA-1.1=86": "total", "MOA-1.1=79": "lines_total", "MOA-1.1=124": "tax_amount",
		"MOA-1.1=125": "taxable_amount", "MOA-1.1=203": "line_amount", "TAX": "taxes", "TAX-5.4": "tax_rate", "PCD-1.2": "percentage",
		"MEA-3.2": "measurement", "UNS": "summary", "CNT-1.2": "control_total", "IMD-3.5": "description_2", "NAD-4.2": "name_2",
		"NAD-1.1=SF": "ship_from", "NAD-1.1=CA": "carrier", "NAD-1.1=PE": "payee", "DTM-1.1=3": "invoice_date", "MOA-1.1=176": "tax_amount",
		"RFF-1.1=VN": "supplier_order_number", "RFF-1.1=AAK": "dispatch_advice", "RFF-1.1=IV": "invoice_number", "RFF-1.1=CR": "customer_reference",
	},
	edi.X12: {
		"ISA": "interchange", "ISA-6.1": "sender", "ISA-8.1": "recipient", "ISA-13.1": "interchange_number", "GS-8.1": "version",
		"ISA-15.1": "test_indicator", "GS-6.1": "group_number", "BIG-7.1": "document_type",
		"ST-1.1": "message_type", "ST-2.1": "message_number", "BEG-1.1": "purpose", "BEG-3.1": "order_number", "BEG-5.1": "order_date",
		"BAK-3.1": "order_number", "BAK-4.1": "order_date", "BIG-1.1": "document_date", "BIG-2.1": "document_number", "BIG-3.1": "order_date",
		"BIG-4.1": "order_number", "BSN-1.1": "purpose", "BSN-2.1": "document_number", "BSN-3.1": "document_date", "CUR-2.1": "currency",
		"REF": "references", "REF-1.1": "reference_type", "REF-2.1": "reference", "DTM": "dates", "DTM-1.1": "date_type", "DTM-2.1": "date",
		"DTM-1.1=002": "delivery_date", "DTM-1.1=011": "dispatch_date", "DTM-1.1=017": "estimated_delivery", "ITD": "payment_terms",
		"TD5": "transport", "TD1-2.1": "packages", "MSG-1.1": "note", "PER-2.1": "contact", "PER-4.1": "contact_details", "N1": "parties",
		"N1-1.1": "role", "N1-2.1": "name", "N1-4.1": "party_id", "N1-1.1=BY": "buyer", "N1-1.1=SE": "supplier", "N1-1.1=VN": "supplier",
		"N1-1.1=ST": "ship_to", "N1-1.1=BT": "bill_to", "N3-1.1": "street", "N4-1.1": "city", "N4-2.1": "region", "N4-3.1": "postal_code",
		"N4-4.1": "country", "PO1": "lines", "PO1-1.1": "line_number", "PO1-2.1": "quantity", "PO1-3.1": "unit", "PO1-4.1": "price",
		"PO1-6.1": "item_number_type", "PO1-7.1": "item_number", "PO1-9.1": "other_item_number", "IT1": "lines", "IT1-1.1": "line_number",
		"IT1-2.1": "quantity", "IT1-3.1": "unit", "IT1-4.1": "price", "IT1-6.1": "item_number_type", "IT1-7.1": "item_number",
		"IT1-9.1": "other_item_number", "PID-5.1": "description", "SAC": "allowances", "TXI": "taxes", "TXI-2.1": "tax_amount", "HL": "packing",
		"HL-1.1": "level_number", "HL-2.1": "parent_level", "HL-3.1": "level_type", "HL-3.1=S": "shipment", "HL-3.1=O": "order",
		"HL-3.1=P": "package", "HL-3.1=I": "item", "PRF-1.1": "order_number", "MAN-2.1": "package_id", "LIN-2.1": "item_number_type",
		"LIN-3.1": "item_number", "SN1-2.1": "quantity", "SN1-3.1": "unit", "TDS-1.1": "total_in_cents", "CTT": "summary", "CTT-1.1": "line_count",
		"PO1-5.1": "price_basis_code", "IT1-5.1": "price_basis_code", "N1-1.1=SU": "supplier", "N1-1.1=SF": "ship_from", "N1-1.1=CA": "carrier",
		"N1-1.1=PE": "payee", "DTM-1.1=001": "cancel_after", "DTM-1.1=010": "requested_dispatch", "REF-1.1=DP": "department",
		"REF-1.1=IA": "supplier_number", "REF-1.1=VN": "supplier_order_number", "REF-1.1=CO": "customer_order_number",
		"REF-1.1=CR": "customer_reference", "REF-1.1=BM": "bill_of_lading", "REF-1.1=CN": "carrier_reference",
	},
}

// The terms whose values are no text.
var (
	numberTerms = []string{
		"amount", "control_total", "line_count", "measurement", "packages", "percentage", "price",
		"price_basis", "quantity", "tax_amount", "tax_rate", "total_in_cents",
	}
	dateTerms = []string{"date", "order_date", "document_date"}
)

// envelopeTerms identify a message or mark it as a test, so new targets have them.
var envelopeTerms = []string{"sender", "interchange_number", "group_number", "test_indicator"}

// syntaxTerms only say how to read a message, so new targets omit them.
var syntaxTerms = []string{"message_type", "version", "date_format"}

// The terms of a segment that a step has picked.
var (
	// qualifiedTerms are the values that a qualifier describes, so the name of the step suffices.
	qualifiedTerms = []string{"date", "reference", "quantity", "price", "amount"}
	// unpickedTerms are omitted from new targets: the qualifier, and what a party can have several of in the next message.
	unpickedTerms = []string{
		"role", "date_type", "reference_type", "quantity_type", "price_type", "amount_type", "contact", "contact_details", "location",
	}
)
