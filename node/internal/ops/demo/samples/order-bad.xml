<?xml version="1.0" encoding="UTF-8"?>
<!-- Wrong in seven places: no order number, a date that does not exist, no postal zone, a line total that is
     not quantity times price, another currency, a price that is no number, no article number. -->
<Order xmlns="urn:oasis:names:specification:ubl:schema:xsd:Order-2"
       xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
       xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
  <cbc:UBLVersionID>2.1</cbc:UBLVersionID>
  <cbc:IssueDate>20.11.2025</cbc:IssueDate>
  <cbc:DocumentCurrencyCode>USD</cbc:DocumentCurrencyCode>
  <cac:BuyerCustomerParty>
    <cac:Party>
      <cac:PartyName>
        <cbc:Name>Nordlicht Handels GmbH</cbc:Name>
      </cac:PartyName>
      <cac:PostalAddress>
        <cbc:StreetName>Am Sandtorkai 30</cbc:StreetName>
        <cbc:CityName>Hamburg</cbc:CityName>
        <cac:Country>
          <cbc:IdentificationCode>DE</cbc:IdentificationCode>
        </cac:Country>
      </cac:PostalAddress>
    </cac:Party>
  </cac:BuyerCustomerParty>
  <cac:OrderLine>
    <cac:LineItem>
      <cbc:ID>1</cbc:ID>
      <cbc:Quantity unitCode="C62">120</cbc:Quantity>
      <cbc:LineExtensionAmount currencyID="USD">1500.00</cbc:LineExtensionAmount>
      <cac:Price>
        <cbc:PriceAmount currencyID="EUR">12.45</cbc:PriceAmount>
      </cac:Price>
      <cac:Item>
        <cbc:Name>LED lamp 20 W</cbc:Name>
        <cac:SellersItemIdentification>
          <cbc:ID>LAMP-20W</cbc:ID>
        </cac:SellersItemIdentification>
      </cac:Item>
    </cac:LineItem>
  </cac:OrderLine>
  <cac:OrderLine>
    <cac:LineItem>
      <cbc:ID>2</cbc:ID>
      <cbc:Quantity unitCode="MTR">35.5</cbc:Quantity>
      <cac:Price>
        <cbc:PriceAmount currencyID="USD">three</cbc:PriceAmount>
      </cac:Price>
      <cac:Item>
        <cbc:Name>Cable 3 × 1.5 mm²</cbc:Name>
      </cac:Item>
    </cac:LineItem>
  </cac:OrderLine>
</Order>
