package dev.pinwheel.etcd.embedded.wire.server;

/** Sends a response in HTTP/1.1. */
record Http1Output(Connection connection, Http1Session session, ServerRequest request) implements ResponseOutput {

    @Override
    public void send(ServerExchange exchange, ResponseHead head, byte[] body) {
        Framing framing = Framing.ofWhole(request, head, body.length);
        byte[] message = framing.message(body);
        connection.perform(() -> {
            connection.send(message);
            finish(exchange, framing.keepsAlive());
        });
    }

    @Override
    public Body open(ServerExchange exchange, ResponseHead head) {
        Framing framing = Framing.ofStream(request, head);
        connection.perform(() -> {
            connection.send(framing.headBytes());
            exchange.beginStream();
        });
        return new Body() {
            @Override
            public void send(byte[] bytes, Runnable onSent) {
                byte[] part = framing.part(bytes);
                connection.perform(() -> connection.sendBounded(part, onSent));
            }

            @Override
            public void end() {
                connection.perform(() -> {
                    connection.send(framing.end());
                    finish(exchange, framing.keepsAlive());
                });
            }
        };
    }

    private void finish(ServerExchange exchange, boolean keepsAlive) {
        exchange.finish();
        session.answered(keepsAlive);
    }
}
