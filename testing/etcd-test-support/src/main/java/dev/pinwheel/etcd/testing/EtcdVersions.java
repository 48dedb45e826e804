package dev.pinwheel.etcd.testing;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The versions of etcd to test with. Unless a system property names others, tests use the etcd on the PATH. */
public final class EtcdVersions {
    /** The version on the PATH. Without one it is the oldest supported version, and its tests are skipped. */
    private static final String INSTALLED = installed().orElse("3.4");

    /** The version for tests of the v3 API that need only one: the system property {@code etcd.v3.version}. */
    public static final String V3 = System.getProperty("etcd.v3.version", INSTALLED);

    /** The version for tests of the v2 API, which etcd 3.6 has removed. */
    public static final String V2 = INSTALLED.equals("3.4") ? INSTALLED : "3.5";

    /** The versions for tests that run on each: the system property {@code etcd.versions}, separated by commas. */
    public static final List<String> ALL =
            List.of(System.getProperty("etcd.versions", INSTALLED).split(",", -1));

    /** The version that a migration from v2 starts on: 3.5 if that is among {@link #ALL}, or else {@link #V2}. */
    public static final String BEFORE_UPGRADE = ALL.contains("3.5") ? "3.5" : V2;

    /** The name of {@link #ALL} for a {@code FieldSource}. */
    public static final String EACH_VERSION = "dev.pinwheel.etcd.testing.EtcdVersions#ALL";

    private EtcdVersions() {}

    /** Returns the whole number of the release that tests use for a version, such as 3.4.23 for 3.4. */
    public static String releaseOf(String version) {
        String output = Programs.outputOf(Programs.require("etcd", version), "--version")
                .orElseThrow();
        return output.lines().findFirst().orElseThrow().replace("etcd Version: ", "");
    }

    private static Optional<String> installed() {
        Pattern supported = Pattern.compile("(?<=etcd Version: )3\\.([4-9]|\\d\\d)(?=\\.)");
        return Programs.find("etcd")
                .flatMap(etcd -> Programs.outputOf(etcd, "--version"))
                .flatMap(output -> supported.matcher(output).results().findFirst())
                .map(MatchResult::group);
    }
}
