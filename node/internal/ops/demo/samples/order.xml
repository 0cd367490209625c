<?xml version="1.0" encoding="UTF-8"?>
<Order xmlns="urn:oasis:names:specification:ubl:schema:xsd:Order-2"
       xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
       xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
  <cbc:UBLVersionID>2.1</cbc:UBLVersionID>
  <cbc:ID>PO-1001</cbc:ID>
  <cbc:IssueDate>2025-11-20</cbc:IssueDate>
  <cbc:OrderTypeCode listID="UNCL1001">220</cbc:OrderTypeCode>
  <cbc:Note languageID="en">Please deliver to gate 4.</cbc:Note>
  <cbc:DocumentCurrencyCode listID="ISO4217">USD</cbc:DocumentCurrencyCode>
  <cac:BuyerCustomerParty>
    <cac:Party>
      <cac:PartyName>
        <cbc:Name>Nordlicht Handels GmbH</cbc:Name>
      </cac:PartyName>
      <cac:PostalAddress>
        <cbc:StreetName>Am Sandtorkai 30</cbc:StreetName>
        <cbc:CityName>Hamburg</cbc:CityName>
        <cbc:PostalZone>20457</cbc:PostalZone>
        <cac:Country>
          <cbc:IdentificationCode>DE</cbc:IdentificationCode>
        </cac:Country>
      </cac:PostalAddress>
    </cac:Party>
  </cac:BuyerCustomerParty>
  <cac:SellerSupplierParty>
    <cac:Party>
      <cac:PartyName>
        <cbc:Name>Lumen Parts Inc.</cbc:Name>
      </cac:PartyName>
    </cac:Party>
  </cac:SellerSupplierParty>
  <cac:Delivery>
    <cac:DeliveryAddress>
      <cbc:StreetName>Hafenstraße 7</cbc:StreetName>
      <cbc:CityName>Bremen</cbc:CityName>
      <cbc:PostalZone>28217</cbc:PostalZone>
      <cac:Country>
        <cbc:IdentificationCode>DE</cbc:IdentificationCode>
      </cac:Country>
    </cac:DeliveryAddress>
  </cac:Delivery>
  <cac:AnticipatedMonetaryTotal>
    <cbc:LineExtensionAmount currencyID="USD">1853.80</cbc:LineExtensionAmount>
    <cbc:PayableAmount currencyID="USD">1853.80</cbc:PayableAmount>
  </cac:AnticipatedMonetaryTotal>
  <cac:OrderLine>
    <cac:LineItem>
      <cbc:ID>1</cbc:ID>
      <cbc:Quantity unitCode="C62">120</cbc:Quantity>
      <cbc:LineExtensionAmount currencyID="USD">1494.00</cbc:LineExtensionAmount>
      <cac:Price>
        <cbc:PriceAmount currencyID="USD">12.45</cbc:PriceAmount>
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
      <cbc:LineExtensionAmount currencyID="USD">106.50</cbc:LineExtensionAmount>
      <cac:Price>
        <cbc:PriceAmount currencyID="USD">3.00</cbc:PriceAmount>
      </cac:Price>
      <cac:Item>
        <cbc:Name>Cable 3 × 1.5 mm²</cbc:Name>
        <cac:SellersItemIdentification>
          <cbc:ID>CABLE-3X15</cbc:ID>
        </cac:SellersItemIdentification>
      </cac:Item>
    </cac:LineItem>
  </cac:OrderLine>
  <cac:OrderLine>
    <cac:LineItem>
      <cbc:ID>3</cbc:ID>
      <cbc:Quantity unitCode="C62">20</cbc:Quantity>
      <cbc:LineExtensionAmount currencyID="USD">253.30</cbc:LineExtensionAmount>
      <cac:Price>
        <cbc:PriceAmount currencyID="USD">12.665</cbc:PriceAmount>
      </cac:Price>
      <cac:Item>
        <cbc:Name>Dimmer</cbc:Name>
        <cac:SellersItemIdentification>
          <cbc:ID>DIM-1</cbc:ID>
        </cac:SellersItemIdentification>
      </cac:Item>
    </cac:LineItem>
  </cac:OrderLine>
</Order>
