<?php
// As a server, returns its arguments with the first line twice, which PHP sends as a reference.
// With a URL as its argument, sends such lines there and prints the response.
$wsdl = __DIR__ . '/encoded.wsdl';

function Repeat($lines, $extra) {
    return ['lines' => [...$lines, $lines[0]], 'extra' => $extra];
}

if (PHP_SAPI === 'cli') {
    $line = (object) ['sku' => 'A', 'sizes' => [1]];
    $client = new SoapClient($wsdl, ['cache_wsdl' => WSDL_CACHE_NONE, 'location' => $argv[1]]);
    echo json_encode($client->Repeat([$line, $line], [1.5, 'x', true]));
} else {
    $server = new SoapServer($wsdl, ['cache_wsdl' => WSDL_CACHE_NONE]);
    $server->addFunction('Repeat');
    $server->handle();
}
