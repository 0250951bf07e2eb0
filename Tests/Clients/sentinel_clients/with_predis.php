<?php
// Predis. As in a web application, a request that has failed is followed by one with a new client.
require 'Predis/Autoloader.php';
Predis\Autoloader::register();

$sentinels = array_map(fn ($port) => "tcp://127.0.0.1:$port?timeout=0.5&read_write_timeout=0.5", explode(' ', getenv('SENTINELS')));
$parameters = ['database' => getenv('DATABASE'), 'read_write_timeout' => 0.5];
$options = ['replication' => 'sentinel', 'service' => 'mymaster', 'parameters' => $parameters];
for ($number = 0, $client = null; ; $number++) {
    try {
        $client ??= new Predis\Client($sentinels, $options);
        $client->set("done:predis:$number", 1);
        printf("%d %f\n", $number, microtime(true));
    } catch (Predis\PredisException) {
        $client = null;
    }
    usleep(20000);
}
