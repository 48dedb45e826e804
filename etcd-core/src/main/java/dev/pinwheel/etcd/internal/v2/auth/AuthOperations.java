package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v2.json.JsonApi;
import dev.pinwheel.etcd.v2.auth.AuthException;
import tools.jackson.core.json.JsonFactory;

/** Makes the requests about authentication, and reads the responses. Each call is a value. Thread-safe. */
public record AuthOperations(JsonApi api) {
    private static final String PATH = "/v2/auth/enable";

    /** Throws the refusals of etcd as {@link AuthException}. */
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
