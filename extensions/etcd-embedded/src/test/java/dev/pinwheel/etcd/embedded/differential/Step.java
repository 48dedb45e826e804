package dev.pinwheel.etcd.embedded.differential;

/**
 * A request to send to both servers. Their indexes differ, so parameters use relative indexes: {@code {+3}} means the
 * server's starting index plus 3.
 *
 * @param method GET, PUT, POST, DELETE, or WATCH
 * @param parameters the query string
 */
record Step(String method, String key, String parameters) {

    static Step of(String line) {
        String[] words = line.split(" ", -1);
        return new Step(words[0], words[1], words.length > 2 ? words[2] : "");
    }

    boolean isWatch() {
        return method.equals("WATCH");
    }

    @Override
    public String toString() {
        return (method + " " + key + " " + parameters).strip();
    }
}
