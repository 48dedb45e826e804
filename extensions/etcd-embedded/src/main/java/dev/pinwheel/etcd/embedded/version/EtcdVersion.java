package dev.pinwheel.etcd.embedded.version;

/** An etcd version that the cluster can emulate. */
public enum EtcdVersion {
    V3_4("3.4", "3.4.23"),
    V3_5("3.5", "3.5.37"),
    V3_6("3.6", "3.6.18"),
    V3_7("3.7", "3.7.5");

    private final String minor;
    private final String release;

    EtcdVersion(String minor, String release) {
        this.minor = minor;
        this.release = release;
    }

    /** Returns the major and minor version, such as {@code 3.6}. */
    public String minor() {
        return minor;
    }

    /** Returns the complete version. */
    public String release() {
        return release;
    }

    public boolean isAtLeast(EtcdVersion other) {
        return compareTo(other) >= 0;
    }
}
