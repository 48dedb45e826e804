package dev.pinwheel.etcd.embedded.api.v2.auth;

/** The sender of a request. */
public sealed interface Caller {

    /** A request without credentials. */
    record Guest() implements Caller {}

    /** A user name and password, which may be wrong. */
    record Named(String name, String secret) implements Caller {

        /** Omits the password. */
        @Override
        public String toString() {
            return "Named[" + name + "]";
        }
    }

    /** A caller identified only by a client certificate. Its common name might not match any user. */
    record Certified(String commonName) implements Caller {}

    /** An Authorization header that cannot be read. */
    record Invalid() implements Caller {}
}
