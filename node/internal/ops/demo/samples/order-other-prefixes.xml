<?xml version="1.0" encoding="UTF-8"?>
<po:Order xmlns:po="urn:oasis:names:specification:ubl:schema:xsd:Order-2"
          xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
          xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
  <b:UBLVersionID>2.1</b:UBLVersionID>
  <b:ID>PO-1001</b:ID>
  <b:IssueDate>2025-11-20</b:IssueDate>
  <b:OrderTypeCode listID="UNCL1001">220</b:OrderTypeCode>
  <b:Note languageID="en">Please deliver to gate 4.</b:Note>
  <b:DocumentCurrencyCode listID="ISO4217">USD</b:DocumentCurrencyCode>
  <a:BuyerCustomerParty>
    <a:Party>
      <a:PartyName>
        <b:Name>Nordlicht Handels GmbH</b:Name>
      </a:PartyName>
      <a:PostalAddress>
        <b:StreetName>Am Sandtorkai 30</b:StreetName>
        <b:CityName>Hamburg</b:CityName>
        <b:PostalZone>20457</b:PostalZone>
        <a:Country>
          <b:IdentificationCode>DE</b:IdentificationCode>
        </a:Country>
      </a:PostalAddress>
    </a:Party>
  </a:BuyerCustomerParty>
  <a:SellerSupplierParty>
    <a:Party>
      <a:PartyName>
        <b:Name>Lumen Parts Inc.</b:Name>
      </a:PartyName>
    </a:Party>
  </a:SellerSupplierParty>
  <a:Delivery>
    <a:DeliveryAddress>
      <b:StreetName>Hafenstraße 7</b:StreetName>
      <b:CityName>Bremen</b:CityName>
      <b:PostalZone>28217</b:PostalZone>
      <a:Country>
        <b:IdentificationCode>DE</b:IdentificationCode>
      </a:Country>
    </a:DeliveryAddress>
  </a:Delivery>
  <a:AnticipatedMonetaryTotal>
    <b:LineExtensionAmount currencyID="USD">1853.80</b:LineExtensionAmount>
    <b:PayableAmount currencyID="USD">1853.80</b:PayableAmount>
  </a:AnticipatedMonetaryTotal>
  <a:OrderLine>
    <a:LineItem>
      <b:ID>1</b:ID>
      <b:Quantity unitCode="C62">120</b:Quantity>
      <b:LineExtensionAmount currencyID="USD">1494.00</b:LineExtensionAmount>
      <a:Price>
        <b:PriceAmount currencyID="USD">12.45</b:PriceAmount>
      </a:Price>
      <a:Item>
        <b:Name>LED lamp 20 W</b:Name>
        <a:SellersItemIdentification>
          <b:ID>LAMP-20W</b:ID>
        </a:SellersItemIdentification>
      </a:Item>
    </a:LineItem>
  </a:OrderLine>
  <a:OrderLine>
    <a:LineItem>
      <b:ID>2</b:ID>
      <b:Quantity unitCode="MTR">35.5</b:Quantity>
      <b:LineExtensionAmount currencyID="USD">106.50</b:LineExtensionAmount>
      <a:Price>
        <b:PriceAmount currencyID="USD">3.00</b:PriceAmount>
      </a:Price>
      <a:Item>
        <b:Name>Cable 3 × 1.5 mm²</b:Name>
        <a:SellersItemIdentification>
          <b:ID>CABLE-3X15</b:ID>
        </a:SellersItemIdentification>
      </a:Item>
    </a:LineItem>
  </a:OrderLine>
  <a:OrderLine>
    <a:LineItem>
      <b:ID>3</b:ID>
      <b:Quantity unitCode="C62">20</b:Quantity>
      <b:LineExtensionAmount currencyID="USD">253.30</b:LineExtensionAmount>
      <a:Price>
        <b:PriceAmount currencyID="USD">12.665</b:PriceAmount>
      </a:Price>
      <a:Item>
        <b:Name>Dimmer</b:Name>
        <a:SellersItemIdentification>
          <b:ID>DIM-1</b:ID>
        </a:SellersItemIdentification>
      </a:Item>
    </a:LineItem>
  </a:OrderLine>
</po:Order>
