package dev.pinwheel.etcd.internal.protocol;

/** How credentials become the value of the Authorization header: through a login, or directly. */
public sealed interface Proof permits Login, Proof.Header {

    /** The value of the header, which contains the password. */
    record Header(String value) implements Proof {
        @Override
        public String toString() {
            return "not shown";
        }
    }
}
