package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v2.json.JsonApi;
import dev.pinwheel.etcd.v2.auth.AuthException;
import tools.jackson.core.json.JsonFactory;

/** Builds the requests that enable, disable and query authentication, and parses their responses. Thread-safe. */
public record AuthOperations(JsonApi api) {
    private static final String PATH = "/v2/auth/enable";

    /** Reports etcd's errors as {@link AuthException}. */
    public AuthOperations(JsonFactory json) {
        this(new JsonApi(json, AuthException::new));
    }

    ApiCall<Boolean> isEnabled() {
        return api.operation(Request.read(PATH), answer -> answer.flag("enabled"));
    }

    ApiCall<Void> enable() {
        return api.operation(Request.write("PUT", PATH, null));
    }

    ApiCall<Void> disable() {
        return api.operation(Request.write("DELETE", PATH, null));
    }
}
