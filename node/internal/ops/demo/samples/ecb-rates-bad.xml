<?xml version="1.0" encoding="UTF-8"?>
<!-- Wrong in four places: a date that does not exist, a rate of 0, a rate that is no number, a currency code. -->
<gesmes:Envelope xmlns:gesmes="http://www.gesmes.org/xml/2002-08-01" xmlns="http://www.ecb.int/vocabulary/2002-08-01/eurofxref">
	<gesmes:subject>Reference rates</gesmes:subject>
	<gesmes:Sender>
		<gesmes:name>European Central Bank</gesmes:name>
	</gesmes:Sender>
	<Cube>
		<Cube time='2025-02-30'>
			<Cube currency='USD' rate='0'/>
			<Cube currency='JPY' rate='181,47'/>
			<Cube currency='Zloty' rate='4.2405'/>
			<Cube currency='CHF' rate='0.9291'/>
		</Cube>
	</Cube>
</gesmes:Envelope>
