package dev.pinwheel.etcd.testing;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The etcd versions to test against. Tests use the etcd on the PATH unless a system property overrides it. */
public final class EtcdVersions {
    /** The version of the etcd on the PATH. If there is none, this is 3.4, and tests that need etcd are skipped. */
    private static final String INSTALLED = installed().orElse("3.4");

    /** The etcd version for v3 tests that run on a single version. Override it with {@code -Detcd.v3.version}. */
    public static final String V3 = System.getProperty("etcd.v3.version", INSTALLED);

    /** The etcd version for v2 tests. It is at most 3.5, because etcd 3.6 removed the v2 API. */
    public static final String V2 = INSTALLED.equals("3.4") ? INSTALLED : "3.5";

    /** The etcd versions for multi-version tests. Override them with a comma-separated {@code -Detcd.versions}. */
    public static final List<String> ALL =
            List.of(System.getProperty("etcd.versions", INSTALLED).split(",", -1));

    /** The etcd version that migration tests start from: 3.5 if {@link #ALL} includes it, otherwise {@link #V2}. */
    public static final String BEFORE_UPGRADE = ALL.contains("3.5") ? "3.5" : V2;

    /** Pass this to {@code @FieldSource} to run a test once for each version in {@link #ALL}. */
    public static final String EACH_VERSION = "dev.pinwheel.etcd.testing.EtcdVersions#ALL";

    private EtcdVersions() {}

    /** Returns the full release number of the etcd binary used for a minor version, such as 3.4.23 for 3.4. */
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
