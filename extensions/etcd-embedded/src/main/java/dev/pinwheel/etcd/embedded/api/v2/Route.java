package dev.pinwheel.etcd.embedded.api.v2;

import java.util.List;
import java.util.function.BiFunction;

/** Maps a path to its handler. */
record Route(
        String path, boolean includesBelow, String allowedMethods, BiFunction<Request, String, Response> endpoint) {
    static final String ANY_METHOD = "";

    static Route exact(String path, String allowedMethods, BiFunction<Request, String, Response> endpoint) {
        return new Route(path, false, allowedMethods, endpoint);
    }

    /** Returns a route for a path and everything under it. */
    static Route tree(String path, String allowedMethods, BiFunction<Request, String, Response> endpoint) {
        return new Route(path, true, allowedMethods, endpoint);
    }

    boolean matches(String requested) {
        return requested.equals(path) || (includesBelow && requested.startsWith(path + "/"));
    }

    Response respond(Request request, String requested) {
        boolean isAllowed = allowedMethods.equals(ANY_METHOD)
                || List.of(allowedMethods.split(",", -1)).contains(request.method());
        return isAllowed
                ? endpoint.apply(request, requested)
                : FullResponse.plainError(405, "Method Not Allowed").with("Allow", allowedMethods);
    }
}
