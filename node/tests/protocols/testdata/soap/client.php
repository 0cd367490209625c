<?php
// Calls the channel with PHP's client, which knows it only from its published WSDL.
function equal($got, $want) {
    if ($got !== $want) {
        throw new Exception('got ' . var_export($got, true) . ', want ' . var_export($want, true));
    }
}

function fault($call) {
    try {
        $call();
    } catch (SoapFault $e) {
        return $e;
    }
    throw new Exception('no fault');
}

foreach ([SOAP_1_1 => 'soap:Client', SOAP_1_2 => 'soap:Sender'] as $version => $sender) {
    $client = new SoapClient($argv[1] . '/orders?wsdl', ['soap_version' => $version, 'cache_wsdl' => WSDL_CACHE_NONE]);
    $order = $client->__soapCall('Echo', [[
        'id' => PHP_INT_MAX,
        'customer' => new SoapVar((object) ['name' => 'Müller & <Söhne>', 'vat' => 'DE1'], SOAP_ENC_OBJECT, 'Company', 'urn:types'),
        'line' => [['sku' => 'A', 'price' => ['_' => '19.90', 'currency' => 'EUR'], 'sizes' => [1, 2]], ['sku' => 'B']],
        'pickup' => true,
    ]], null, new SoapHeader('urn:orders', 'Session', ['number' => 7], true), $headers);
    equal([$order->id, $order->customer->name, $order->customer->vat, $order->pickup], [PHP_INT_MAX, 'Müller & <Söhne>', 'DE1', true]);
    equal([$order->line[0]->price->_, $order->line[0]->sizes, $order->line[1]->sku], ['19.90', '1 2', 'B']);
    equal($headers['Session']->number, 7);
    equal($client->Add(2, 3), 5);
    equal($client->Notify('hello'), null);

    $e = fault(fn() => $client->Echo(['id' => 1, 'note' => 'stock']));
    equal([$e->faultcode, $e->getMessage(), (int) $e->detail->OutOfStock->left], [$sender, 'not enough <items>', 2]);
    $e = fault(fn() => $client->__soapCall('Add', [1, 2], null, new SoapHeader('urn:other', 'Unknown', 'x', true)));
    equal($e->faultcode, 'soap:MustUnderstand');
}
