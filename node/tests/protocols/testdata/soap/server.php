<?php
// Serves the WSDL that the environment names. Echo reports what PHP understood.
class Orders {
    private $session = 0;
    private $user = '';

    public function Session($header) {
        $this->session = $header->number;
        return new SoapHeader('urn:orders', 'Session', (object) ['number' => $header->number + 1]);
    }

    public function Security($header) {
        $this->user = $header->UsernameToken->Username . ':' . $header->UsernameToken->Password;
    }

    public function Echo($order) {
        if (($order->note ?? '') === 'stock') {
            throw new SoapFault('Client', 'out of stock', null, ['sku' => 'A', 'left' => 2], 'OutOfStock');
        }
        if (($order->note ?? '') === 'quote') {
            throw new SoapFault('Client', 'rejected ' . $this->user);
        }
        if (isset($order->customer->vat)) {
            $order->customer = new SoapVar($order->customer, SOAP_ENC_OBJECT, 'Company', 'urn:types');
        }
        $order->note = "session {$this->session} user {$this->user}";
        return $order;
    }

    public function Add($a, $b) { return $a + $b; }

    public function Notify($text) {}
}

$server = new SoapServer(getenv('WSDL'), ['cache_wsdl' => WSDL_CACHE_NONE, 'features' => SOAP_SINGLE_ELEMENT_ARRAYS]);
$server->setClass('Orders');
$server->handle();
