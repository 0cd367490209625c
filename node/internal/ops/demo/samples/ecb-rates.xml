<?xml version="1.0" encoding="UTF-8"?>
<gesmes:Envelope xmlns:gesmes="http://www.gesmes.org/xml/2002-08-01" xmlns="http://www.ecb.int/vocabulary/2002-08-01/eurofxref">
	<gesmes:subject>Reference rates</gesmes:subject>
	<gesmes:Sender>
		<gesmes:name>European Central Bank</gesmes:name>
	</gesmes:Sender>
	<Cube>
		<Cube time='2025-11-20'>
			<Cube currency='USD' rate='1.1525'/>
			<Cube currency='JPY' rate='181.47'/>
			<Cube currency='BGN' rate='1.9558'/>
			<Cube currency='CZK' rate='24.168'/>
			<Cube currency='DKK' rate='7.4686'/>
			<Cube currency='GBP' rate='0.88075'/>
			<Cube currency='HUF' rate='382.63'/>
			<Cube currency='PLN' rate='4.2405'/>
			<Cube currency='RON' rate='5.0858'/>
			<Cube currency='SEK' rate='11.0215'/>
			<Cube currency='CHF' rate='0.9291'/>
			<Cube currency='ISK' rate='147.00'/>
			<Cube currency='NOK' rate='11.7115'/>
			<Cube currency='TRY' rate='48.8462'/>
			<Cube currency='AUD' rate='1.7782'/>
			<Cube currency='BRL' rate='6.1465'/>
			<Cube currency='CAD' rate='1.6201'/>
			<Cube currency='CNY' rate='8.2005'/>
			<Cube currency='HKD' rate='8.9738'/>
			<Cube currency='IDR' rate='19294.35'/>
			<Cube currency='ILS' rate='3.7494'/>
			<Cube currency='INR' rate='102.1895'/>
			<Cube currency='KRW' rate='1693.13'/>
			<Cube currency='MXN' rate='21.0955'/>
			<Cube currency='MYR' rate='4.7869'/>
			<Cube currency='NZD' rate='2.0567'/>
			<Cube currency='PHP' rate='67.816'/>
			<Cube currency='SGD' rate='1.5063'/>
			<Cube currency='THB' rate='37.364'/>
			<Cube currency='ZAR' rate='19.8187'/>
		</Cube>
	</Cube>
</gesmes:Envelope>
