package dev.pinwheel.etcd.internal.v2.auth;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v2.json.JsonApi;
import dev.pinwheel.etcd.v2.auth.AuthException;
import tools.jackson.core.json.JsonFactory;

/** Makes the requests about authentication, and reads the responses. Each call is a value. Thread-safe. */
public final class AuthOperations {
    private static final String PATH = "/v2/auth/enable";

    private final JsonApi api;
    private final UsersOperations users;
    private final RolesOperations roles;

    /** On the accounts of whichever cluster is asked. */
    public AuthOperations(JsonFactory json) {
        this.api = new JsonApi(json, AuthException::new);
        this.users = new UsersOperations(api);
        this.roles = new RolesOperations(api);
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

    UsersOperations users() {
        return users;
    }

    RolesOperations roles() {
        return roles;
    }
}
