package dev.pinwheel.etcd.embedded.wire.server;

record RequestLine(String method, String target, HttpVersion version) {

    /** Returns whether a line looks like HTTP/1, even if it is invalid. */
    static boolean isHttp1(String line) {
        String[] parts = line.split(" ", 3);
        return parts.length == 3 && parts[2].matches("HTTP/1\\.[0-9]");
    }

    static RequestLine parse(String line) throws RefusedException {
        String[] parts = line.split(" ", -1);
        Syntax.require(isHttp1(line) && Syntax.isToken(parts[0]) && Syntax.isTarget(parts[1]));
        return new RequestLine(parts[0], parts[1], line.endsWith(".0") ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1);
    }
}
