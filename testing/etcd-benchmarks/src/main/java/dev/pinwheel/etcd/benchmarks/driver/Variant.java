package dev.pinwheel.etcd.benchmarks.driver;

/** The transport on which Pinwheel is measured. */
enum Variant {
    JDK,
    APACHE,
    OKHTTP,
    JETTY;

    static Variant of(Options options) {
        return options.parse("--variant", "apache", name -> Options.named(Variant.class, name));
    }
}
